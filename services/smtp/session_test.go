package smtp_test

import (
	"errors"
	"fmt"
	"net/textproto"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/services/smtp"
)

// talk begins a message to Ann, and sends more commands. It hangs up without waiting for the last answer.
func talk(commands []string) error {
	c, err := textproto.Dial("tcp", "mail:25")
	if err != nil {
		return err
	}
	for _, command := range append([]string{"EHLO shop", "MAIL FROM:<shop@x>", "RCPT TO:<ann@x>"}, commands...) {
		_, _, readErr := c.ReadResponse(0)
		err = errors.Join(err, readErr, c.PrintfLine("%s", command))
	}
	return errors.Join(err, c.Close())
}

func TestDialogues(t *testing.T) {
	for name, test := range map[string]struct{ commands, want []string }{
		"nested MAIL": {
			commands: []string{"MAIL FROM:<bank@x>", "DATA", "hi\r\n.", "QUIT"},
			want:     []string{"shop@x [ann@x] hi\r\n"},
		},
		"MAIL after RSET": {
			commands: []string{"RSET", "MAIL FROM:<bank@x>", "RCPT TO:<bob@x>", "DATA", "hi\r\n.", "QUIT"},
			want:     []string{"bank@x [bob@x] hi\r\n"},
		},
		"DATA after chunks": {
			commands: []string{
				"BDAT 5\r\none", "BDAT 5 LAST\r\ntwo",
				"MAIL FROM:<bank@x>", "RCPT TO:<bob@x>", "DATA", "hi\r\n.", "QUIT",
			},
			want: []string{"shop@x [ann@x] one\r\ntwo\r\n", "bank@x [bob@x] hi\r\n"},
		},
		"last chunk is cut off": {commands: []string{"BDAT 5\r\none", "BDAT 6 LAST\r\ntwo"}},
		"colon without a header": {
			commands: []string{"DATA", "Enter this: 77\r\n.", "QUIT"},
			want:     []string{"shop@x [ann@x] Enter this: 77\r\n"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func() error { return talk(test.commands) }, func(mail *smtp.Server) error {
				var got []string
				for _, m := range mail.Messages() {
					got = append(got, fmt.Sprintf("%s %s %s", m.From, m.To, m.Body))
				}
				if !slices.Equal(got, test.want) {
					return fmt.Errorf("got the messages %q, want %q", got, test.want)
				}
				return nil
			})
		})
	}
}
