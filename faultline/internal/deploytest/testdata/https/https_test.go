// Package https has a service with TLS and HTTP/2, whose traces .ci/run compares between processors.
package https

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

func TestHTTPS(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 3, Duration: 10 * time.Second}, func(w *faultline.World) {
		w.GoServer("server", func(*faultline.Node) { w.Fail("the server runs", "%v", serve()) })
		w.GoClient("client", func(c *faultline.Client) {
			transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, ForceAttemptHTTP2: true}
			client := http.Client{Transport: transport, Timeout: time.Second}
			for range c.Operations() {
				op := c.Invoke("get", nil)
				if resp, err := client.Get("https://server/"); err != nil {
					op.Unknown(err.Error())
				} else {
					_, _ = io.Copy(io.Discard, resp.Body)
					_ = resp.Body.Close()
					op.OK(resp.Proto + " " + tls.CipherSuiteName(resp.TLS.CipherSuite))
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
		w.Faults(fault.Default())
	})
}

func serve() error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{DNSNames: []string{"server"}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return err
	}
	config := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}}
	return (&http.Server{Addr: ":443", Handler: http.NotFoundHandler(), TLSConfig: config}).ListenAndServeTLS("", "")
}
