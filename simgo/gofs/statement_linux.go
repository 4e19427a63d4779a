//go:build amd64 || arm64

package gofs

import (
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

//go:linkname statementHook runtime.simStatementHook
//faultline:allow package-var database/sql has no other way to the run
var statementHook func(database any, text string)

// announceStatement announces a statement for a database within the process.
func announceStatement(database any, text string) {
	p := linux.Enter()
	defer p.Leave()
	if call := p.Program().NewStatement(database, text); call != nil {
		p.Announce(kernel.OpStatement, "", call)
	}
}
