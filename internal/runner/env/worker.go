package env

import (
	"os"
)

// WorkerVariable is set to the name of the test in the environment of a worker.
const WorkerVariable = "FAULTLINEWORKER"

// WorkerOf is the test whose seeds this process runs for another one; empty in an ordinary
// process. Processes that this one starts do not inherit it.
//
//faultline:allow package-var it is only read
var WorkerOf = func() string {
	defer func() { _ = os.Unsetenv(WorkerVariable) }()
	return os.Getenv(WorkerVariable)
}()
