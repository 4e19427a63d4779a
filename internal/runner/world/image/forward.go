package image

import (
	"fmt"
	"io"
	"net"
	"strconv"
	"time"
)

// Forward is a port of a node that leads to another address, like a published port of a container.
type Forward struct {
	listen, address string
}

// NewForward checks a port and an address. host is the node's address that has the port; empty means all.
func NewForward(host string, port int, address string) (Forward, error) {
	_, service, _ := net.SplitHostPort(address) // without a port, service is empty
	if to, _ := strconv.Atoi(service); min(port, to) < 1 || max(port, to) > 65535 {
		return Forward{}, fmt.Errorf("cannot forward port %d to %q; both need a port from 1 to 65535", port, address)
	}
	return Forward{net.JoinHostPort(host, strconv.Itoa(port)), address}, nil
}

// Ends returns the node's own address, and the address to which it leads.
func (f Forward) Ends() (from, to string) { return f.listen, f.address }

// Forwards are the forwarded ports of a node.
type Forwards []Forward

// Start listens on the ports. It runs in the process of the node, and its goroutines end with that process.
func (forwards Forwards) Start() error {
	for _, f := range forwards {
		l, err := net.Listen("tcp", f.listen)
		if err != nil {
			return err
		}
		go f.serve(l)
	}
	return nil
}

func (f Forward) serve(l net.Listener) {
	for {
		client, err := l.Accept()
		if err != nil { // such as a lack of descriptors, which passes
			time.Sleep(10 * time.Millisecond)
			continue
		}
		go f.relay(client)
	}
}

func (f Forward) relay(client net.Conn) {
	defer func() { _ = client.Close() }()
	server, err := net.Dial("tcp", f.address)
	if err != nil {
		return
	}
	defer func() { _ = server.Close() }()
	go func() {
		copyStream(server, client)
		_ = server.(*net.TCPConn).CloseWrite()
	}()
	copyStream(client, server)
}

// copyStream copies until a connection ends. The wrappers keep package net from using splice.
func copyStream(to, from net.Conn) {
	_, _ = io.Copy(struct{ io.Writer }{to}, struct{ io.Reader }{from})
}
