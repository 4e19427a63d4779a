package exchange

import (
	"strings"
)

// smtp is the protocol of mail servers. A mail takes several commands, and is told once, when it is
// complete: "mail to alice@example.com: Welcome". Other commands are told only if the server refuses them.
type smtp struct {
	asked      []string // commands without a reply
	recipients []string // of the current mail
	subject    string
	inMail     bool // the client sends the text of a mail
	inBody     bool // its headers are over
	inLogin    bool // the client's next line is a secret
	encrypted  bool
}

const mailTo = "mail to "

func (s *smtp) read(from Side, b []byte) (text string, size int) {
	line, size := cutLine(b)
	switch {
	case s.encrypted:
		return "", -1
	case size == 0:
		return "", 0
	case from == Server:
		return s.reply(line), size
	case s.inMail:
		return s.mailLine(line), size
	}
	s.command(line)
	return "", size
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
	s.asked = append(s.asked, phrase(line))
}

// mailLine notes a line of a mail. It describes the mail at its last line.
func (s *smtp) mailLine(line string) string {
	if name, value, _ := strings.Cut(line, ":"); !s.inBody && strings.EqualFold(name, "Subject") {
		s.subject = ": " + value
	}
	if s.inBody = s.inBody || line == ""; line != "." {
		return ""
	}
	s.inMail, s.inBody = false, false
	mail := phrase(mailTo + strings.Join(s.recipients, ", ") + s.subject)
	s.asked = append(s.asked, mail)
	return mail
}

// reply notes a line of the server. It describes the reply to a mail, and refusals.
func (s *smtp) reply(line string) string {
	if goesOn := len(line) > 3 && line[3] == '-'; goesOn {
		return ""
	}
	asked := "" // for the greeting
	if len(s.asked) > 0 {
		asked, s.asked = s.asked[0], s.asked[1:]
	}
	s.inMail, s.inLogin = strings.HasPrefix(line, "354"), strings.HasPrefix(line, "334")
	s.encrypted = strings.EqualFold(asked, "STARTTLS") && strings.HasPrefix(line, "220")
	if refused := strings.HasPrefix(line, "4") || strings.HasPrefix(line, "5"); refused || strings.HasPrefix(asked, mailTo) {
		return replyTo(asked, line)
	}
	return ""
}
