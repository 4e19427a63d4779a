// Package transactions tests the isolation levels of PostgreSQL, MySQL and MariaDB with the workload for transactions.
package transactions
