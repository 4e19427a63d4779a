package artifact

import (
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Invocation is a command line that runs one test.
type Invocation struct {
	Dir  string   `json:"dir"`           // of the test's package
	Env  []string `json:"env,omitempty"` // variables such as GOWORK, as NAME=value
	Args []string `json:"args"`          // "go" or "faultline", "test", flags, ".", and the test binary's arguments
}

// String returns the invocation as a shell command.
func (in *Invocation) String() string {
	words := []string{"cd", human.ShellQuote(in.Dir), "&&"}
	for _, variable := range in.Env {
		name, value, _ := strings.Cut(variable, "=")
		words = append(words, human.ShellQuote(name)+"="+human.ShellQuote(value))
	}
	for _, arg := range in.Args {
		words = append(words, human.ShellQuote(arg))
	}
	return strings.Join(words, " ")
}
