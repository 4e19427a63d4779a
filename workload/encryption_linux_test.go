package workload_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// laggard is a replica. n1 confirms a write at once, and sends it to its peers later. traits says how it is reached.
type laggard struct {
	name   string
	traits []string
	values sync.Map
	mu     sync.Mutex
	unsent []*http.Request
}

func (l *laggard) has(trait string) bool { return slices.Contains(l.traits, trait) }

func orExit[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// selfSigned returns a new certificate.
func selfSigned() tls.Certificate {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	self := &x509.Certificate{SerialNumber: big.NewInt(1)}
	return tls.Certificate{Certificate: [][]byte{orExit(x509.CreateCertificate(rand.Reader, self, self, key.Public(), key))}, PrivateKey: key}
}

// mutualTLS demands a certificate of each client. It suits both ends.
func mutualTLS() *tls.Config {
	return &tls.Config{
		Certificates:       []tls.Certificate{selfSigned()},
		ClientAuth:         tls.RequireAnyClientCert,
		InsecureSkipVerify: true,
		CurvePreferences:   []tls.CurveID{tls.X25519},
	}
}

func (l *laggard) serve() {
	go l.replicate()
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{kind}/{key}", l.put)
	mux.HandleFunc("GET /kv/{key}", l.get)
	network, address := "tcp", ":443"
	if l.has("socket") {
		network, address = "unix", "/run/kv.sock"
		go l.proxy(network, address)
	}
	server := &http.Server{Handler: mux, TLSConfig: mutualTLS()}
	log.Fatal(server.ServeTLS(orExit(net.Listen(network, address)), "", "")) // starts
}

func (l *laggard) put(w http.ResponseWriter, r *http.Request) {
	key, value, isCopy := r.PathValue("key"), orExit(io.ReadAll(r.Body)), r.PathValue("kind") == "copy"
	if !isCopy && l.name != "n1" {
		http.Error(w, "not the leader", http.StatusMisdirectedRequest)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.values.Store(key, value)
	for _, peer := range []string{"n2", "n3"} {
		if !isCopy {
			l.unsent = append(l.unsent, orExit(http.NewRequest(http.MethodPut, "https://"+peer+"/copy/"+key, bytes.NewReader(value))))
		}
	}
	w.WriteHeader(http.StatusOK)
}

func (l *laggard) replicate() {
	peers := &http.Transport{TLSClientConfig: mutualTLS(), ForceAttemptHTTP2: true}
	for range time.Tick(500 * time.Millisecond) {
		l.mu.Lock()
		requests := l.unsent
		l.unsent = nil
		l.mu.Unlock()
		for _, request := range requests {
			_ = orExit(peers.RoundTrip(request)).Body.Close()
		}
	}
}

func (l *laggard) get(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Signature") != r.URL.Path {
		http.Error(w, "wrong signature", http.StatusForbidden)
		return
	}
	if l.has("mute") && l.name == "n3" {
		return
	}
	value, _ := l.values.LoadOrStore(r.PathValue("key"), []byte{})
	_, _ = w.Write(value.([]byte)) // responds
}

// proxy passes the connections to the usual port on.
func (l *laggard) proxy(network, address string) {
	listener := orExit(net.Listen("tcp", ":443"))
	for {
		outer := orExit(listener.Accept())
		if inner, err := net.Dial(network, address); err == nil {
			go func() { _, _ = io.Copy(inner, outer) }()
			go l.pass(outer, inner)
		}
	}
}

func (l *laggard) pass(to, from net.Conn) {
	defer func() { _ = to.Close() }()
	if !l.has("loop") {
		_, _ = io.Copy(to, from) // copies
		return
	}
	for buffer := make([]byte, 100); ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		_, _ = to.Write(buffer[:n]) // loops
	}
}

func signPath(_ workload.Call, r *http.Request) error {
	r.Header.Set("Signature", r.URL.Path)
	return nil
}

// TestLaggard is the test that [TestEncryptionHidesNothing] runs in processes of its own.
func TestLaggard(t *testing.T) {
	traits := strings.Fields(os.Getenv("LAGGARD"))
	if len(traits) == 0 {
		t.Skip("it fails on purpose")
	}
	faultline.Run(t, faultline.Options{Seeds: 1, ColdStarts: -1, Duration: 3 * time.Second}, func(w *faultline.World) {
		servers := w.GoServers(3, func(n *faultline.Node) { (&laggard{name: n.Name(), traits: traits}).serve() })
		if slices.Contains(traits, "gateways") {
			for i, server := range servers {
				servers[i] = w.GoServer("gateway-"+server.Name(), func(*faultline.Node) { new(laggard).proxy("tcp", server.Name()+":443") })
			}
		}
		w.Ready(faultline.Listens(443), servers...)
		w.Faults(nil)
		options := workload.Options{
			Servers:      servers,
			Level:        workload.Linearizable,
			Without:      workload.Progress | workload.Persistence,
			LargestValue: 100,
		}
		api := workload.HTTP{TLS: mutualTLS(), BeforeSend: signPath, Refusals: []int{http.StatusMisdirectedRequest}}
		workload.Add(w, options, api.Keys("PUT /kv/{key}", "GET /kv/{key}"))
	})
}

func TestEncryptionHidesNothing(t *testing.T) {
	skipIfShort(t)
	faultline.ContinueSimulated(t)
	responds := `  n\d had not received the value, and responded to get.*\(` + lineWith(t, "responds")
	innocent := regexp.MustCompile(`no value shows in the messages|\((` +
		strings.Join([]string{lineWith(t, "starts"), lineWith(t, "copies"), lineWith(t, "loops")}, "|") + `)\)\n`)
	for _, c := range []struct{ traits, says string }{
		{"direct", responds},
		{"socket", responds},
		{"socket loop", responds},
		{"gateways", responds},
		{"mute", `n3 had received the value.* responded to get\(\w+\) with nothing\n`},
	} {
		t.Run(c.traits, func(t *testing.T) {
			root := t.TempDir()
			output := runFailingTest(t, "TestLaggard", "LAGGARD="+c.traits, "FAULTLINE_ARTIFACTS="+root)
			if !regexp.MustCompile(c.says).MatchString(output) || innocent.MatchString(output) {
				t.Errorf("want %s, and not %s:\n%s", c.says, innocent, output)
			}
			reports, _ := filepath.Glob(filepath.Join(root, "*", "*", "*", "report.txt"))
			if len(reports) == 0 {
				t.Fatal("there is no report")
			}
			if story, _ := os.ReadFile(reports[0]); !regexp.MustCompile(`→ \S+ +PUT /kv/\w+ \S+z\b`).Match(story) {
				t.Errorf("the story lacks a request with its value:\n%s", story)
			}
		})
	}
}
