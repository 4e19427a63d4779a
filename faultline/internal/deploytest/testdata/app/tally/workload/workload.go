// Package workload starts a program three times in each run. No process ends by itself.
package workload

import (
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// Run runs it. add adds a node with a role. Each run appends the ID of its real process to the file $RUNS.
func Run(t *testing.T, add func(w *faultline.World, role string) *faultline.Node) {
	if os.Getenv("RUNS") == "" {
		t.Skip("is for the comparison of coverage")
	}
	runs, err := os.OpenFile(os.Getenv("RUNS"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	faultline.Run(t, faultline.Options{Duration: time.Minute}, func(w *faultline.World) {
		add(w, "steady")
		restarted := add(w, "restarted")
		w.Sim().At(kernel.Time(20*time.Second), restarted.Kill)
		w.Sim().At(kernel.Time(30*time.Second), restarted.Start)
		w.Final("counted", func() error {
			pause := syscall.NsecToTimespec(int64(15 * time.Millisecond)) // workers start only for slow seeds
			_ = syscall.Nanosleep(&pause, nil)
			_, err := fmt.Fprintln(runs, os.Getpid())
			return err
		})
	})
}
