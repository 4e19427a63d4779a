// Package register provides the common parts of key-value store tests: commands that read and
// write registers, their answers, and a linearizability check.
//
//	op := client.Invoke(cmd.Do, cmd)
//	…
//	op.OK(answer)
//
// and in the setup of the test
//
//	world.CheckHistory("registers are linearizable", register.Model())
//
// A store with other commands needs a type of its own for them, and a function that translates
// them for a model of package linear.
package register

import (
	"fmt"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// Command is the input of an operation. The client writes each value once.
type Command struct {
	// Do says what it does with the register: "get" reads it, "delete" takes its value away, and
	// "cas" writes Value if the register has the value Old. Any other name, such as "put", writes
	// Value.
	Do string
	// Key names the register.
	Key string
	// Value is never "" in a command that writes.
	Value string `json:",omitempty"`
	// Old is "" for a register without a value.
	Old string `json:",omitempty"`
}

// String describes the command without Do, which is the name of the operation.
func (c Command) String() string {
	switch c.Do {
	case "get", "delete":
		return c.Key
	case "cas":
		return fmt.Sprintf("%s = %s if it is %q", c.Key, c.Value, c.Old)
	}
	return fmt.Sprintf("%s = %s", c.Key, c.Value)
}

// Answer is the output of an operation that has succeeded.
type Answer struct {
	// Value is what "get" has read, "" if there was none. Other commands may set it.
	Value string
	// Done says whether "cas" has written its value. Other commands may set it.
	Done bool
}

// Model is a model of registers for histories whose inputs are commands and whose outputs are
// answers. It leaves out operations with other inputs.
func Model() linear.Model { return linear.Register(call) }

func call(op *history.Operation) linear.Call {
	cmd, ok := op.Input.(Command)
	if !ok {
		return linear.Call{}
	}
	answer, _ := op.Output.(Answer) // nil if the outcome is unknown
	switch cmd.Do {
	case "get":
		return linear.Read(cmd.Key, value(answer.Value))
	case "delete":
		return linear.Write(cmd.Key, nil)
	case "cas":
		return linear.CompareAndSwap(cmd.Key, value(cmd.Old), cmd.Value, answer.Done)
	}
	return linear.Write(cmd.Key, cmd.Value)
}

// value is nil for a register without a value.
func value(text string) any {
	if text == "" {
		return nil
	}
	return text
}
