package runtime

import _ "unsafe" // for linkname

// Packages net/http, crypto/tls and database/sql tell the simulator about requests, records and statements. They cannot keep
// the hooks, because each process has its own copy of their variables. Only some runs of a seed call the hooks, so the
// scheduler must not notice those calls.

// Packages simgo, simgo/gonet and simgo/gofs set these hooks.
var (
	//go:linkname simRoundTripHook
	simRoundTripHook func(hostAndPort, method, path string, isFramed bool) (status, cutAfter int)

	//go:linkname simServeHook
	simServeHook func(client, method, target string) (task uint32)

	//go:linkname simEncryptHook
	simEncryptHook func(record, plain []byte)

	//go:linkname simStatementHook
	simStatementHook func(database any, text string)

	//go:linkname simBorrowHook
	simBorrowHook func(connection any, isBorrowed bool)

	//go:linkname simResponseHook
	simResponseHook func(ctx any, status int, holdsConnection bool) (isReleased *bool)
)

func simObserves() bool { return simFollowsCallers && simAsksSystem() }

// simObservesValues reports whether the run has a full trace, which shows arguments and results.
//
//go:linkname simObservesValues
func simObservesValues() bool { return simObserves() && simgoDoor.nextRow != nil }

func simSelf() (simWho, uint32) { return getg().simWho(), getg().sim.task }

// simRoundTrip returns what a fault does to an HTTP request, see kernel.Call.
//
//go:linkname simRoundTrip
func simRoundTrip(hostAndPort, method, path string, isFramed bool) (status, cutAfter int) {
	if simObserves() && simRoundTripHook != nil {
		simCallUnseen(func() { status, cutAfter = simRoundTripHook(hostAndPort, method, path, isFramed) })
	}
	return status, cutAfter
}

// simEncrypted says that package crypto/tls has made a record from some plain text of the program.
//
//go:linkname simEncrypted
func simEncrypted(record, plain []byte) {
	if simObserves() && simEncryptHook != nil {
		simCallUnseen(func() { simEncryptHook(record, plain) })
	}
}

// simServe says that the running goroutine serves a request, until it gets the next one.
//
//go:linkname simServe
func simServe(client, method, target string) {
	if simObservesValues() && simServeHook != nil {
		simCallUnseen(func() { getg().sim.task = simServeHook(client, method, target) })
	}
}

// simAnnounceStatement is called before a statement takes a connection from its pool. A fault can hold it here.
//
//go:linkname simAnnounceStatement
func simAnnounceStatement(database any, text string) {
	if simObserves() && simStatementHook != nil {
		simCallUnseen(func() { simStatementHook(database, text) })
	}
}

// simBeginStatement says that the driver gets the statement that the running goroutine has announced last.
//
//go:linkname simBeginStatement
func simBeginStatement(session any, names, args []string) {
	if simObserves() {
		simCallUnseen(func() { simgoDoor.beginStatement(session, names, args) })
	}
}

//go:linkname simEndStatement
func simEndStatement(err error) {
	if simObserves() {
		simCallUnseen(func() { simgoDoor.endStatement(err) })
	}
}

// simOpenRows returns what stands for that statement in simNextRow, or nil if nobody wants its rows.
//
//go:linkname simOpenRows
func simOpenRows() (query any) {
	if simObservesValues() {
		simCallUnseen(func() { query = simgoDoor.openRows() })
	}
	return query
}

//go:linkname simNextRow
func simNextRow(query any, columns, values []string, err error) {
	if simObservesValues() {
		simCallUnseen(func() { simgoDoor.nextRow(query, columns, values, err) })
	}
}

// simBorrow says that the running goroutine has taken a connection from a pool, or gives it back.
//
//go:linkname simBorrow
func simBorrow(connection any, isBorrowed bool) {
	if simBorrowHook != nil && simAsksSystem() {
		simCallUnseen(func() { simBorrowHook(connection, isBorrowed) })
	}
}

// simResponse says that an HTTP request of the running goroutine has ended. The status is 0 if there is no response.
// If the result is not nil, the caller sets it when the body of the response releases its connection.
//
//go:linkname simResponse
func simResponse(ctx any, status int, holdsConnection bool) (isReleased *bool) {
	if simResponseHook != nil && simAsksSystem() {
		simCallUnseen(func() { isReleased = simResponseHook(ctx, status, holdsConnection) })
	}
	return isReleased
}
