// Package storage tests unmodified embedded stores in the simulation. One contract
// covers any store that keeps transactions in the files of the program that uses it.
//
// [Test] is a complete test for an [Engine]. [Setup] adds the store to a test that has its
// own faults and checks. The subpackages provide engines for several stores.
package storage
