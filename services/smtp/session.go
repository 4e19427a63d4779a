package smtp

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"reflect"
	"strings"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/hmdsefi/faultline/internal/runner/authority"
	"github.com/hmdsefi/faultline/simgo"
)

// serve is the program of the node. It returns only if it cannot listen.
func (s *Server) serve(port uint16, security TLS) error {
	server := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		return &session{server: s, conn: c, client: hostOf(c.Conn().RemoteAddr())}, nil
	}))
	server.Addr = fmt.Sprint(":", port)
	server.Domain = s.Node.Name()
	server.AllowInsecureAuth = true
	server.EnableSMTPUTF8 = true
	server.MaxLineLength = 0 // mail catchers have no limit
	if security != NoTLS {
		server.TLSConfig = authority.ServerConfig(s.Node.Name())
	}
	if security == ImplicitTLS {
		return server.ListenAndServeTLS()
	}
	return server.ListenAndServe()
}

// hostOf returns the name of the node at an address, or else the address.
func hostOf(address net.Addr) string {
	host, _, _ := net.SplitHostPort(address.String())
	if names, _ := net.LookupAddr(host); len(names) > 0 {
		return strings.TrimSuffix(names[0], ".")
	}
	return host
}

// session is the connection of one sender.
type session struct {
	server *Server
	conn   *smtp.Conn
	client string
	began  bool // a message has begun; its sender may be empty
	from   string
	to     []string
}

// Mail begins a message. It refuses to do so in the middle of another message (RFC 5321, section 4.1.4).
func (s *session) Mail(from string, _ *smtp.MailOptions) error {
	if s.began {
		return &smtp.SMTPError{Code: 503, EnhancedCode: smtp.EnhancedCode{5, 5, 1}, Message: "Nested MAIL command"}
	}
	s.began, s.from = true, from
	return nil
}

// Rcpt adds a recipient.
func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = append(s.to, to)
	return nil
}

// Data accepts the message, if all of it arrives.
func (s *session) Data(r io.Reader) error {
	text, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	if int64(len(text)) < s.announcedSize() {
		return io.ErrUnexpectedEOF
	}
	m := parse(text)
	m.From, m.To = s.from, s.to
	inSimulator(func() { s.server.accept(m, s.client) })
	s.server.Node.Point(AfterAccept)
	return nil
}

// announcedSize returns the sum of the sizes in the message's BDAT commands, or 0 after DATA. go-smtp takes the
// end of the connection for the end of the last chunk, and keeps the sum in a private field. A wrapper around the
// connection cannot tell instead, because it does not see the end of a TLS stream.
func (s *session) announcedSize() int64 {
	if size := reflect.ValueOf(s.conn).Elem().FieldByName("bytesReceived"); size.CanInt() {
		return size.Int()
	}
	return 0
}

// Reset forgets the envelope.
func (s *session) Reset() { s.began, s.from, s.to = false, "", nil }

// Logout ends the session.
func (s *session) Logout() error { return nil }

// AuthMechanisms lists the mechanisms that Go's mail libraries use with passwords.
func (s *session) AuthMechanisms() []string { return []string{"PLAIN", "LOGIN", "CRAM-MD5"} }

// Auth begins an authentication, which always succeeds.
func (s *session) Auth(mechanism string) (sasl.Server, error) {
	switch mechanism {
	case "PLAIN":
		return &anyPassword{challenges: []string{""}}, nil
	case "LOGIN":
		return &anyPassword{challenges: []string{"Username:", "Password:"}}, nil
	case "CRAM-MD5":
		return &anyPassword{challenges: []string{"<1@" + s.server.Node.Name() + ">"}}, nil
	}
	return nil, smtp.ErrAuthUnknownMechanism
}

// anyPassword sends its challenges, and accepts every response.
type anyPassword struct {
	challenges []string // that have no response yet
	began      bool
}

// Next returns the next challenge. A client may send its first response before it is asked.
func (a *anyPassword) Next(response []byte) (challenge []byte, done bool, err error) {
	if a.began || response != nil {
		a.challenges = a.challenges[1:]
	}
	a.began = true
	if len(a.challenges) == 0 {
		return nil, true, nil
	}
	return []byte(a.challenges[0]), false, nil
}

// parse reads the header and the body of a message. What cannot be decoded stays as it is.
func parse(text []byte) Message {
	parsed, err := mail.ReadMessage(bytes.NewReader(text))
	if err != nil || !hasValidNames(parsed.Header) {
		return Message{Body: string(text)}
	}
	subject, _ := new(mime.WordDecoder).DecodeHeader(parsed.Header.Get("Subject"))
	body, _ := io.ReadAll(parsed.Body) // it is in memory
	var decoder io.Reader = bytes.NewReader(body)
	switch strings.ToLower(parsed.Header.Get("Content-Transfer-Encoding")) {
	case "quoted-printable":
		decoder = quotedprintable.NewReader(decoder)
	case "base64":
		decoder = base64.NewDecoder(base64.StdEncoding, decoder)
	}
	if decoded, err := io.ReadAll(decoder); err == nil {
		body = decoded
	}
	return Message{Subject: cmp.Or(subject, parsed.Header.Get("Subject")), Header: parsed.Header, Body: string(body)}
}

// hasValidNames reports whether the names of all fields are printable ASCII without spaces (RFC 5322, section 2.2).
// Package mail takes any line with a colon for a field.
func hasValidNames(header mail.Header) bool {
	for name := range header {
		name = strings.TrimRight(name, " \t") // the obsolete syntax allows blanks before the colon
		if strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' }) {
			return false
		}
	}
	return true
}

// accept keeps a message, and adds its record to the trace. artifact/trace.md lists the record.
func (s *Server) accept(m Message, client string) {
	sim := s.Node.Sim()
	m.At = sim.Now().Sub(0)
	s.messages = append(s.messages, m)
	sim.Emit(sim.Sym("smtp/message")).On(s.Node.Node).
		Str(sim.Sym("client"), client).
		Str(sim.Sym("from"), m.From).
		Str(sim.Sym("to"), strings.Join(m.To, ", ")).
		Str(sim.Sym("subject"), m.Subject).
		Done()
}

// inSimulator calls f as a part of the simulator, which runs one thing at a time. So f needs no lock.
func inSimulator(f func()) {
	if p := simgo.Current(); p != nil {
		p.Call(f)
		return
	}
	f()
}
