package cli

import (
	"errors"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/queue"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/sweep"
)

// queueOptions say which queue a sweep or a worker uses.
type queueOptions struct {
	nats        string
	credentials string
}

func (o *queueOptions) flags(c *cobra.Command) {
	c.Flags().StringVar(&o.nats, "nats", "", "`URL`: share the work through this NATS server, which needs JetStream")
	c.Flags().StringVar(&o.credentials, "credentials", "", "`FILE`: credentials for that server")
}

func (o *queueOptions) check() error {
	if o.credentials != "" && o.nats == "" {
		return usagef("--credentials needs --nats")
	}
	return nil
}

// open connects to the queue. Without a URL it starts one in this process, with a subdirectory of dir.
func (o *queueOptions) open(dir string, say func(string)) (*queue.Queue, error) {
	if o.nats != "" {
		return queue.Connect(o.nats, o.credentials, say)
	}
	return queue.Start(filepath.Join(dir, "queue"), say)
}

func workerCommand(s *session) *cobra.Command {
	var o queueOptions
	processes := 0
	c := &cobra.Command{
		Use: "worker --nats URL", Short: "run seeds for sweeps on other machines",
		Args: noCommand,
		RunE: func(*cobra.Command, []string) error { return s.work(o, processes) },
	}
	o.flags(c)
	c.Flags().IntVar(&processes, "processes", runtime.GOMAXPROCS(0), "run `N` test processes at the same time")
	c.Flag("processes").DefValue = "" // it depends on the machine
	return c
}

func (s *session) work(o queueOptions, processes int) error {
	switch {
	case o.nats == "":
		return usagef("no queue given; --nats names the queue of the sweeps")
	case processes < 1:
		return usagef("--processes %d: there must be at least one", processes)
	}
	ctx, stop := signal.NotifyContext(s.context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	say := s.newDisplay(false).line
	q, err := o.open("", say)
	if err != nil {
		return err
	}
	defer q.Close()
	dir, err := os.MkdirTemp("", "faultline-worker-")
	if err != nil {
		return err
	}
	w := &sweep.Worker{Queue: q, Processes: processes, Dir: dir, Say: say}
	say("waiting for sweeps at " + q.Name())
	return errors.Join(w.Run(ctx), os.RemoveAll(dir))
}
