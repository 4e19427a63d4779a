package exchange

import (
	"strings"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// smtp is the protocol of mail servers. A mail takes several commands, and is told once, when it is
// complete: "mail to alice@example.com: Welcome". Other commands are told only if the server refuses them.
type smtp struct {
	asked      queue
	mail       uint64   // the exchange of the last mail
	recipients []string // of the current mail
	subject    string
	inMail     bool // the client sends the text of a mail
	inBody     bool // its headers are over
	inLogin    bool // the client's next line is a secret
	encrypted  bool
}

func (s *smtp) read(from Side, b []byte) (m fact.Message, size int) {
	line, size := cutLine(b)
	switch {
	case s.encrypted:
		return m, -1
	case size == 0:
		return m, 0
	case from == Server:
		return s.reply(line), size
	case s.inMail:
		return s.mailLine(line), size
	}
	s.command(line)
	return m, size
}

// command notes a command of the client.
func (s *smtp) command(line string) {
	name, rest, _ := strings.Cut(line, " ")
	switch name = strings.ToUpper(name); {
	case s.inLogin, name == "AUTH":
		line = "AUTH"
	case name == "MAIL":
		s.recipients, s.subject = nil, ""
	case name == "RCPT":
		_, address, _ := strings.Cut(rest, "<")
		address, _, _ = strings.Cut(address, ">")
		s.recipients = append(s.recipients, address)
	}
	s.asked.push(fact.Request, line)
}

// mailLine notes a line of a mail. It describes the mail at its last line.
func (s *smtp) mailLine(line string) fact.Message {
	if name, value, _ := strings.Cut(line, ":"); !s.inBody && strings.EqualFold(name, "Subject") {
		s.subject = ": " + value
	}
	if s.inBody = s.inBody || line == ""; line != "." {
		return fact.Message{}
	}
	s.inMail, s.inBody = false, false
	mail := s.asked.push(fact.Request, "mail to "+strings.Join(s.recipients, ", ")+s.subject)
	s.mail = mail.Exchange
	return mail
}

// reply notes a line of the server. It describes the reply to a mail, and refusals.
func (s *smtp) reply(line string) fact.Message {
	if goesOn := len(line) > 3 && line[3] == '-'; goesOn {
		return fact.Message{}
	}
	asked := s.asked.pop() // zero for the greeting
	s.inMail, s.inLogin = strings.HasPrefix(line, "354"), strings.HasPrefix(line, "334")
	s.encrypted = strings.EqualFold(asked.Text, "STARTTLS") && strings.HasPrefix(line, "220")
	answersMail := s.mail != 0 && asked.Exchange == s.mail
	if refused := strings.HasPrefix(line, "4") || strings.HasPrefix(line, "5"); refused || answersMail {
		return responseTo(asked, phrase(line))
	}
	return fact.Message{}
}
