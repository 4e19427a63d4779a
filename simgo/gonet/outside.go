//go:build linux && (amd64 || arm64)

package gonet

import (
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"unsafe"
)

// listensOutside reports whether somebody listens for TCP at a port of the real machine. It asks
// once in each run, since programs try again and again.
func (n *Net) listensOutside(port uint16) bool {
	listens, asked := n.outside[port]
	if !asked {
		listens = isListenedAt(port)
		n.outside[port] = listens
	}
	return listens
}

func isListenedAt(port uint16) bool {
	for _, family := range []byte{syscall.AF_INET, syscall.AF_INET6} {
		ports, err := listeners(family)
		if err != nil {
			return isInTables(port)
		}
		if slices.Contains(ports, port) {
			return true
		}
	}
	return false
}

// tcpListen is the state of a listening socket, as the kernel numbers it.
const tcpListen = 10

// listeners returns the ports of the real machine at which somebody listens for TCP. The kernel
// answers in a tenth of a millisecond, but not every kernel does.
func listeners(family byte) (ports []uint16, err error) {
	const (
		sockDiag         = 4  // a protocol of netlink
		sockDiagByFamily = 20 // the type of its messages
	)
	// Package syscall gives programs a simulated socket, but for this function.
	fd, _, failed := syscall.RawSyscall6(syscall.SYS_SOCKET, syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, sockDiag, 0, 0, 0)
	if failed != 0 {
		return nil, failed
	}
	defer func() { _ = syscall.Close(int(fd)) }()
	question := struct {
		syscall.NlMsghdr
		family, protocol, extensions, _ byte
		states                          uint32
		_                               [48]byte // which addresses: all
	}{family: family, protocol: syscall.IPPROTO_TCP, states: 1 << tcpListen}
	question.NlMsghdr = syscall.NlMsghdr{Len: uint32(unsafe.Sizeof(question)), Type: sockDiagByFamily, Flags: syscall.NLM_F_REQUEST | syscall.NLM_F_DUMP}
	if _, err := syscall.Write(int(fd), bytesOf(&question)); err != nil {
		return nil, err
	}
	for buffer := make([]byte, 32<<10); ; {
		size, err := syscall.Read(int(fd), buffer)
		if err != nil {
			return nil, err
		}
		messages, err := syscall.ParseNetlinkMessage(buffer[:size])
		if err != nil {
			return nil, err
		}
		for _, m := range messages {
			switch {
			case m.Header.Type == syscall.NLMSG_DONE:
				return ports, nil
			case m.Header.Type != sockDiagByFamily || len(m.Data) < 6:
				return nil, syscall.EOPNOTSUPP
			}
			ports = append(ports, binary.BigEndian.Uint16(m.Data[4:]))
		}
	}
}

// isInTables reports the same as isListenedAt. It reads the tables of all connections, which can
// take a tenth of a second.
func isInTables(port uint16) bool {
	listening := fmt.Sprintf("%02X", tcpListen)
	for _, table := range []string{"/proc/self/net/tcp", "/proc/self/net/tcp6"} {
		text, _ := os.ReadFile(table) // without it there is no explanation
		for line := range strings.Lines(string(text)) {
			f := strings.Fields(line) // number, local address, remote address, state
			if len(f) > 3 && f[3] == listening && strings.HasSuffix(f[1], fmt.Sprintf(":%04X", port)) {
				return true
			}
		}
	}
	return false
}
