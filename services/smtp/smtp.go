// Package smtp adds a mail server to a simulation. It keeps the messages that it accepts, for checks:
//
//	mail := smtp.Add(w, "mail", smtp.Options{})
//	w.Command("api", "../cmd/api").Env("SMTP_ADDRESS=mail:25")
//	w.Final("one welcome", func() error { ... mail.To("ann@example.com") ... })
//
// The node runs emersion/go-smtp. The README says how it differs from a real server.
package smtp

import (
	"cmp"
	"fmt"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// Options configures a server. The zero value listens on port 25.
type Options struct {
	// Port is the port that clients use. 0 means 25.
	Port uint16
	// TLS says whether the server encrypts. Senders that verify its certificate need [Authority].
	TLS TLS
	// Reliable turns off the node's random faults: those of [fault.Dependency], and lost answers. They
	// occur only in tests that have random faults.
	Reliable bool
}

// AfterAccept is a point of the server's node, for the triggers of scripted faults. It is reached when the
// server has accepted a message and the sender does not know yet. A sender that loses its connection there
// and tries again delivers the message twice. SMTP cannot prevent that.
const AfterAccept = "after-accept"

// Message is a mail that the server has accepted.
type Message struct {
	// From is the sender of the envelope.
	From string
	// To lists the recipients of the envelope, including those of blind copies.
	To []string
	// Subject is the decoded subject.
	Subject string
	// Header is the header. It is nil if the message has no valid header; then Body has all of the message.
	Header mail.Header
	// Body is the text after the header. It is decoded if it is quoted-printable or base64 as a whole. The parts
	// of a multipart message stay as they were sent.
	Body string
	// At is the virtual time at which the server accepted the message. For a message of the start-up phase
	// it may be a time of an earlier start, see [faultline.World.Ready].
	At time.Duration
}

// Server is a mail server in one run.
type Server struct {
	// Node is the machine of the server. It is not in the group "servers". No fault loses an accepted message.
	Node *faultline.Node

	messages []Message
}

// Add adds a node with a mail server. It accepts all credentials, senders and recipients.
func Add(w *faultline.World, name string, opt Options) *Server {
	s := &Server{}
	s.Node = w.AddService(name, func() (faultline.Service, error) {
		if opt.TLS < NoTLS || opt.TLS > ImplicitTLS {
			return faultline.Service{}, fmt.Errorf("smtp.Options.TLS is %d; use NoTLS, StartTLS or ImplicitTLS", opt.TLS)
		}
		service := faultline.Service{
			Main:    func(*faultline.Node) { panic(fmt.Errorf("smtp: %s: %w", name, s.serve(cmp.Or(opt.Port, 25), opt.TLS))) },
			Ignores: func(k fault.KindInfo) bool { return k.Area == fault.AreaDisk },
			Save:    func() (any, error) { return slices.Clone(s.messages), nil },
		}
		saved, _ := w.Saved(name).([]Message)
		s.messages = slices.Clone(saved)
		if !opt.Reliable {
			service.Faults = defaultFaults(name)
		}
		return service, nil
	})
	return s
}

// defaultFaults returns the random faults of the node with that name.
func defaultFaults(name string) fault.Rules {
	return append(fault.Dependency(name), fault.Rule{
		Name:   name + "-" + AfterAccept,
		Kind:   fault.StreamReset,
		Weight: 35,
		Every:  2 * time.Second,
		Target: fault.Target{Nodes: []string{name}},
		Whens:  []fault.Trigger{{Point: AfterAccept, Node: name}},
	})
}

// Messages returns the messages that the server has accepted so far, in order. It takes no virtual time, and
// works while the node is down. Checks and clients may call it.
func (s *Server) Messages() (messages []Message) {
	inSimulator(func() { messages = slices.Clone(s.messages) })
	return messages
}

// To returns those of [Server.Messages] that have a recipient. It ignores the case of the address.
func (s *Server) To(address string) []Message {
	return slices.DeleteFunc(s.Messages(), func(m Message) bool {
		return !slices.ContainsFunc(m.To, func(to string) bool { return strings.EqualFold(to, address) })
	})
}
