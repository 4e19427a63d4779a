package workload

import (
	"database/sql"
	"errors"
	"fmt"
)

// SQL returns the function [Transactions.Run] for a database. open returns a pool of connections to c.Node, and level is
// how each transaction begins:
//
//	open := func(c workload.Call) (*sql.DB, error) { return sql.Open("pgx", "postgres://"+c.Node+"/app") }
//	txns := workload.Transactions{Isolation: isolation.SnapshotIsolation, Run: workload.SQL(open, sql.LevelRepeatableRead)}
//
// The function creates the table faultline_texts, unless your schema has it. Its columns are the primary key k and the text v.
// It sends plain statements with CONCAT, which PostgreSQL, MySQL, SQLite and the systems with their dialects understand.
// A pool without a limit gets four connections.
func SQL(open func(c Call) (*sql.DB, error), level sql.IsolationLevel) func(c Call, steps []Step) error {
	if open == nil {
		return nil
	}
	return func(c Call, steps []Step) error {
		db, err := Connection(c, func() (table, error) { return openTable(c, open) })
		if err != nil {
			return Refused(err)
		}
		tx, err := db.BeginTx(c, &sql.TxOptions{Isolation: level})
		if err != nil {
			return Refused(err)
		}
		for i := range steps {
			if err := runStep(c, tx, &steps[i]); err != nil {
				_ = tx.Rollback() // without a commit it has no effect anyway
				return Refused(err)
			}
		}
		return commit(tx)
	}
}

// table is a database that has the table faultline_texts.
type table struct{ *sql.DB }

func openTable(c Call, open func(Call) (*sql.DB, error)) (table, error) {
	const connections = 4 // a burst would otherwise use up those of the server
	db, err := open(c)
	if err != nil {
		return table{}, err
	}
	if db.Stats().MaxOpenConnections == 0 {
		db.SetMaxOpenConns(connections)
		db.SetMaxIdleConns(connections)
	}
	var rows int
	if db.QueryRowContext(c, "SELECT COUNT(*) FROM faultline_texts WHERE k = ''").Scan(&rows) == nil { // a replica may refuse to create it
		return table{db}, nil
	}
	if _, err := db.ExecContext(c, "CREATE TABLE IF NOT EXISTS faultline_texts (k VARCHAR(64) PRIMARY KEY, v TEXT NOT NULL)"); err != nil {
		return table{}, errors.Join(err, db.Close())
	}
	return table{db}, nil
}

// runStep puts the key and the value into the statement itself, because drivers differ in their placeholders. Neither
// has a quote.
func runStep(c Call, tx *sql.Tx, s *Step) error {
	if s.Do == Read {
		err := tx.QueryRowContext(c, fmt.Sprintf("SELECT v FROM faultline_texts WHERE k = '%s'", s.Key)).Scan(&s.Value)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		return err
	}
	text := fmt.Sprintf("'%s'", s.Value)
	if s.Do == Append {
		text = fmt.Sprintf("CONCAT(v, %s)", text)
	}
	updated, err := tx.ExecContext(c, fmt.Sprintf("UPDATE faultline_texts SET v = %s WHERE k = '%s'", text, s.Key))
	if err != nil {
		return err
	}
	if rows, err := updated.RowsAffected(); rows > 0 || err != nil {
		return err
	}
	_, err = tx.ExecContext(c, fmt.Sprintf("INSERT INTO faultline_texts (k, v) VALUES ('%s', '%s')", s.Key, s.Value))
	return err
}

// commit marks the errors that promise a rollback: a serialization failure and a deadlock.
func commit(tx *sql.Tx) error {
	err := tx.Commit()
	var coded interface{ SQLState() string }
	if errors.As(err, &coded) && (coded.SQLState() == "40001" || coded.SQLState() == "40P01") {
		return Refused(err)
	}
	return err
}
