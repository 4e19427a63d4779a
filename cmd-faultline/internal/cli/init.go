package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup"
)

func initCommand(s *session) *cobra.Command {
	o := setup.Options{Say: func(text string) { _, _ = fmt.Fprintln(s.Out, artifact.Visible(text)) }}
	c := &cobra.Command{
		Use: "init", Short: "add faultline and a first test to a Go module",
		Args: exactly(0, "no argument"),
		RunE: func(*cobra.Command, []string) error {
			if o.From == "" {
				o.From = ownSource(version(s.Env).Version)
			}
			return withOutput(setup.Init(s.context(), o))
		},
	}
	c.Flags().StringVar(&o.From, "from", "", "`SOURCE`: a version, the directory of a clone, or a git URL with an optional #revision")
	c.Flags().StringVar(&o.TestDir, "dir", "simtest", "`DIR`: where to write the test, relative to the module")
	return c
}

var releasedVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+(-(alpha|beta|rc)[.\d]*)?$`)

// ownSource returns where the library is that belongs to this command: its version, the clone that
// it was built in, or faultline's repository.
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
	return "https://github.com/hmdsefi/faultline"
}
