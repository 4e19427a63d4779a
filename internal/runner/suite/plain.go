package suite

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// This binary has none of the main packages that World.Command runs. A binary of plain go test builds those when it
// needs them, so the tests that ask for them run again in such a binary.

// withPlainBinary judges the functions of a process that have lacked their commands, and returns the other functions.
func (c *coordinator) withPlainBinary(r *nativeRun, functions []*node) (others []*node) {
	var lacking []*node
	for _, n := range functions {
		if slices.Contains(r.needCommands, n.name()) && n.binary == "" && len(c.suite.With) == 0 { // that binary has no fence
			lacking = append(lacking, n)
		} else {
			others = append(others, n)
		}
	}
	if len(lacking) == 0 {
		return functions
	}
	binary, err := c.buildPlain()
	if err != nil {
		lacking[0].notes += fmt.Sprintln("faultline: its commands need a binary of go test, which does not build:", err)
		return functions
	}
	for _, n := range lacking {
		n.binary = binary
	}
	c.runUntilJudged(lacking)
	return others
}

func (c *coordinator) buildPlain() (binary string, err error) {
	binary = c.newFile("plain-*.test")
	args := append([]string{"test", "-c", "-vet=off", "-o", binary}, c.suite.Build...)
	if mode := testing.CoverMode(); mode != "" { // it gets the flags of this process
		args = append(args, "-covermode="+mode)
	}
	var output strings.Builder
	cmd := exec.Command("go", args...)
	cmd.Env, cmd.Stderr = slices.DeleteFunc(slices.Clone(c.env), protocol.IsSuiteVariable), &output
	if err := testbinary.Run(cmd); err != nil {
		return "", fmt.Errorf("%w\n%s", err, &output)
	}
	return binary, nil
}
