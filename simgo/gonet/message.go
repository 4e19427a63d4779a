//go:build linux && (amd64 || arm64)

package gonet

import (
	"net/netip"
	"slices"
	"syscall"
	"unsafe"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

const messageLimits = "No urgent data. Of control messages, only packet info."

// receive reads from the socket. It waits if the socket is blocking.
func (c call) receive(b []byte, flags int) (n, whole int, from address, errno syscall.Errno) {
	s, peek := c.socket, flags&syscall.MSG_PEEK != 0
	all := flags&syscall.MSG_WAITALL != 0 && s.kind == syscall.SOCK_STREAM && !peek
	try := func() syscall.Errno {
		for {
			var got int
			got, whole, from, errno = s.receive(c.Call, b[n:], peek)
			if n += got; !all || got == 0 || n == len(b) {
				return errno
			}
		}
	}
	switch {
	case flags&syscall.MSG_OOB != 0:
		errno = c.refuseUrgent()
	case flags&syscall.MSG_ERRQUEUE != 0:
		errno = syscall.EAGAIN
	case flags&syscall.MSG_DONTWAIT != 0:
		errno = try()
	default:
		errno = c.Block(&s.Description, linux.In, try)
	}
	if n > 0 {
		errno = 0
	}
	return n, max(n, whole), from, errno
}

func (c call) refuseUrgent() syscall.Errno {
	return c.socket.process.refuse(syscall.EOPNOTSUPP, "urgent data (MSG_OOB); send it in the stream")
}

// send writes to the socket. name is the address as the program gives it, and can be empty.
func (c call) send(b, name []byte, via netip.Addr, flags int) (_ int, errno syscall.Errno) {
	s, to := c.socket, address{}
	if len(name) > 0 {
		if to, errno = s.get(name); errno != 0 {
			return 0, errno
		}
	}
	to.via = via
	switch {
	case flags&syscall.MSG_OOB != 0:
		return 0, c.refuseUrgent()
	case flags&syscall.MSG_DONTWAIT != 0:
		return s.send(c.Call, b, to)
	}
	return c.Send(&s.Description, b, func(rest []byte) (int, syscall.Errno) { return s.send(c.Call, rest, to) })
}

func (c call) sendTo() (int, syscall.Errno) {
	return c.send(c.Bytes(1), c.Bytes(4), netip.Addr{}, c.Int(3))
}

func (c call) receiveFrom() (int, syscall.Errno) {
	n, whole, from, errno := c.receive(c.Bytes(1), c.Int(3))
	if errno != 0 {
		return 0, errno
	}
	c.socket.putSender(from, c.Pointer(4), linux.Arg[uint32](c.Call, 5))
	if c.Int(3)&syscall.MSG_TRUNC != 0 {
		return whole, 0
	}
	return n, 0
}

// message answers sendmsg and recvmsg.
func (c call) message() (int, syscall.Errno) {
	m := linux.Arg[syscall.Msghdr](c.Call, 1)
	switch {
	case m == nil:
		return 0, syscall.EFAULT
	case c.Name == "sendmsg":
		return c.sendMessage(m, c.Int(2))
	}
	return c.receiveMessage(m, c.Int(2))
}

// messages answers sendmmsg and recvmmsg, and returns how many messages it has moved.
func (c call) messages() (int, syscall.Errno) {
	type entry struct {
		syscall.Msghdr
		size uint32 // of what was sent or received
	}
	list, flags, move := linux.Slice[entry](c.Call, 1, 2), c.Int(3), call.receiveMessage
	if c.Name == "sendmmsg" {
		move = call.sendMessage
	}
	for i := range list {
		n, errno := move(c, &list[i].Msghdr, flags)
		switch {
		case errno != 0 && i > 0:
			return i, 0
		case errno != 0:
			return 0, errno
		}
		list[i].size, flags = uint32(n), flags|syscall.MSG_DONTWAIT
	}
	return len(list), 0
}

// sliceAt is unsafe.Slice for a pointer that can be nil.
func sliceAt[T any](p *T, n uint64) []T {
	if p == nil {
		return nil
	}
	return unsafe.Slice(p, n)
}

func (c call) sendMessage(m *syscall.Msghdr, flags int) (int, syscall.Errno) {
	via, errno := c.sourceOf(append([]byte(nil), sliceAt(m.Control, m.Controllen)...))
	if errno != 0 {
		return 0, errno
	}
	return c.send(linux.Vector(sliceAt(m.Iov, m.Iovlen)).Join(&c.socket.Description), sliceAt(m.Name, uint64(m.Namelen)), via, flags)
}

// sourceOf returns the source address that control messages ask for, if they do.
func (c call) sourceOf(control []byte) (via netip.Addr, _ syscall.Errno) {
	messages, err := syscall.ParseSocketControlMessage(control)
	if err != nil {
		return via, syscall.EINVAL
	}
	for _, m := range messages {
		switch kind := (option{int(m.Header.Level), int(m.Header.Type)}); {
		case kind.level == syscall.SOL_SOCKET && c.socket.domain == syscall.AF_UNIX:
			return via, c.socket.process.refuse(syscall.EOPNOTSUPP, "descriptors and credentials in messages; a node has one process")
		case kind == packetInfo4 && len(m.Data) >= syscall.SizeofInet4Pktinfo:
			via = netip.AddrFrom4([4]byte(m.Data[4:]))
		case kind == option{syscall.IPPROTO_IPV6, syscall.IPV6_PKTINFO} && len(m.Data) >= syscall.SizeofInet6Pktinfo:
			via = netip.AddrFrom16([16]byte(m.Data)).Unmap()
		case !optionTable[kind].hint:
			return via, c.socket.process.refuse(syscall.EINVAL, "the control message %d of level %d; leave it out in the test", kind.name, kind.level)
		}
	}
	return via, 0
}

func (c call) receiveMessage(m *syscall.Msghdr, flags int) (int, syscall.Errno) {
	vector := linux.Vector(sliceAt(m.Iov, m.Iovlen))
	b := vector.Join(&c.socket.Description)
	n, whole, from, errno := c.receive(b, flags)
	if errno != 0 {
		return 0, errno
	}
	vector.Split(b[:n])
	c.socket.putSender(from, unsafe.Pointer(m.Name), &m.Namelen)
	m.Flags = int32(flags & syscall.MSG_CMSG_CLOEXEC)
	if whole > n {
		m.Flags |= syscall.MSG_TRUNC
	}
	control := c.socket.packetInfo(from.via)
	if uint64(len(control)) > m.Controllen {
		control, m.Flags = nil, m.Flags|syscall.MSG_CTRUNC
	}
	m.Controllen = uint64(copy(sliceAt(m.Control, m.Controllen), control))
	if flags&syscall.MSG_TRUNC != 0 {
		return whole, 0
	}
	return n, 0
}

// packetInfo returns the control messages that tell where a datagram was sent to, if the program
// has asked for them.
func (s *socket) packetInfo(to netip.Addr) (control []byte) {
	device := 2 // eth0
	if to.IsLoopback() {
		device = 1
	}
	if to.Is4() && s.options[packetInfo4] != 0 {
		info := syscall.Inet4Pktinfo{Ifindex: int32(device), Spec_dst: to.As4(), Addr: to.As4()}
		control = appendControl(control, syscall.IPPROTO_IP, syscall.IP_PKTINFO, bytesOf(&info))
	}
	if to.IsValid() && s.options[packetInfo6] != 0 {
		info := syscall.Inet6Pktinfo{Addr: to.As16(), Ifindex: uint32(device)}
		control = appendControl(control, syscall.IPPROTO_IPV6, syscall.IPV6_PKTINFO, bytesOf(&info))
	}
	return control
}

func appendControl(control []byte, level, kind int32, data []byte) []byte {
	header := syscall.Cmsghdr{Len: uint64(syscall.CmsgLen(len(data))), Level: level, Type: kind}
	control = append(append(control, bytesOf(&header)...), data...)
	return append(control, make([]byte, syscall.CmsgSpace(len(data))-int(header.Len))...)
}

// bytesOf returns the memory of a value.
func bytesOf[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }

// get reads the address that a program gives.
func (s *socket) get(name []byte) (address, syscall.Errno) {
	p, size := unsafe.Pointer(unsafe.SliceData(name)), len(name)
	if size < 2 {
		return address{}, syscall.EINVAL
	}
	family := *(*uint16)(p)
	if int(family) != s.domain {
		return address{}, syscall.EAFNOSUPPORT
	}
	switch family {
	case syscall.AF_INET:
		if size >= syscall.SizeofSockaddrInet4 {
			a := (*syscall.RawSockaddrInet4)(p)
			return address{AddrPort: netip.AddrPortFrom(netip.AddrFrom4(a.Addr), swap(a.Port))}, 0
		}
	case syscall.AF_INET6:
		if size >= syscall.SizeofSockaddrInet6 {
			a := (*syscall.RawSockaddrInet6)(p)
			return address{AddrPort: netip.AddrPortFrom(netip.AddrFrom16(a.Addr).Unmap(), swap(a.Port))}, 0
		}
	case syscall.AF_UNIX:
		path := name[2:]
		if end := slices.Index(path, 0); end > 0 { // an abstract name begins with 0, and can have more
			path = path[:end]
		}
		return address{path: string(path)}, 0
	}
	return address{}, syscall.EINVAL
}

// putSender is put for the sender of a message, who can be without an address.
func (s *socket) putSender(a address, p unsafe.Pointer, size *uint32) {
	if !a.isSet() && size != nil {
		*size = 0
		return
	}
	s.put(a, p, size)
}

// put writes an address for the program, in the form of the socket's family.
func (s *socket) put(a address, p unsafe.Pointer, size *uint32) {
	if p == nil || size == nil {
		return
	}
	var text []byte
	switch s.domain {
	case syscall.AF_INET:
		raw := syscall.RawSockaddrInet4{Family: syscall.AF_INET, Port: swap(a.Port())}
		if a.IsValid() {
			raw.Addr = a.Addr().Unmap().As4()
		}
		text = bytesOf(&raw)
	case syscall.AF_INET6:
		raw := syscall.RawSockaddrInet6{Family: syscall.AF_INET6, Port: swap(a.Port())}
		if a.IsValid() {
			raw.Addr = a.Addr().As16()
		}
		text = bytesOf(&raw)
	default:
		text = append([]byte{syscall.AF_UNIX, 0}, a.path...)
		if a.path != "" && a.path[0] != 0 {
			text = append(text, 0)
		}
	}
	copy(unsafe.Slice((*byte)(p), *size), text)
	*size = uint32(len(text))
}

// swap turns a port from the order of the network into that of the machine, and back.
func swap(port uint16) uint16 {
	b := (*[2]byte)(unsafe.Pointer(&port))
	return uint16(b[0])<<8 | uint16(b[1])
}
