package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

func warmCommand(s *session) *cobra.Command {
	c := &cobra.Command{
		Use: "warm [PACKAGES]", Short: "compile tests with the simulated runtime in advance",
		DisableFlagParsing: true, // the flags of go test have one dash
		RunE: func(c *cobra.Command, args []string) error {
			if slices.ContainsFunc(args, func(a string) bool { return a == "-h" || a == "--help" || a == "-help" }) {
				_, err := fmt.Fprint(s.Out, page(c))
				return err
			}
			return s.warm(args, testbinary.Build)
		},
	}
	c.Flags().StringP("output", "o", "", "`FILE`: keep the test binary, or the binaries of several packages in a directory, for machines without Go")
	return c
}

// warm runs build with what the arguments ask for.
func (s *session) warm(args []string, build func(context.Context, testbinary.Options) error) error {
	o, err := warmOptions(args)
	if err != nil {
		return err
	}
	o.Log = s.Err
	return withOutput(build(s.context(), o))
}

// separateValue lists the flags of go test that change the binary and whose value may be the
// next argument.
var separateValue = []string{"tags", "mod", "modfile", "overlay", "ldflags", "gcflags", "asmflags", "covermode", "coverpkg", "pgo", "p"}

// warmOptions tells packages, flags of go test and our own flag apart.
func warmOptions(args []string) (testbinary.Options, error) {
	var o testbinary.Options
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			o.Packages = append(o.Packages, args[i])
			continue
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		ours := name == "o" || name == "output"
		if !hasValue && (ours || slices.Contains(separateValue, name)) {
			if i++; i == len(args) {
				return o, usagef("%s needs a value", args[i-1])
			}
			value, hasValue = args[i], true
		}
		switch {
		case ours && value == "":
			return o, usagef("-o needs the name of a file")
		case ours:
			o.Output = value
		case name == "run" || name == "count" || name == "v" || name == "timeout" || name == "":
			return o, usagef("%s is not for warm, which runs no tests; give packages and build flags", args[i])
		case hasValue:
			o.Flags = append(o.Flags, "-"+name+"="+value)
		default:
			o.Flags = append(o.Flags, "-"+name)
		}
	}
	if len(o.Packages) == 0 {
		o.Packages = []string{"./..."}
	}
	return o, nil
}
