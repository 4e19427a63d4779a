package server

import (
	"fmt"
	"slices"
	"strconv"
)

// Each of these queries lists the connections that block a connection, with a description of the lock.
const (
	mysqlRowLocks = `SELECT DISTINCT holder.processlist_id,
		CASE WHEN l.lock_type = 'TABLE' THEN 'a table lock'
			WHEN INSTR(l.lock_mode, 'INSERT_INTENTION') THEN 'a gap lock' ELSE 'a row lock' END
	FROM performance_schema.data_lock_waits w
	JOIN performance_schema.data_locks l ON l.engine_lock_id = w.requesting_engine_lock_id
	JOIN performance_schema.threads waiter ON waiter.thread_id = w.requesting_thread_id
	JOIN (SELECT trx_id, trx_mysql_thread_id AS processlist_id FROM information_schema.innodb_trx) holder
		ON holder.trx_id = w.blocking_engine_transaction_id
	WHERE waiter.processlist_id = %d`

	mariaDBRowLocks = `SELECT DISTINCT holder.trx_mysql_thread_id,
		CASE WHEN l.lock_type = 'TABLE' THEN 'a table lock'
			WHEN INSTR(l.lock_mode, 'GAP') OR l.lock_rec = 1 THEN 'a gap lock' ELSE 'a row lock' END
	FROM information_schema.innodb_trx waiter
	JOIN information_schema.innodb_lock_waits w ON w.requested_lock_id = waiter.trx_requested_lock_id
	JOIN information_schema.innodb_locks l ON l.lock_id = w.requested_lock_id
	JOIN information_schema.innodb_trx holder ON holder.trx_id = w.blocking_trx_id AND holder.trx_lock_structs > 0
	WHERE waiter.trx_mysql_thread_id = %d`

	// A session can also wait behind a request that is pending, as a read does behind ALTER TABLE.
	metadataLocks = `SELECT DISTINCT holder.processlist_id,
		CASE w.object_type WHEN 'USER LEVEL LOCK' THEN 'an advisory lock'
			WHEN 'TABLE' THEN CONCAT('a metadata lock on ', w.object_name) ELSE 'a metadata lock' END
	FROM performance_schema.metadata_locks w
	JOIN performance_schema.metadata_locks h ON h.object_type = w.object_type
		AND h.object_schema <=> w.object_schema AND h.object_name <=> w.object_name
	JOIN performance_schema.threads waiter ON waiter.thread_id = w.owner_thread_id
	JOIN performance_schema.threads holder ON holder.thread_id = h.owner_thread_id
	WHERE waiter.processlist_id = %d AND w.lock_status = 'PENDING'
		AND IF(w.lock_type IN ` + compatibleLocks + `, h.lock_type NOT IN ` + compatibleLocks + `, h.lock_status = 'GRANTED')`

	// compatibleLocks are the metadata locks of ordinary statements, which never block each other.
	compatibleLocks = `('INTENTION_EXCLUSIVE', 'SHARED_HIGH_PRIO', 'SHARED_READ', 'SHARED_WRITE')`
)

func (p *Process) blockersQuery(state State, connection int64) string {
	switch {
	case state != RowLock:
		return fmt.Sprintf(metadataLocks, connection)
	case p.Product == MariaDB:
		return fmt.Sprintf(mariaDBRowLocks, connection)
	}
	return fmt.Sprintf(mysqlRowLocks, connection)
}

// Blockers describes the lock for which the session waits, such as "a gap lock". It also returns the
// IDs of the connections that hold the lock or wait ahead. Both are empty if the server does not say.
func (s *Session) Blockers() (lock string, connections []int64, err error) {
	table, err := s.process.keeper.Query(s.process.blockersQuery(s.State, s.ConnectionID))
	for _, row := range table.Rows {
		if id, _ := strconv.ParseInt(row[0], 10, 64); id != s.ConnectionID {
			lock, connections = row[1], append(connections, id)
		}
	}
	slices.Sort(connections)
	return lock, slices.Compact(connections), err
}
