//go:build linux && (amd64 || arm64)

package gonet

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// option names an option of a socket.
type option struct{ level, name int }

// The options that the simulation acts on.
var (
	reuseAddress   = option{syscall.SOL_SOCKET, syscall.SO_REUSEADDR}
	reusePort      = option{syscall.SOL_SOCKET, 15}
	sendBuffer     = option{syscall.SOL_SOCKET, syscall.SO_SNDBUF}
	receiveBuffer  = option{syscall.SOL_SOCKET, syscall.SO_RCVBUF}
	forceSend      = option{syscall.SOL_SOCKET, syscall.SO_SNDBUFFORCE}
	forceReceive   = option{syscall.SOL_SOCKET, syscall.SO_RCVBUFFORCE}
	sendTimeout    = option{syscall.SOL_SOCKET, syscall.SO_SNDTIMEO}
	receiveTimeout = option{syscall.SOL_SOCKET, syscall.SO_RCVTIMEO}
	linger         = option{syscall.SOL_SOCKET, syscall.SO_LINGER} // in seconds, plus 1; 0 is off
	keepAlive      = option{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE}
	keepIdle       = option{syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE}
	keepInterval   = option{syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL}
	keepCount      = option{syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT}
	userTimeout    = option{syscall.IPPROTO_TCP, 18}
	only6          = option{syscall.IPPROTO_IPV6, syscall.IPV6_V6ONLY}
	packetInfo4    = option{syscall.IPPROTO_IP, syscall.IP_PKTINFO}
	packetInfo6    = option{syscall.IPPROTO_IPV6, syscall.IPV6_RECVPKTINFO}
)

// optionInfo describes an option that can be set.
type optionInfo struct {
	name    string
	initial int
	hint    bool // it tunes something that the simulated network does not have
}

// optionTable has all options that can be set. Others are refused.
var optionTable = map[option]optionInfo{
	reuseAddress: {name: "SO_REUSEADDR"}, reusePort: {name: "SO_REUSEPORT"},
	sendBuffer: {name: "SO_SNDBUF"}, receiveBuffer: {name: "SO_RCVBUF"},
	forceSend: {name: "SO_SNDBUFFORCE"}, forceReceive: {name: "SO_RCVBUFFORCE"},
	sendTimeout: {name: "SO_SNDTIMEO"}, receiveTimeout: {name: "SO_RCVTIMEO"},
	linger: {name: "SO_LINGER"}, keepAlive: {name: "SO_KEEPALIVE"}, userTimeout: {name: "TCP_USER_TIMEOUT"},
	keepIdle: {name: "TCP_KEEPIDLE", initial: 7200}, keepInterval: {name: "TCP_KEEPINTVL", initial: 75}, keepCount: {name: "TCP_KEEPCNT", initial: 9},
	only6: {name: "IPV6_V6ONLY"}, packetInfo4: {name: "IP_PKTINFO"}, packetInfo6: {name: "IPV6_RECVPKTINFO"},

	{syscall.SOL_SOCKET, syscall.SO_BROADCAST}:        {"SO_BROADCAST", 0, true},
	{syscall.SOL_SOCKET, syscall.SO_PRIORITY}:         {"SO_PRIORITY", 0, true},
	{syscall.SOL_SOCKET, syscall.SO_MARK}:             {"SO_MARK", 0, true},
	{syscall.IPPROTO_TCP, syscall.TCP_NODELAY}:        {"TCP_NODELAY", 0, true},
	{syscall.IPPROTO_TCP, syscall.TCP_CORK}:           {"TCP_CORK", 0, true},
	{syscall.IPPROTO_TCP, syscall.TCP_QUICKACK}:       {"TCP_QUICKACK", 1, true},
	{syscall.IPPROTO_TCP, syscall.TCP_MAXSEG}:         {"TCP_MAXSEG", 1400, true},
	{syscall.IPPROTO_TCP, syscall.TCP_DEFER_ACCEPT}:   {"TCP_DEFER_ACCEPT", 0, true},
	{syscall.IPPROTO_TCP, syscall.TCP_CONGESTION}:     {"TCP_CONGESTION", 0, true},
	{syscall.IPPROTO_TCP, 23}:                         {"TCP_FASTOPEN", 0, true},
	{syscall.IPPROTO_TCP, 25}:                         {"TCP_NOTSENT_LOWAT", 0, true},
	{syscall.IPPROTO_TCP, 30}:                         {"TCP_FASTOPEN_CONNECT", 0, true},
	{syscall.IPPROTO_IP, syscall.IP_TOS}:              {"IP_TOS", 0, true},
	{syscall.IPPROTO_IP, syscall.IP_RECVTOS}:          {"IP_RECVTOS", 0, true},
	{syscall.IPPROTO_IP, syscall.IP_TTL}:              {"IP_TTL", 64, true},
	{syscall.IPPROTO_IP, syscall.IP_MTU_DISCOVER}:     {"IP_MTU_DISCOVER", 1, true},
	{syscall.IPPROTO_IP, 24}:                          {"IP_BIND_ADDRESS_NO_PORT", 0, true},
	{syscall.IPPROTO_IPV6, syscall.IPV6_TCLASS}:       {"IPV6_TCLASS", 0, true},
	{syscall.IPPROTO_IPV6, syscall.IPV6_RECVTCLASS}:   {"IPV6_RECVTCLASS", 0, true},
	{syscall.IPPROTO_IPV6, syscall.IPV6_UNICAST_HOPS}: {"IPV6_UNICAST_HOPS", 64, true},
	{syscall.IPPROTO_IPV6, syscall.IPV6_MTU_DISCOVER}: {"IPV6_MTU_DISCOVER", 1, true},
}

// optionLimits lists the options for the reference page.
func optionLimits() string {
	names := map[bool][]string{}
	for _, info := range optionTable {
		names[info.hint] = append(names[info.hint], info.name)
	}
	list := func(hints bool) string { return strings.Join(slices.Sorted(slices.Values(names[hints])), ", ") }
	return "Honored: " + list(false) + ". Stored without effect: " + list(true) + "."
}

// Limits of buffers, as on Linux. What a program asks for is doubled.
const (
	maxBuffer        = 212992 // net.core.rmem_max and wmem_max; the default of a Unix socket
	minSendBuffer    = 4608
	minReceiveBuffer = 2304
)

// option returns the value of an option.
func (s *socket) option(o option) int {
	if v, set := s.options[o]; set {
		return v
	}
	return optionTable[o].initial
}

// buffer returns the size of the send buffer or the receive buffer.
func (s *socket) buffer(o option) int {
	if s.domain == syscall.AF_UNIX {
		return cmp.Or(s.options[o], maxBuffer)
	}
	return cmp.Or(s.options[o], s.process.host.Buffer())
}

// check returns why a socket does not have an option, if it does not.
func (s *socket) check(o option) syscall.Errno {
	switch _, known := optionTable[o]; {
	case o.level != syscall.SOL_SOCKET && s.domain == syscall.AF_UNIX:
		return syscall.EOPNOTSUPP
	case o.level == syscall.IPPROTO_TCP && s.number != syscall.IPPROTO_TCP, o.level == syscall.IPPROTO_IPV6 && s.domain != syscall.AF_INET6,
		o.level == syscall.IPPROTO_UDP: // programs ask whether the kernel can split datagrams
		return syscall.ENOPROTOOPT
	case o == option{syscall.IPPROTO_IP, syscall.IP_ADD_MEMBERSHIP}, o == option{syscall.IPPROTO_IPV6, syscall.IPV6_JOIN_GROUP},
		o.level == syscall.IPPROTO_IP && o.name >= syscall.IP_MULTICAST_IF && o.name <= syscall.IP_MULTICAST_LOOP:
		return s.process.refuse(syscall.ENODEV, "multicast; send to each node")
	case !known:
		return s.process.refuse(syscall.ENOPROTOOPT, "the socket option %d of level %d; leave it out in the test", o.name, o.level)
	}
	return 0
}

func (c call) setOption() (int, syscall.Errno) {
	s, o, b := c.socket, option{c.Int(1), c.Int(2)}, c.Bytes(3)
	if errno := s.check(o); errno != 0 {
		return 0, errno
	}
	if o == sendTimeout || o == receiveTimeout {
		return 0, s.setTimeout(o, b)
	}
	var words [8]byte
	if copy(words[:], b); len(b) < 4 && !optionTable[o].hint || len(b) < 8 && o == linger {
		return 0, syscall.EINVAL
	}
	v := int(int32(binary.NativeEndian.Uint32(words[:])))
	switch o {
	case sendBuffer:
		v = max(2*min(v, maxBuffer), minSendBuffer)
	case receiveBuffer:
		v = max(2*min(v, maxBuffer), minReceiveBuffer)
	case forceSend:
		o, v = sendBuffer, max(2*v, minSendBuffer)
	case forceReceive:
		o, v = receiveBuffer, max(2*v, minReceiveBuffer)
	case linger:
		if v != 0 {
			v = int(binary.NativeEndian.Uint32(words[4:])) + 1
		}
	case keepIdle, keepInterval, keepCount, userTimeout:
		if v < 0 || v == 0 && o != userTimeout {
			return 0, syscall.EINVAL
		}
	}
	if s.options == nil {
		s.options = map[option]int{}
	}
	s.options[o] = v
	if t, ok := s.protocol.(*tcp); ok && !optionTable[o].hint {
		t.configure()
	}
	return 0, 0
}

// timeout returns where the value of SO_SNDTIMEO or SO_RCVTIMEO is.
func (s *socket) timeout(o option) *time.Duration {
	if o == sendTimeout {
		return &s.WriteTimeout
	}
	return &s.ReadTimeout
}

func (s *socket) setTimeout(o option, b []byte) syscall.Errno {
	var t syscall.Timeval
	if copy(bytesOf(&t), b) < len(bytesOf(&t)) {
		return syscall.EINVAL
	}
	*s.timeout(o) = time.Duration(max(t.Nano(), 0))
	return 0
}

func (c call) getOption() (int, syscall.Errno) {
	size := linux.Arg[uint32](c.Call, 4)
	if size == nil {
		return 0, syscall.EFAULT
	}
	value, errno := c.socket.valueOf(option{c.Int(1), c.Int(2)})
	if errno == 0 {
		*size = uint32(copy(sliceAt(linux.Arg[byte](c.Call, 3), uint64(*size)), value))
	}
	return 0, errno
}

// valueOf returns what getsockopt says of an option.
func (s *socket) valueOf(o option) ([]byte, syscall.Errno) {
	v := 0
	switch t, isTCP := s.protocol.(*tcp); {
	case o == option{syscall.SOL_SOCKET, syscall.SO_ERROR}:
		v = int(s.failure())
	case o == option{syscall.SOL_SOCKET, syscall.SO_TYPE}:
		v = s.kind
	case o == option{syscall.SOL_SOCKET, syscall.SO_DOMAIN}:
		v = s.domain
	case o == option{syscall.SOL_SOCKET, syscall.SO_PROTOCOL}:
		v = s.number
	case o == option{syscall.SOL_SOCKET, syscall.SO_ACCEPTCONN}:
		if s.listening() {
			v = 1
		}
	case o == option{syscall.SOL_SOCKET, syscall.SO_PEERCRED} && s.domain == syscall.AF_UNIX:
		uid, gid := s.process.kernel.User()
		return bytesOf(&syscall.Ucred{Pid: int32(s.process.kernel.ID), Uid: uint32(uid), Gid: uint32(gid)}), 0
	case o == option{syscall.IPPROTO_TCP, syscall.TCP_INFO} && isTCP:
		return bytesOf(new(t.info())), 0
	case o == option{syscall.IPPROTO_TCP, syscall.TCP_CONGESTION} && isTCP:
		return []byte("cubic\x00"), 0
	case o == linger:
		return bytesOf(&syscall.Linger{Onoff: int32(min(s.options[o], 1)), Linger: int32(max(s.options[o]-1, 0))}), 0
	case o == sendTimeout || o == receiveTimeout:
		return bytesOf(new(syscall.NsecToTimeval(int64(*s.timeout(o))))), 0
	case o == sendBuffer || o == receiveBuffer:
		v = s.buffer(o)
	default:
		if errno := s.check(o); errno != 0 {
			return nil, errno
		}
		v = s.option(o)
	}
	return binary.NativeEndian.AppendUint32(nil, uint32(v)), 0
}

func (s *socket) streamOptions() stream.Options {
	return stream.Options{SendBuffer: s.options[sendBuffer], ReceiveBuffer: s.options[receiveBuffer], UserTimeout: time.Duration(s.options[userTimeout]) * time.Millisecond}
}

func (s *socket) keepAlive() stream.KeepAlive {
	if s.options[keepAlive] == 0 {
		return stream.KeepAlive{}
	}
	seconds := func(o option) time.Duration { return time.Duration(s.option(o)) * time.Second }
	return stream.KeepAlive{Idle: seconds(keepIdle), Interval: seconds(keepInterval), Count: s.option(keepCount)}
}

// resets reports whether closing the socket drops what was not sent: it lingers for 0 seconds.
func (s *socket) resets() bool { return s.options[linger] == 1 }

// unspecified returns the address that stands for all of the machine.
func (s *socket) unspecified() netip.Addr {
	if s.domain == syscall.AF_INET6 {
		return netip.IPv6Unspecified()
	}
	return netip.IPv4Unspecified()
}
