package startup

import (
	"bytes"
	"maps"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// traffic is what the network shows of the nodes during a start. A node is unchanged if it has done no more than
// accept connections, and answer the HTTP methods GET and HEAD.
type traffic struct {
	mayHaveChanged map[string]bool
	reads          map[string]map[string]bool // the first lines of those requests, by their server
}

// segment is a part of a TCP connection. At most one of the results has bytes.
type segment interface {
	Request() []byte
	Response() []byte
}

func watchTraffic(network *simnet.Network) *traffic {
	t := &traffic{mayHaveChanged: map[string]bool{}, reads: map[string]map[string]bool{}}
	network.Watch(func(_ *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
		if op == simnet.Sending && when == simnet.After && m.From != m.To {
			t.add(m)
		}
	})
	return t
}

func (t *traffic) add(m simnet.Message) {
	switch s, isTCP := m.Content.(segment); {
	case isTCP && len(s.Request())+len(s.Response()) == 0:
	case isTCP && len(s.Response()) > 0 && len(t.reads[m.From]) > 0:
		t.mayHaveChanged[m.To] = true
	case isTCP && isRead(s.Request()):
		if t.reads[m.To] == nil {
			t.reads[m.To] = map[string]bool{}
		}
		t.reads[m.To][string(firstLine(s.Request()))] = true
	default:
		t.mayHaveChanged[m.From], t.mayHaveChanged[m.To] = true, true
	}
}

// isLike reports whether a node has fared the same in two starts.
func (t *traffic) isLike(other *traffic, node string) bool {
	return t.mayHaveChanged[node] == other.mayHaveChanged[node] && maps.Equal(t.reads[node], other.reads[node])
}

func isRead(request []byte) bool {
	isSafe := bytes.HasPrefix(request, []byte("GET ")) || bytes.HasPrefix(request, []byte("HEAD "))
	return isSafe && bytes.Contains(firstLine(request), []byte(" HTTP/1."))
}

func firstLine(request []byte) []byte {
	line, _, _ := bytes.Cut(request, []byte("\r\n"))
	return line
}
