// Package clients tests unmodified client libraries in the simulation. One contract
// covers any client that a program opens, calls from many goroutines, and closes.
//
// [Test] is a complete test for a [Library]. [Setup] adds the library to a test that has its own
// faults and checks. The subpackages adapt several libraries. Package database has a second
// contract, for transactions.
package clients
