package startup

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// traffic is what the network shows of the nodes during a start. A node is unchanged if it has done no more than
// accept connections, and answer the HTTP methods GET and HEAD.
type traffic struct {
	mayHaveChanged map[string]bool
	reads          map[string]map[string]bool // the first lines of those requests, by their server

	probing   map[string]string // the latest request of a probe to each node, unless it is such a read
	responses map[string]bool   // to those requests, if they have succeeded; true if a response has had a body
}

// segment is a part of a TCP connection. At most one of the results has bytes.
type segment interface {
	Request() []byte
	Response() []byte
}

func watchTraffic(network *simnet.Network) *traffic {
	t := &traffic{mayHaveChanged: map[string]bool{}, reads: map[string]map[string]bool{}}
	t.probing, t.responses = map[string]string{}, map[string]bool{}
	network.Watch(func(_ *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
		if op == simnet.Sending && when == simnet.After && m.From != m.To {
			t.add(m)
			t.addProbe(m)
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

// addProbe notes the HTTP requests with which a probe changes a node. A probe keeps what it learns in the test's variables, which
// cannot be saved.
func (t *traffic) addProbe(m simnet.Message) {
	switch s, isTCP := m.Content.(segment); {
	case !isTCP:
	case m.From == probeNode && isRead(s.Request()):
		delete(t.probing, m.To)
	case m.From == probeNode && bytes.Contains(firstLine(s.Request()), []byte(" HTTP/1.")):
		request, _, _ := strings.Cut(string(firstLine(s.Request())), " HTTP/1.")
		t.probing[m.To] = request
	case m.To == probeNode && t.probing[m.From] != "" && success.Match(s.Response()):
		t.responses[t.probing[m.From]] = !emptySuccess.Match(s.Response())
	}
}

// The beginnings of HTTP responses.
var (
	success      = regexp.MustCompile(`^HTTP/1\.\d 2`)
	emptySuccess = regexp.MustCompile(`(?i)^HTTP/1\.\d 204|\r\ncontent-length: 0\r\n`)
)

// lostResponse returns a request that has told a probe something in the first start, and has not succeeded in this one. It returns ""
// if there is none.
func (t *traffic) lostResponse(first *traffic) string {
	for _, request := range slices.Sorted(maps.Keys(first.responses)) {
		if _, succeeds := t.responses[request]; first.responses[request] && !succeeds {
			return request
		}
	}
	return ""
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
