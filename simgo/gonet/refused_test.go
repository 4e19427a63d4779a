//go:build linux && (amd64 || arm64)

package gonet_test

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"net"
	"net/netip"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// bait is what a program must not reach: sockets of the real machine that the test has
// opened.
type bait struct {
	tcp     *net.TCPAddr
	udp     *net.UDPAddr
	unix    *net.UnixAddr
	touched atomic.Int64
}

func newBait(t *testing.T) *bait {
	b := &bait{}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	u, err := net.ListenPacket("udp", "127.0.0.1:0")
	check(t, err)
	x, err := net.Listen("unix", filepath.Join(t.TempDir(), "s"))
	check(t, err)
	b.tcp, b.udp, b.unix = l.Addr().(*net.TCPAddr), u.LocalAddr().(*net.UDPAddr), x.Addr().(*net.UnixAddr)
	for _, l := range []net.Listener{l, x} {
		go func() {
			for {
				c, err := l.Accept()
				if err != nil {
					return
				}
				b.touched.Add(1)
				if err := c.Close(); err != nil {
					t.Log(err)
				}
			}
		}()
	}
	go func() {
		for {
			if _, _, err := u.ReadFrom(make([]byte, 1)); err != nil {
				return
			}
			b.touched.Add(1)
		}
	}()
	was := net.DefaultResolver
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		b.touched.Add(1)
		return nil, errors.New("the test's resolver was asked")
	}}
	t.Cleanup(func() {
		net.DefaultResolver = was
		check(t, errors.Join(l.Close(), u.Close(), x.Close()))
	})
	return b
}

// entry is a way from package net to a network. want is in the error; without it the call
// works, on the node's own network.
type entry struct {
	name string
	call func(b *bait) error
	want string
}

// last returns the error of a call with one result before it.
func last[T any](_ T, err error) error { return err }

// send uses a UDP socket, whose dial reaches nobody yet.
func send(c net.Conn, err error) error {
	if err != nil {
		return err
	}
	_, err = c.Write([]byte("x"))
	time.Sleep(20 * time.Millisecond)
	_, again := c.Write([]byte("x"))
	return errors.Join(err, again)
}

var (
	any4   = net.IPv4(127, 0, 0, 1)
	nobody = context.Background()
)

const refused = "connection refused"

var entries = []entry{
	{"Dial", func(b *bait) error { return last(net.Dial("tcp", b.tcp.String())) }, refused},
	{"Dial", func(b *bait) error { return send(net.Dial("udp", b.udp.String())) }, refused},
	{"Dial", func(b *bait) error { return last(net.Dial("unix", b.unix.String())) }, "no such file"},
	{"Dial", func(*bait) error { return last(net.Dial("ip4:icmp", "127.0.0.1")) }, "dial ip4:icmp 127.0.0.1: socket: protocol not supported (not simulated: sockets of type 3 and protocol 1; use TCP or UDP)"},
	{"DialTimeout", func(b *bait) error { return last(net.DialTimeout("tcp", b.tcp.String(), time.Second)) }, refused},
	{"DialTCP", func(b *bait) error { return last(net.DialTCP("tcp", nil, b.tcp)) }, refused},
	{"DialUDP", func(b *bait) error {
		c, err := net.DialUDP("udp", nil, b.udp)
		return send(c, err)
	}, refused},
	{"DialUnix", func(b *bait) error { return last(net.DialUnix("unix", nil, b.unix)) }, "no such file"},
	{"DialIP", func(*bait) error { return last(net.DialIP("ip4:icmp", nil, &net.IPAddr{IP: any4})) }, "not simulated"},
	{"Dialer.Dial", func(b *bait) error { return last((&net.Dialer{}).Dial("tcp", b.tcp.String())) }, refused},
	{"Dialer.DialContext", func(b *bait) error { return last((&net.Dialer{}).DialContext(nobody, "tcp", b.tcp.String())) }, refused},
	{"Dialer.DialTCP", func(b *bait) error {
		return last((&net.Dialer{}).DialTCP(nobody, "tcp", netip.AddrPort{}, b.tcp.AddrPort()))
	}, refused},
	{"Dialer.DialUDP", func(b *bait) error {
		c, err := (&net.Dialer{}).DialUDP(nobody, "udp", netip.AddrPort{}, b.udp.AddrPort())
		return send(c, err)
	}, refused},
	{"Dialer.DialUnix", func(b *bait) error { return last((&net.Dialer{}).DialUnix(nobody, "unix", nil, b.unix)) }, "no such file"},
	{"Dialer.DialIP", func(b *bait) error {
		return last((&net.Dialer{}).DialIP(nobody, "ip4:icmp", b.tcp.AddrPort().Addr(), b.tcp.AddrPort().Addr()))
	}, "not simulated"},
	// The real machine would say that these ports are in use.
	{"Listen", func(b *bait) error { return last(net.Listen("tcp", b.tcp.String())) }, ""},
	{"Listen", func(b *bait) error { return last(net.Listen("unix", b.unix.String())) }, ""},
	{"ListenTCP", func(b *bait) error { return last(net.ListenTCP("tcp", b.tcp)) }, ""},
	{"ListenUDP", func(b *bait) error { return last(net.ListenUDP("udp", b.udp)) }, ""},
	{"ListenUnix", func(b *bait) error { return last(net.ListenUnix("unix", b.unix)) }, ""},
	{"ListenUnixgram", func(b *bait) error {
		return last(net.ListenUnixgram("unixgram", &net.UnixAddr{Net: "unixgram", Name: b.unix.Name}))
	}, ""},
	{"ListenPacket", func(b *bait) error { return last(net.ListenPacket("udp", b.udp.String())) }, ""},
	{"ListenIP", func(*bait) error { return last(net.ListenIP("ip4:icmp", &net.IPAddr{IP: any4})) }, "not simulated"},
	{"ListenMulticastUDP", func(*bait) error {
		return last(net.ListenMulticastUDP("udp", nil, &net.UDPAddr{IP: net.IPv4(224, 0, 0, 1), Port: 9}))
	}, "multicast"},
	{"ListenConfig.Listen", func(b *bait) error { return last((&net.ListenConfig{}).Listen(nobody, "tcp", b.tcp.String())) }, ""},
	{"ListenConfig.ListenPacket", func(b *bait) error {
		return last((&net.ListenConfig{}).ListenPacket(nobody, "udp", b.udp.String()))
	}, ""},
	{"LookupHost", func(*bait) error { return last(net.LookupHost("elsewhere.invalid")) },
		`lookup elsewhere.invalid: no such host (not simulated: no node is called "elsewhere.invalid"; nodes are n1 (10.0.0.1); add a node`},
	{"LookupIP", func(*bait) error { return last(net.LookupIP("elsewhere.invalid")) }, "no node is called"},
	{"LookupAddr", func(*bait) error { return last(net.LookupAddr("192.0.2.1")) }, "no node has the address"},
	{"LookupCNAME", func(*bait) error { return last(net.LookupCNAME("elsewhere.invalid")) }, "no node is called"},
	{"LookupMX", func(*bait) error { return last(net.LookupMX("n1")) }, "no MX records"},
	{"LookupNS", func(*bait) error { return last(net.LookupNS("n1")) }, "no NS records"},
	{"LookupTXT", func(*bait) error { return last(net.LookupTXT("n1")) }, "no TXT records"},
	{"LookupSRV", func(*bait) error {
		_, _, err := net.LookupSRV("grpclb", "tcp", "n1")
		return err
	}, "no SRV records"},
	{"LookupPort", func(*bait) error { return last(net.LookupPort("tcp", "http")) }, ""},
	{"Resolver.LookupHost", func(*bait) error { return last(net.DefaultResolver.LookupHost(nobody, "elsewhere.invalid")) }, "no node is called"},
	{"Resolver.LookupIP", func(*bait) error { return last(net.DefaultResolver.LookupIP(nobody, "ip", "elsewhere.invalid")) }, "no node is called"},
	{"Resolver.LookupIPAddr", func(*bait) error { return last(net.DefaultResolver.LookupIPAddr(nobody, "elsewhere.invalid")) }, "no node is called"},
	{"Resolver.LookupNetIP", func(*bait) error { return last(net.DefaultResolver.LookupNetIP(nobody, "ip6", "n1")) }, "have IPv4 addresses"},
	{"Resolver.LookupAddr", func(*bait) error { return last(net.DefaultResolver.LookupAddr(nobody, "192.0.2.1")) }, "no node has the address"},
	{"Resolver.LookupCNAME", func(*bait) error { return last(net.DefaultResolver.LookupCNAME(nobody, "elsewhere.invalid")) }, "no node is called"},
	{"Resolver.LookupMX", func(*bait) error { return last(net.DefaultResolver.LookupMX(nobody, "n1")) }, "no MX records"},
	{"Resolver.LookupNS", func(*bait) error { return last(net.DefaultResolver.LookupNS(nobody, "n1")) }, "no NS records"},
	{"Resolver.LookupTXT", func(*bait) error { return last(net.DefaultResolver.LookupTXT(nobody, "n1")) }, "no TXT records"},
	{"Resolver.LookupSRV", func(*bait) error {
		_, _, err := net.DefaultResolver.LookupSRV(nobody, "grpclb", "tcp", "n1")
		return err
	}, "no SRV records"},
	{"Resolver.LookupPort", func(*bait) error { return last(net.DefaultResolver.LookupPort(nobody, "tcp", "http")) }, ""},
	{"ResolveTCPAddr", func(*bait) error { return last(net.ResolveTCPAddr("tcp", "elsewhere.invalid:80")) }, "no node is called"},
	{"ResolveUDPAddr", func(*bait) error { return last(net.ResolveUDPAddr("udp", "elsewhere.invalid:80")) }, "no node is called"},
	{"ResolveIPAddr", func(*bait) error { return last(net.ResolveIPAddr("ip", "elsewhere.invalid")) }, "no node is called"},
	{"ResolveUnixAddr", func(b *bait) error { return last(net.ResolveUnixAddr("unix", b.unix.Name)) }, ""},
	{"Interfaces", func(*bait) error { return last(net.Interfaces()) }, ""},
	{"InterfaceByName", func(*bait) error { return last(net.InterfaceByName("eth0")) }, ""},
	{"InterfaceByIndex", func(*bait) error { return last(net.InterfaceByIndex(1)) }, ""},
	{"InterfaceAddrs", func(*bait) error {
		all, err := net.InterfaceAddrs()
		if len(all) != 3 || all[2].String() != "10.0.0.1/8" {
			return errors.New("these are not the node's")
		}
		return err
	}, ""},
	{"Interface.Addrs", func(*bait) error { return last((&net.Interface{Index: 1}).Addrs()) }, ""},
	{"Interface.MulticastAddrs", func(*bait) error { return last((&net.Interface{Index: 1}).MulticastAddrs()) }, ""},
	{"syscall.Socket", func(*bait) error { return last(syscall.Socket(syscall.AF_PACKET, syscall.SOCK_RAW, 0)) }, "address family not supported"},
	{"syscall.Socket", func(b *bait) error { // one that waits in the system
		fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
		if err != nil {
			return err
		}
		return syscall.Connect(fd, &syscall.SockaddrInet4{Addr: [4]byte(any4.To4()), Port: b.tcp.Port})
	}, refused},
}

// A simulated program never reaches the real network: whatever it calls is answered by the
// simulation, or refused with an error that says what to do.
func TestNothingReachesTheRealNetwork(t *testing.T) {
	simulated(t)
	b := newBait(t)
	if err := last(net.Dial("tcp", b.tcp.String())); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(5 * time.Second); b.touched.Load() == 0; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the test itself does not reach its socket")
		}
	}
	b.touched.Store(0)
	for _, e := range entries {
		w := newWorld(t, 1)
		var err error
		done := false
		w.node("n1", func() {
			err = e.call(b)
			done = true
		})
		w.run(time.Minute)
		switch {
		case !done:
			t.Errorf("%s does not return", e.name)
		case e.want == "" && err != nil:
			t.Errorf("%s: %v", e.name, err)
		case e.want != "" && (err == nil || !strings.Contains(err.Error(), e.want)):
			t.Errorf("%s: the error is %q, and should have %q", e.name, err, e.want)
		}
		if n := b.touched.Swap(0); n != 0 {
			t.Errorf("%s has reached the real machine %d times", e.name, n)
		}
	}
}

// A program that dials an address of no node is told which there are. Here it is one of the real
// machine, where the test listens.
func TestAddressOfNoNode(t *testing.T) {
	simulated(t)
	all, err := net.InterfaceAddrs()
	check(t, err)
	i := slices.IndexFunc(all, func(a net.Addr) bool {
		ip := a.(*net.IPNet).IP
		return ip.To4() != nil && !ip.IsLoopback() && !ip.Equal(net.IPv4(10, 0, 0, 1)) // which n1 has
	})
	if i < 0 {
		t.Skip("this machine has no IPv4 address but that of the loopback interface")
	}
	outside, err := net.ListenTCP("tcp", &net.TCPAddr{IP: all[i].(*net.IPNet).IP})
	check(t, err)
	defer func() { check(t, outside.Close()) }()
	w := newWorld(t, 1)
	w.node("n1", func() { w.say("%v", last(net.Dial("tcp", outside.Addr().String()))) })
	w.run(time.Minute)
	w.expect(fmt.Sprintf("dial tcp %v: connect: network is unreachable (not simulated: no node has the address %[1]v; nodes are n1 (10.0.0.1); add a node that stands for what the program needs)", outside.Addr()))
}

// A server of the test is outside. The user is told, but not the program: what runs on the real
// machine decides nothing.
func TestServerOfTheTest(t *testing.T) {
	simulated(t)
	server, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	run := func() *world {
		w := newWorld(t, 1)
		w.node("n1", func() { w.say("%v", last(net.Dial("tcp", server.Addr().String()))) })
		w.say("%s", w.run(time.Minute))
		return w
	}
	there := run()
	check(t, server.Close())
	gone := run()
	if !slices.Equal(there.lines, gone.lines) {
		t.Errorf("a server makes a difference: %q, and without it %q", there.lines, gone.lines)
	}
	if len(there.refused) != 1 || !strings.Contains(there.refused[0].Why, "run it on a node with World.GoServer") {
		t.Errorf("nobody is told why it cannot be reached: %+v", there.refused)
	}
	if len(gone.refused) != 0 {
		t.Errorf("a later run is told of a server that is gone: %+v", gone.refused)
	}
	again, err := net.Listen("tcp", server.Addr().String())
	check(t, err)
	defer func() { check(t, again.Close()) }()
	if back := run(); len(back.refused) != 1 {
		t.Errorf("nobody is told of a server that a later run could have reached: %+v", back.refused)
	}
}

// Without a network a program has none, also after a run that had one.
func TestRunWithoutNetwork(t *testing.T) {
	simulated(t)
	b := newBait(t)
	for _, bare := range []bool{true, false, true} {
		w := newWorld(t, 1)
		w.bare = bare
		w.node("n1", func() {
			for _, err := range []error{last(net.Dial("tcp", b.tcp.String())), last(net.LookupHost("n2"))} {
				w.say("%v", err != nil && strings.Contains(err.Error(), "call gonet.Install"))
			}
		})
		w.run(time.Minute)
		w.expect(fmt.Sprint(bare), fmt.Sprint(bare))
	}
	if n := b.touched.Load(); n != 0 {
		t.Errorf("the real machine was reached %d times", n)
	}
}

// The table has all functions of package net that lead to a network.
func TestAllOfPackageNetIsTried(t *testing.T) {
	leads := regexp.MustCompile(`^(Dial|Listen|Lookup|Resolve|Interface|Addrs|MulticastAddrs)`)
	dir, err := exec.Command("go", "list", "-f", "{{.Dir}}", "net").Output()
	check(t, err)
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "*.go"))
	check(t, err)
	if len(files) == 0 {
		t.Fatalf("there are no sources of package net in %s", dir)
	}
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		check(t, err)
		for _, d := range f.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || !leads.MatchString(fn.Name.Name) {
				continue
			}
			name := fn.Name.Name
			if fn.Recv != nil {
				of := fn.Recv.List[0].Type
				if star, ok := of.(*ast.StarExpr); ok {
					of = star.X
				}
				if id, ok := of.(*ast.Ident); !ok || !id.IsExported() {
					continue
				}
				name = of.(*ast.Ident).Name + "." + name
			}
			if !slices.ContainsFunc(entries, func(e entry) bool { return e.name == name }) {
				t.Errorf("net.%s is not in the table", name)
			}
		}
	}
}
