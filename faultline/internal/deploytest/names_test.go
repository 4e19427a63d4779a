package deploytest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

func idle(*faultline.Node) { time.Sleep(time.Hour) }

// resolve describes the result of a lookup.
func resolve(ctx context.Context, r *net.Resolver, name string) string {
	addrs, err := r.LookupHost(ctx, name)
	var failure *net.DNSError
	switch {
	case !errors.As(err, &failure):
		return fmt.Sprint(addrs)
	case failure.IsTimeout:
		return "timeout"
	case failure.IsTemporary:
		return "temporary"
	}
	return "not found"
}

func TestServiceNames(t *testing.T) {
	var got []string
	run(t, func(w *faultline.World) {
		nodes := append(w.GoServers(2, idle), w.GoSpare("spare", idle))
		w.Alias("DB.prod", nodes...)
		w.SRV("_sql._tcp.db.prod", 5432, nodes...)
		w.GoServer("app", func(*faultline.Node) {
			time.Sleep(time.Second)
			for _, name := range []string{"db.prod", "db.prod", "_sql._tcp.db.prod"} {
				got = append(got, resolve(context.Background(), nil, name))
			}
			_, records, err := net.LookupSRV("sql", "tcp", "db.prod")
			for _, r := range records {
				got = append(got, fmt.Sprint(r.Target, " ", r.Port, " ", err))
			}
		})
	})
	equal(t, got, "[10.0.0.2 10.0.0.1]", "[10.0.0.1 10.0.0.2]", "not found", "n2. 5432 <nil>", "n1. 5432 <nil>")
}

func TestLookupsFailAndHang(t *testing.T) {
	var got []string
	run(t, func(w *faultline.World) {
		w.GoServer("db", idle)
		w.GoServer("app", func(n *faultline.Node) {
			lookUp := func(name string, limit time.Duration) {
				ctx, cancel := context.WithTimeout(context.Background(), limit)
				defer cancel()
				result := resolve(ctx, nil, name)
				got = append(got, fmt.Sprint(result, " at ", n.Sim().Now().Sub(0).Truncate(time.Second)))
			}
			time.Sleep(time.Second)
			lookUp("db", time.Hour)
			lookUp("app", time.Hour)
			time.Sleep(time.Second + time.Millisecond)
			lookUp("db", time.Second)
			lookUp("db", time.Hour)
			lookUp("db", time.Hour)
		})
		w.Script(
			fault.Fault{Kind: fault.DNSFail, For: 2 * time.Second, Target: on("app")},
			fault.Fault{Kind: fault.DNSHang, At: 2 * time.Second, For: 12 * time.Second, Target: on("app")},
		)
	})
	equal(t, got, "temporary at 1s", "[10.0.0.2] at 1s", "timeout at 3s", "timeout at 13s", "[10.0.0.1] at 14s")
}

func TestStaleLookups(t *testing.T) {
	var got []string
	run(t, func(w *faultline.World) {
		w.Command("db", hello)
		w.GoServer("app", func(*faultline.Node) {
			for range 4 {
				time.Sleep(time.Second)
				conn, err := net.Dial("tcp", "db:80")
				if err != nil {
					got = append(got, err.Error())
					continue
				}
				got = append(got, conn.RemoteAddr().String())
			}
		})
		w.Script(
			fault.Fault{Kind: fault.NewAddress, At: 1500 * time.Millisecond, Target: on("db")},
			fault.Fault{Kind: fault.DNSStale, At: 2500 * time.Millisecond, For: time.Second, Target: on("app")},
		)
	})
	equal(t, got, "10.0.0.1:80", "10.128.0.1:80", "dial tcp 10.0.0.1:80: connect: no route to host", "10.128.0.1:80")
}

// nameServer answers each question for an A record with 10.9.9.9, and others with nothing.
func nameServer(*faultline.Node) {
	conn, err := net.ListenPacket("udp", ":53")
	for b := make([]byte, 512); err == nil; {
		var from net.Addr
		if _, from, err = conn.ReadFrom(b); err != nil {
			break
		}
		end := 12 // of the name in the question
		for b[end] != 0 {
			end += int(b[end]) + 1
		}
		answer := append([]byte{b[0], b[1], 0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0}, b[12:end+5]...)
		if b[end+2] == 1 {
			answer[7] = 1
			answer = append(answer, 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 5, 0, 4, 10, 9, 9, 9)
		}
		_, _ = conn.WriteTo(answer, from) // the client may be gone
	}
	panic(err)
}

// The client is killed in the middle of lookups, and no run may notice the run before.
func TestResolverWithItsOwnDial(t *testing.T) {
	simulated(t)
	t.Setenv("FAULTLINE_CHECK_DETERMINISM", "1")
	faultline.Run(t, faultline.Options{Seeds: 5}, func(w *faultline.World) {
		w.GoServer("ns", nameServer)
		last := ""
		w.GoServer("app", func(*faultline.Node) {
			r := &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
				return new(net.Dialer).DialContext(ctx, network, "ns:53")
			}}
			for ; ; time.Sleep(100 * time.Millisecond) {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				last = resolve(ctx, r, "db.service.consul") + resolve(ctx, r, "localhost")
				cancel()
			}
		})
		w.Script(fault.Fault{Kind: fault.Kill, When: fault.Trigger{Op: "send", Node: "app", Nth: 3}, For: time.Second})
		w.Final("the name resolves", func() error {
			if last != "[10.9.9.9][127.0.0.1]" {
				return errors.New(last)
			}
			return nil
		})
	})
}
