// Command faultline runs Go tests in a deterministic simulation, and explains their failures.
// Run "faultline help" for what it can do.
package main

import (
	"os"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/cli"
)

func main() { os.Exit(cli.Main()) }
