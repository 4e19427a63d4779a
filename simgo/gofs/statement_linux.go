//go:build amd64 || arm64

package gofs

import (
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

//go:linkname statementHook runtime.simStatementHook
//faultline:allow package-var database/sql has no other way to the run
var statementHook func(database any, text string)

// announceStatement announces a statement for a database within the process. A program that has made no system call
// serves no request yet, so its statements are only recorded.
func announceStatement(database any, text string) {
	program := simgo.Enter()
	defer program.Leave()
	if call, p := program.NewStatement(database, text), linux.Known(program); call != nil && p != nil {
		p.Announce(kernel.OpStatement, "", call)
	}
}
