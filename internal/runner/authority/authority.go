// Package authority signs the certificates of simulated servers. Its key is public, so trust it only in a simulation.
package authority

import (
	"cmp"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"time"
)

// PEM returns the certificate of the authority.
func PEM() string {
	der, err := sign(authority())
	if err != nil {
		panic(err) // the certificate is a constant
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

// key returns the key of the authority and of all servers. Its signatures need no random numbers.
func key() ed25519.PrivateKey { return ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)) }

// newCertificate returns a certificate that is valid whatever a node's clock says.
func newCertificate(serial int64, name string) *x509.Certificate {
	return &x509.Certificate{
		SerialNumber: big.NewInt(serial),
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    time.Unix(0, 0),
		NotAfter:     time.Date(9999, time.December, 31, 0, 0, 0, 0, time.UTC),
	}
}

func authority() *x509.Certificate {
	c := newCertificate(1, "faultline mail authority") // traces depend on this name
	c.IsCA, c.BasicConstraintsValid, c.KeyUsage = true, true, x509.KeyUsageCertSign
	return c
}

func sign(c *x509.Certificate) (der []byte, err error) {
	k := key()
	return x509.CreateCertificate(nil, c, authority(), k.Public(), k)
}

// ServerConfig returns the settings of a node. Its certificate has the name that the client asks for, which may be an
// alias. A client that dials a forwarded port by its address asks for no name.
func ServerConfig(node string) *tls.Config {
	return &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		c := newCertificate(2, node)
		c.DNSNames = []string{cmp.Or(hello.ServerName, node)}
		c.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)}
		der, err := sign(c)
		return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key()}, err
	}}
}
