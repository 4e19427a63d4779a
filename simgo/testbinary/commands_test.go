package testbinary

import (
	"strings"
	"testing"
)

func TestCommandWithoutItsDependencies(t *testing.T) {
	const server, advice = "example.com/app/cmd/server", "go mod edit -tool=example.com/app/cmd/server"
	for _, c := range []struct {
		said, want string
		isOwn      bool // the command is in the test's module
	}{
		{said: "missing go.sum entry for module providing package example.com/lib", want: advice},
		{said: "no required module provides package example.com/lib", want: advice},
		{said: "no required module provides package example.com/lib", want: "no required module", isOwn: true},
		{said: "lib.go:3:15: undefined: missing", want: "undefined: missing"},
	} {
		command := planCommand{Path: server}
		command.check([]listedPackage{
			{ImportPath: "example.com/lib", Error: &struct{ Err string }{c.said}},
			{ImportPath: server, Deps: []string{"example.com/lib"}, Module: &listedModule{Main: c.isOwn}},
		})
		if !strings.Contains(command.Problem, c.want) || c.want == advice && strings.Contains(command.Problem, c.said) {
			t.Errorf("after %q the problem is %q, want only %q", c.said, command.Problem, c.want)
		}
	}
}

func TestCommandTurnsAssertionsOff(t *testing.T) {
	ofTest := strings.TrimPrefix(tagsFlag("prod"), "-tags=")
	for own, want := range map[string]string{
		",sqlite":            "-tags=prod,sqlite," + AssertionsTag,
		",no_antithesis_sdk": "-tags=prod,no_antithesis_sdk",
	} {
		if got := tagsFlag(ofTest + own); got != want {
			t.Errorf("the tags %s give %s, want %s", own, got, want)
		}
	}
}
