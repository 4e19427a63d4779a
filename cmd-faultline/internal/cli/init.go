package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup"
)

func initCommand(s *session) *cobra.Command {
	o := setup.Options{Say: func(text string) { _, _ = fmt.Fprintln(s.Out, artifact.Visible(text)) }}
	c := &cobra.Command{
		Use: "init", Short: "add faultline and a first test to a Go module",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 && c.ArgsLenAtDash() != 0 {
				return usagef("init takes a command line only after --, as in faultline init -- ./cmd/api -listen=:80")
			}
			own := ownSource(version(s.Env).Version)
			o.From = cmp.Or(o.From, own)
			dir, _ := filepath.Abs(o.From)
			o.FromOwn = o.From == own || dir == own
			if o.From == "" {
				return usagef("cannot find the clone that this command was built in; name a clone with --from")
			}
			o.Command, o.Progress = args, s.Err
			ctx, stop := signal.NotifyContext(s.context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
			defer stop()
			err := setup.Init(ctx, o)
			if errors.Is(err, setup.ErrTestFails) {
				return exit(1)
			}
			return withOutput(err)
		},
	}
	c.Flags().StringVar(&o.From, "from", "", "`SOURCE`: a version, the directory of a clone, or a git URL with an optional #revision")
	c.Flags().StringVar(&o.TestDir, "dir", "simtest", "`DIR`: where to write the test, relative to the module")
	c.Flags().StringVar(&o.Compose, "compose", "", "`FILE`: a compose file; by default the one in the root of the module or above it")
	c.Flags().BoolVar(&o.RunMake, "run-make", false,
		"ask the real make for the build commands; a Makefile can then start programs and write files")
	return c
}

var releasedVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+(-(alpha|beta|rc)[.\d]*)?$`)

// ownSource returns where the library is that belongs to this command: its version, or the clone that
// it was built in. It returns "" if that clone cannot be found.
func ownSource(version string) string {
	if releasedVersion.MatchString(version) {
		return version
	}
	if _, file, _, ok := runtime.Caller(0); ok && filepath.IsAbs(file) {
		clone := filepath.Join(file, "..", "..", "..", "..")
		if _, err := os.Stat(filepath.Join(clone, "faultline", "go.mod")); err == nil {
			return clone
		}
	}
	return ""
}
