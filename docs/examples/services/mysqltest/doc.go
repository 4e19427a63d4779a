// Package mysqltest tests services/mysql with go-sql-driver/mysql, on the first server of the PATH.
// These tests are not in that module, because its users would get the driver's version from it.
package mysqltest
