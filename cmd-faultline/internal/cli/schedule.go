package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/textfile"
)

func scheduleCommand(s *session) *cobra.Command {
	c := &cobra.Command{
		Use: "schedule COMMAND", Short: "list, check and edit a schedule file",
		Args: noCommand,
		RunE: func(*cobra.Command, []string) error {
			return usagef("schedule needs a command: list, check, drop, keep or shift")
		},
	}
	c.SuggestionsMinimumDistance = 2
	c.AddCommand(scheduleListCommand(s), scheduleCheckCommand(s), scheduleDropCommand(s), scheduleKeepCommand(s), scheduleShiftCommand(s))
	return c
}

const fullScheduleUsage = "for a directory: use the original schedule, even if there is a shrunk one"

// schedulePath returns the schedule that an argument means: a file, or that of an
// artifact directory. That is the shrunk one if there is one and full is not set.
func schedulePath(arg string, full bool) (path string, fromDir bool, err error) {
	info, err := os.Stat(arg)
	switch {
	case err != nil:
		return "", false, fmt.Errorf("%w; give a schedule.json or an artifact directory", err)
	case info.IsDir():
		small := filepath.Join(arg, artifact.MinimalFile)
		if _, err := os.Lstat(small); err == nil && !full {
			return small, true, nil
		}
		return filepath.Join(arg, artifact.ScheduleFile), true, nil
	}
	return arg, false, nil
}

// readBytes reads the file of a schedule.
func readBytes(arg string, full bool) (path string, data []byte, err error) {
	path, _, err = schedulePath(arg, full)
	if err != nil {
		return "", nil, err
	}
	data, err = textfile.ReadBytes(path, fault.MaxSchedule)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil, fmt.Errorf("%w; give a schedule.json or an artifact directory that has one", err)
	}
	return path, data, err
}

// readSchedule reads a schedule strictly.
func readSchedule(arg string, full bool) (*fault.Schedule, error) {
	path, data, err := readBytes(arg, full)
	if err != nil {
		return nil, err
	}
	return fault.ParseSchedule(data, path)
}
