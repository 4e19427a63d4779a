//go:build linux && (amd64 || arm64)

package gonet_test

import (
	"crypto/tls"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"
)

// TLS chooses the same cipher on a processor without AES instructions, so its messages are the same.
func TestCipherIsTheSameOnAllProcessors(t *testing.T) {
	simulated(t)
	certificate := certificateOf(t, "n1")
	w := newWorld(t, 1)
	w.node("n1", func() {
		s := http.Server{Addr: ":443", TLSConfig: &tls.Config{Certificates: []tls.Certificate{certificate}}}
		w.say("%v", s.ListenAndServeTLS("", ""))
	})
	w.node("c1", func() {
		time.Sleep(time.Second)
		conn, err := tls.Dial("tcp", "n1:443", &tls.Config{InsecureSkipVerify: true})
		check(t, err)
		w.say("%s", tls.CipherSuiteName(conn.ConnectionState().CipherSuite))
	})
	w.run(2 * time.Second)
	if want := []string{"TLS_AES_128_GCM_SHA256"}; !slices.Equal(w.lines, want) {
		t.Errorf("got %q, want %q", w.lines, want)
	}
	const withoutAES = "cpu.aes=off"
	if os.Getenv("GODEBUG") == withoutAES {
		return
	}
	self, err := os.Executable()
	check(t, err)
	again := exec.Command(self, "-test.run=^"+t.Name()+"$")
	again.Env = append(again.Environ(), "GODEBUG="+withoutAES)
	if out, err := again.CombinedOutput(); err != nil {
		t.Errorf("with GODEBUG=%s: %v\n%s", withoutAES, err, out)
	}
}
