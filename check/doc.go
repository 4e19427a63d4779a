// Package check judges the history of a run with small checkers, each for one
// promise: [UniqueIDs], [Set], [Queue], [Counter], [Sessions], [Lock],
// [Durability] and [Convergence]. Linearizability is in package linear,
// isolation of transactions in package isolation.
//
// A checker is a struct whose functions translate the operations of a history. Each has a method
// Check, which returns nil or an error that lists the first problems with the operations that show
// them. In a test of faultline it is given to World.CheckHistory.
//
// An operation whose outcome is unknown, or that has not ended, may have taken effect or not: both
// are accepted. A failed operation must have had no effect.
//
// # Values
//
// The elements, items and identifiers that the functions return are compared with == where
// possible. Otherwise they are compared by their elements or fields, including unexported fields.
// Values of different types are never equal, and nil differs from an empty slice. Pointers are
// equal if they point to the same variable. A value with a function in it cannot be compared; it
// ends the check with an error. [Convergence] follows pointers instead.
package check
