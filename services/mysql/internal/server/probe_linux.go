package server

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// probe tests that the gate controls the server. The gate relies on internals that no release
// promises, and a broken assumption could otherwise pass for the behavior of a database.
func (in *Installation) probe() error {
	snapshot, err := in.Start(nil)
	if err != nil {
		return err
	}
	defer snapshot.dir.Remove()
	defer snapshot.Close()
	var values [2]string
	for i := range values { // the second fork also shows that the first has left nothing
		p, err := snapshot.Fork()
		if err != nil {
			return err
		}
		values[i], err = probeProcess(p)
		p.Close()
		if err != nil {
			return err
		}
	}
	if values[0] != values[1] {
		return fmt.Errorf("one seed gives the values %s and %s", values[0], values[1])
	}
	for _, sql := range in.unsupportedStatements() {
		if err := probeRefusal(snapshot, sql); err != nil {
			return err
		}
	}
	return nil
}

// probeProcess tests each kind of wait, and returns some values that must come from the seed.
func probeProcess(p *Process) (values string, _ error) {
	a, errA := p.Connect("")
	b, errB := p.Connect("")
	if err := cmp.Or(errA, errB); err != nil {
		return "", err
	}
	err := a.Exec("CREATE DATABASE p", "CREATE TABLE p.t (id INT PRIMARY KEY)", "INSERT INTO p.t VALUES (1)",
		"DO GET_LOCK('l', 0)", "BEGIN", "DELETE FROM p.t WHERE id = 1")
	if err != nil {
		return "", err
	}
	b.session.flags &^= isInternal
	for _, step := range []probeStep{
		{"SET innodb_lock_wait_timeout = 2", Reading, 0},
		{"SELECT * FROM p.t", Reading, 0},
		{"DO SLEEP(2)", Sleeping, 0},
		{"DO GET_LOCK('l', 2)", OtherLock, 0},
		{"DELETE FROM p.t WHERE id = 1", RowLock, wire.LockWaitTimeout},
		statementTimeouts[p.Product],
		{"INSERT INTO p.t VALUES (2)", Committing, 0},
	} {
		if err := step.run(b, a.session.ConnectionID); err != nil {
			return "", fmt.Errorf("%s: %w", step.sql, cmp.Or(p.err, err))
		}
	}
	b.send("INSERT INTO p.t VALUES (3)")
	b.Close()
	table, err := a.Query("SELECT SUM(id), YEAR(NOW()), RAND(), UUID() FROM p.t")
	if err != nil {
		return "", err
	}
	if row := table.Rows[0]; row[0] != "2" {
		return "", errors.New("a session that ends before its commit does not roll back")
	} else if row[1] != strconv.Itoa(schemaTime.Year()) {
		return "", errors.New("NOW() does not read the simulated clock")
	}
	random, _ := a.Query("SELECT HEX(RANDOM_BYTES(8))") // MariaDB has this function since 10.10
	return fmt.Sprint(table.Rows, random.Rows), nil
}

// unsupportedStatements has a statement for each function at which the gate ends the server.
func (in *Installation) unsupportedStatements() []string {
	replicate := "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'u'"
	if in.Product == MariaDB {
		replicate = "CHANGE MASTER TO MASTER_USER = 'u'"
	}
	return []string{
		"CREATE EVENT mysql.e ON SCHEDULE EVERY 1 DAY DO DO 1",
		replicate,
		"INSTALL PLUGIN missing SONAME 'missing.so'",
		"SHUTDOWN",
	}
}

// probeRefusal tests that the gate refuses a statement. A compiler may have inlined its function.
func probeRefusal(snapshot *Snapshot, sql string) error {
	p, err := snapshot.Fork()
	if err != nil {
		return err
	}
	defer p.Close()
	err = p.WithClient("", func(c *Client) error { return c.Exec(sql) })
	if _, ok := errors.AsType[*UnsupportedError](err); !ok {
		return errors.Join(fmt.Errorf("%s: the gate does not notice the statement", sql), err)
	}
	return nil
}

// probeStep is a statement, with the state in which it first waits and the number of its error.
type probeStep struct {
	sql         string
	state       State
	errorNumber int
}

// statementTimeouts has a statement for each product whose own timeout ends its wait for a lock.
var statementTimeouts = map[string]probeStep{
	MySQL:   {"SELECT /*+ MAX_EXECUTION_TIME(500) */ * FROM p.t FOR SHARE", RowLock, 3024},
	MariaDB: {"SET STATEMENT max_statement_time = 0.5 FOR SELECT * FROM p.t FOR UPDATE", RowLock, 1969},
}

func (step probeStep) run(c *Client, holder int64) error {
	s := c.session
	c.send(step.sql)
	if s.State != step.state {
		return fmt.Errorf("the session is %v, and not %v", s.State, step.state)
	}
	if s.State.IsBlocked() {
		if _, blockers, err := s.Blockers(); !slices.Equal(blockers, []int64{holder}) {
			return cmp.Or(err, errors.New("the server does not say who holds the lock"))
		}
	}
	for range 5 { // every timeout is shorter
		s.process.waited += time.Second
		s.Run(nil)
	}
	err := c.receive()
	if refusal, ok := errors.AsType[*wire.Error](err); ok && refusal.Number == step.errorNumber {
		return nil
	} else if err == nil && step.errorNumber != 0 {
		return fmt.Errorf("it does not fail with error %d", step.errorNumber)
	}
	return err
}
