// Package libraries runs libraries that make their own system calls. The lane "linux" of .ci/run
// adds it to a workspace.
package libraries

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"testing"
	"time"

	"github.com/fsnotify/fsnotify"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/panjf2000/gnet/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

var options = faultline.Options{Seeds: 10, Duration: 5 * time.Second}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

type echo struct{ gnet.BuiltinEventEngine }

func (echo) OnTraffic(c gnet.Conn) gnet.Action {
	if _, err := c.WriteTo(c); err != nil {
		return gnet.Close
	}
	return gnet.None
}

// ask sends lines over one connection until it fails, and calls answered for each echo.
func ask(w *faultline.World, answered func()) {
	c, err := net.DialTimeout("tcp", "server:9000", time.Second)
	if err != nil {
		return
	}
	defer c.Close()
	for i, lines := 0, bufio.NewReader(c); i < 20; i++ {
		check(c.SetDeadline(time.Now().Add(time.Second)))
		want := fmt.Sprintf("%02000d\n", i)
		fmt.Fprint(c, want)
		got, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		if got != want {
			w.Fail("the server echoes", "line %d is %q", i, got)
		}
		answered()
	}
}

func TestGnet(t *testing.T) {
	for name, option := range map[string]gnet.Option{"level": gnet.WithMulticore(true), "edge": gnet.WithEdgeTriggeredIO(true), "reuseport": gnet.WithReusePort(true)} {
		t.Run(name, func(t *testing.T) {
			faultline.Run(t, options, func(w *faultline.World) {
				w.GoServer("server", func(*faultline.Node) {
					check(gnet.Run(&echo{}, "tcp://:9000", option, gnet.WithNumEventLoop(2), gnet.WithLogPath("/var/log/gnet.log")))
				})
				var last time.Duration
				w.GoClient("client", func(c *faultline.Client) {
					for ; ; time.Sleep(50 * time.Millisecond) {
						ask(w, func() { last = time.Duration(c.Sim().Now()) })
					}
				})
				w.Faults(append(fault.Default().Only(fault.Kill, fault.Pause, fault.Isolate, fault.Loss), fault.Streams()...))
				w.Final("the server answers", func() error {
					if last < options.Duration-time.Second {
						return fmt.Errorf("the last answer came at %v", last)
					}
					return nil
				})
			})
		})
	}
}

func TestFsnotify(t *testing.T) {
	faultline.Run(t, options, func(w *faultline.World) {
		seen := ""
		w.GoServer("server", func(*faultline.Node) {
			watcher, err := fsnotify.NewWatcher()
			check(err)
			check(watcher.Add("/etc"))
			time.AfterFunc(time.Second, func() {
				check(os.WriteFile("/etc/app.new", []byte("changed"), 0o644))
				check(os.Rename("/etc/app.new", "/etc/app.yaml"))
				time.Sleep(time.Second)
				check(watcher.Close())
			})
			for event := range watcher.Events {
				seen += fmt.Sprintf("%v %s;", event.Op, event.Name)
			}
			seen += "closed"
			select {}
		})
		w.Final("the watcher sees the change", func() error {
			if seen != "CREATE /etc/app.new;WRITE /etc/app.new;RENAME /etc/app.new;CREATE /etc/app.yaml;closed" {
				return fmt.Errorf("it has seen %q", seen)
			}
			return nil
		})
	})
}

func TestProcessMetrics(t *testing.T) {
	faultline.Run(t, options, func(w *faultline.World) {
		metrics := 0
		w.GoClient("exporter", func(*faultline.Client) {
			registry := prometheus.NewRegistry()
			registry.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{ReportErrors: true}))
			families, err := registry.Gather()
			check(err)
			metrics = len(families)
		})
		w.Final("the process has its metrics", func() error {
			if metrics < 7 {
				return fmt.Errorf("it has %d", metrics)
			}
			return nil
		})
	})
}
