package net

import (
	"internal/stringslite"
	"syscall"
	_ "unsafe" // for linkname
)

// With faultline test --with, no code outside of a simulation may reach a real server. It could delete a developer's
// data. The fence is here because package initializers dial too. If the user has allowed tests on the real machine, the
// fence closes only the ports of the simulated servers.

// simFenceHook is told of a dial that the fence has refused.
//
//go:linkname simFenceHook
var simFenceHook func()

func init() {
	ports, _ := syscall.Getenv("SIMGO_SUITE_FENCE") // "all", or each is followed by a comma; see package internal/protocol
	if ports == "" {
		return
	}
	connect := connectFunc
	connectFunc = func(fd int, to syscall.Sockaddr) error {
		if runtime_simulated() || !simIsFenced(ports, fd, simPortOf(to)) {
			return connect(fd, to)
		}
		if simFenceHook != nil {
			simFenceHook()
		}
		return &simRefusal{syscall.ECONNREFUSED, "with --with, servers exist only in the simulation; connect in TestMain or in a test"}
	}
}

// simPortOf returns the port of an address. PostgreSQL has its port in the name of its Unix socket.
func simPortOf(to syscall.Sockaddr) int {
	switch to := to.(type) {
	case *syscall.SockaddrInet4:
		return to.Port
	case *syscall.SockaddrInet6:
		return to.Port
	case *syscall.SockaddrUnix:
		_, number, _ := stringslite.Cut(to.Name, "/.s.PGSQL.")
		port, _, _ := dtoi(number)
		return port
	}
	return 0
}

func simIsFenced(list string, fd, port int) bool {
	if list == "all" { // programs connect a UDP socket only to learn their own address
		kind, _ := syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_TYPE)
		return kind != syscall.SOCK_DGRAM
	}
	for list != "" {
		if listed, _, _ := dtoi(list); listed == port {
			return true
		}
		_, list, _ = stringslite.Cut(list, ",")
	}
	return false
}
