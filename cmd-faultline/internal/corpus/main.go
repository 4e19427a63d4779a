// Command corpus runs the unmodified tests of public modules under go test and faultline test, and compares the results
// with recorded results. It finds false alarms and lost bugs before users do.
//
//	go run -C cmd-faultline/internal/corpus . [-update] [-logs DIR] [NAME...]
//
// Each file in the directory modules describes one module, see [record]. A name selects the files that contain it.
// The tests run as a user who is not root, in a network that has only the loopback interface.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

var (
	update  = flag.Bool("update", false, "add the differences to the records, for you to examine")
	logs    = flag.String("logs", "", "keep the output of the tests in this `directory`; the default is a new temporary directory")
	limit   = flag.Duration("limit", 15*time.Minute, "the real `time` that each module may take")
	isolate = flag.Bool("isolate", true, "run the tests in a user namespace and a network namespace")
	inside  = flag.String("inside", "", "the `record` whose module is in the current directory; the command passes this to itself")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "corpus:", err)
		os.Exit(1)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if *inside != "" {
		return checkHere(ctx, *inside)
	}
	records, err := selectRecords(flag.Args())
	if err != nil {
		return err
	}
	if err := errors.Join(makeLogs(), os.Setenv("GOWORK", "off"), os.Setenv("FAULTLINE_ARTIFACTS", "off")); err != nil {
		return err
	}
	fmt.Println("the output of the tests is in", *logs)
	var errs []error
	for _, r := range records {
		if err := r.fetchAndCheck(ctx); err != nil && ctx.Err() == nil {
			errs = append(errs, fmt.Errorf("%s: %w", r.module, err))
		}
	}
	return errors.Join(append(errs, ctx.Err())...)
}

// makeLogs creates the directory of -logs, and makes its path absolute.
func makeLogs() (err error) {
	if *logs == "" {
		*logs, err = os.MkdirTemp("", "faultline-corpus-logs-")
		return err
	}
	if *logs, err = filepath.Abs(*logs); err != nil {
		return err
	}
	return os.MkdirAll(*logs, 0o750)
}

// selectRecords reads the records whose file names contain one of some names, or all records if there are no names.
func selectRecords(names []string) (records []*record, err error) {
	if len(names) == 0 {
		names = []string{""}
	}
	all, _ := filepath.Glob("modules/*.txt") // the pattern is valid
	for _, name := range names {
		files := slices.DeleteFunc(slices.Clone(all), func(file string) bool { return !strings.Contains(filepath.Base(file), name) })
		if len(files) == 0 {
			return nil, fmt.Errorf("there is no file modules/*%s*.txt; run the command in its own directory, with a part of such a name", name)
		}
		for _, file := range files {
			r, err := readRecord(file)
			if err != nil {
				return nil, err
			}
			records = append(records, r)
		}
	}
	return records, nil
}
