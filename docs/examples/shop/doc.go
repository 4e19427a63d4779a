// Package shop tests a repository as it is deployed. Its three binaries are written as for
// production, and do not import faultline:
//
//   - cmd/api takes orders from customers.
//   - cmd/ledger stores the orders, and hands them out as jobs.
//   - cmd/worker mails a receipt for each order.
//
// shop_test.go deploys them like a compose file. Package planted lists four bugs that only show
// at a shutdown, after a move or after a rollback.
package shop
