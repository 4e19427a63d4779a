// Package deploytest tests commands, signals and names through the public API. It is a package of
// its own, because go test never reuses the results of a package that runs commands.
package deploytest
