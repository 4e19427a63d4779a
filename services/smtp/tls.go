package smtp

import "github.com/hmdsefi/faultline/internal/runner/authority"

// TLS says whether and how a server encrypts its connections.
type TLS int

// The ways in which mail servers use TLS.
const (
	NoTLS       TLS = iota // as a mail catcher does by default
	StartTLS               // the server offers the command STARTTLS, as on port 587
	ImplicitTLS            // each connection begins with a handshake, as on port 465
)

// Authority returns the certificate, in PEM, that vouches for every server of this package under every host name.
// Its key is public, so trust it only in a simulation. A command trusts it if it has this file:
//
//	File("/etc/ssl/certs/mail.pem", smtp.Authority())
func Authority() string { return authority.PEM() }
