package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/human"
)

// usageError is an error in how the command was called.
type usageError struct{ error }

func usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// answerNo is the answer no to a question, with its reason.
type answerNo struct{ error }

// outputError may have lines, since it shows what a test or a compiler has printed.
type outputError struct{ error }

// Unwrap returns the error itself.
func (e outputError) Unwrap() error { return e.error }

func withOutput(err error) error {
	if err == nil {
		return nil
	}
	return outputError{err}
}

// exit ends the command with a code and says nothing.
type exit int

// Error is not printed.
func (e exit) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

func noCommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	hint := ""
	if near := c.SuggestionsFor(args[0]); len(near) > 0 {
		hint = fmt.Sprintf("; did you mean %s?", near[0])
	}
	path := ""
	if c.HasParent() {
		path = c.Name() + " "
	}
	return usagef("there is no command %q%s", path+args[0], hint)
}

// exactly makes an argument check that says what is wanted.
func exactly(n int, what string) cobra.PositionalArgs { return between(n, n, what) }

// between makes an argument check for a number of arguments; most < 0 means
// any number.
func between(least, most int, what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if n := len(args); n < least || most >= 0 && n > most {
			return usagef("%s takes %s, not %s", c.Name(), what, human.Plural(n, "argument"))
		}
		return nil
	}
}
