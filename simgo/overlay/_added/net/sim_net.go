package net

import (
	"syscall"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simulated runtime.simulated
func runtime_simulated() bool

// simReasonHook returns why the last system call of the process was refused with an error
// that does not say enough, or nothing.
//
//go:linkname simReasonHook
var simReasonHook func(errno uintptr) string

// simNoNetwork is what to do about a run without a network.
const simNoNetwork = "not simulated: this run has no network; call gonet.Install"

// simRefusal is an error of the system with the reason that the simulation has for it.
type simRefusal struct {
	syscall.Errno
	reason string
}

func (e *simRefusal) Error() string { return e.Errno.Error() + " (" + e.reason + ")" }
func (e *simRefusal) Unwrap() error { return e.Errno }

func simExplain(err error) error {
	errno, ok := err.(syscall.Errno)
	switch {
	case !ok || !runtime_simulated():
		return err
	case simReasonHook == nil:
		return &simRefusal{errno, simNoNetwork}
	}
	if reason := simReasonHook(uintptr(errno)); reason != "" {
		return &simRefusal{errno, reason}
	}
	return err
}

func simSocket(family, kind, proto int) (int, error) {
	s, err := syscall.Socket(family, kind, proto)
	return s, simExplain(err)
}

func simConnect(fd int, to syscall.Sockaddr) error { return simExplain(syscall.Connect(fd, to)) }

// Simulated machines have a loopback interface, and one to the others.
var simInterfaceTable = []Interface{
	{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagLoopback | FlagRunning},
	{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagBroadcast | FlagRunning},
}

func simInterfaces(index int) (list []Interface) {
	for _, i := range simInterfaceTable {
		if index == 0 || index == i.Index {
			if i.Index == 2 {
				i.HardwareAddr = append(HardwareAddr{2, 0}, simOwnIP()...)
			}
			list = append(list, i)
		}
	}
	return list
}

func simInterfaceAddrs(of *Interface) (list []Addr) {
	if of == nil || of.Index == 1 {
		list = append(list, &IPNet{IP: IPv4(127, 0, 0, 1), Mask: CIDRMask(8, 32)}, &IPNet{IP: IPv6loopback, Mask: CIDRMask(128, 128)})
	}
	if of == nil || of.Index == 2 {
		list = append(list, &IPNet{IP: simOwnIP().To16(), Mask: CIDRMask(8, 32)})
	}
	return list
}
