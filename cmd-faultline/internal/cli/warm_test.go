package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

func TestWarm(t *testing.T) {
	for args, want := range map[string]string{
		"":                         `"" ["./..."] []`,
		"./kv":                     `"" ["./kv"] []`,
		"-o kv.test ./kv -race":    `"kv.test" ["./kv"] ["-race"]`,
		"--output=bin -tags a,b .": `"bin" ["."] ["-tags=a,b"]`,
		"-race -tags=x ./a ./b":    `"" ["./a" "./b"] ["-race" "-tags=x"]`,
		"./kv -o":                  "-o needs a value",
		"-o= ./kv":                 "-o needs the name of a file",
		"-run=TestKV ./kv":         "-run=TestKV is not for warm",
	} {
		s := &session{Env: Env{Err: io.Discard}}
		got := ""
		err := s.warm(strings.Fields(args), func(_ context.Context, o testbinary.Options) error {
			got = fmt.Sprintf("%q %q %q", o.Output, o.Packages, o.Flags)
			if o.Log == nil {
				t.Error("long steps are silent")
			}
			return nil
		})
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("faultline warm %s: %s, want %s", args, got, want)
		}
	}
}

// The compiler's errors keep their lines.
func TestWarmShowsOutput(t *testing.T) {
	s := &session{Env: Env{Err: io.Discard}}
	err := s.warm(nil, func(context.Context, testbinary.Options) error { return errors.New("# kv\nkv.go:1: undefined: x") })
	if !errors.As(err, new(outputError)) {
		t.Errorf("%q would be printed in one line", err)
	}
}
