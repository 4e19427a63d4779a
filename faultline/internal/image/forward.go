package image

import (
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// Forward is a port of localhost that leads to another address, like a published port of a container.
type Forward struct {
	port    int
	address string
}

// NewForward checks a port and an address.
func NewForward(port int, address string) (Forward, error) {
	if _, _, err := net.SplitHostPort(address); err != nil || port < 1 || port > 65535 {
		return Forward{}, errors.New(`give a port from 1 to 65535, and an address such as "db:5432"`)
	}
	return Forward{port, address}, nil
}

// Forwards are the forwarded ports of a node.
type Forwards []Forward

// Start listens on the ports. It runs in the process of the node, and its goroutines end with that process.
func (forwards Forwards) Start() error {
	for _, f := range forwards {
		l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", f.port))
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
