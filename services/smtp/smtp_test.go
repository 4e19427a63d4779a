package smtp_test

import (
	"errors"
	"fmt"
	netsmtp "net/smtp"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	gosmtp "github.com/emersion/go-smtp"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/smtp"
)

const welcome = "Subject: =?utf-8?q?Gr=C3=BC=C3=9Fe?=\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\ncode=3D42\r\n"

func send(auth netsmtp.Auth, to ...string) error {
	return netsmtp.SendMail("mail:25", auth, "shop@example.com", to, []byte(welcome))
}

// run runs a client against a server, and then a check of the server.
func run(t *testing.T, client func() error, check func(*smtp.Server) error, faults ...fault.Fault) {
	t.Helper()
	faultline.Run(t, faultline.Options{Seeds: 2, Duration: 10 * time.Second}, func(w *faultline.World) {
		mail := smtp.Add(w, "mail", smtp.Options{})
		for _, f := range faults {
			f.Target.Nodes = []string{"mail"}
			w.Script(f)
		}
		err := errors.New("the client has not ended")
		w.GoClient("shop", func(*faultline.Client) {
			time.Sleep(time.Second)
			err = client()
		})
		w.Final("the messages are right", func() error { return errors.Join(err, check(mail)) })
	})
}

func count(want int) func(*smtp.Server) error {
	return func(mail *smtp.Server) error {
		if got := mail.Messages(); len(got) != want {
			return fmt.Errorf("got %d messages, want %d", len(got), want)
		}
		return nil
	}
}

func TestMessageOutlastsPowerLoss(t *testing.T) {
	run(t, func() error { return send(nil, "ann@example.com", "bob@example.com") }, func(mail *smtp.Server) error {
		got := mail.To("Bob@example.com")
		if len(got) != 1 || len(mail.To("eve@example.com")) != 0 {
			return fmt.Errorf("the messages are %+v", mail.Messages())
		}
		if m := got[0]; m.From != "shop@example.com" || m.Subject != "Grüße" || m.Body != "code=42\r\n" || m.At < time.Second {
			return fmt.Errorf("the message is %+v", m)
		}
		return nil
	}, fault.Fault{Kind: fault.PowerLoss, At: 3 * time.Second, For: time.Second})
}

func TestLostAnswer(t *testing.T) {
	run(t, func() error {
		if send(nil, "ann@example.com") == nil {
			return errors.New("the answer has arrived")
		}
		return nil
	}, count(1), fault.Fault{Kind: fault.StreamReset, When: fault.Trigger{Point: smtp.AfterAccept}})
}

func TestUnfinishedMessageIsDropped(t *testing.T) {
	run(t, func() error {
		c, err := netsmtp.Dial("mail:25")
		if err != nil {
			return err
		}
		err = errors.Join(c.Mail("shop@example.com"), c.Rcpt("ann@example.com"))
		_, dataErr := c.Data()
		_, writeErr := c.Text.W.WriteString("Subject: half\r\n")
		return errors.Join(err, dataErr, writeErr, c.Text.W.Flush(), c.Close())
	}, count(0))
}

func TestEveryPasswordIsAccepted(t *testing.T) {
	run(t, func() error {
		err := send(netsmtp.CRAMMD5Auth("shop", "any"), "ann@example.com")
		for _, auth := range []sasl.Client{sasl.NewPlainClient("", "shop", "any"), sasl.NewLoginClient("shop", "any")} {
			c, dialErr := gosmtp.Dial("mail:25")
			if dialErr != nil {
				return dialErr
			}
			err = errors.Join(err, c.Auth(auth), c.SendMail("shop@example.com", []string{"ann@example.com"}, strings.NewReader(welcome)), c.Quit())
		}
		return err
	}, count(3))
}

// The default faults find a sender that takes an error for proof that nothing was sent.
func TestRetryDeliversTwice(t *testing.T) {
	faultline.ExpectFailure(t, faultline.Options{Seeds: 50}, "nobody is welcomed twice", func(w *faultline.World) {
		mail := smtp.Add(w, "mail", smtp.Options{})
		w.GoServer("idle", func(*faultline.Node) { time.Sleep(time.Hour) })
		w.GoClient("shop", func(c *faultline.Client) {
			for n := range c.Operations() {
				time.Sleep(200 * time.Millisecond)
				to := fmt.Sprintf("user%d@example.com", n)
				c.Retry("welcome", to, 5*time.Second, func() error { return send(nil, to) })
				if got := len(mail.To(to)); got > 1 {
					w.Fail("nobody is welcomed twice", "%s has %d messages", to, got)
				}
			}
		})
		w.Faults(fault.Default().Only(fault.Pause))
	})
}

// The sender is a program that verifies certificates, and knows the server by the name of its provider.
func TestTLS(t *testing.T) {
	for _, c := range []struct {
		security smtp.TLS
		mode     string
		trusts   bool
		want     int
	}{
		{smtp.StartTLS, "starttls", true, 1},
		{smtp.ImplicitTLS, "implicit", true, 1},
		{smtp.StartTLS, "starttls", false, 0},
		{smtp.NoTLS, "starttls", true, 0},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			faultline.Run(t, faultline.Options{Seeds: 2, Duration: 5 * time.Second}, func(w *faultline.World) {
				mail := smtp.Add(w, "mail", smtp.Options{Port: 587, TLS: c.security})
				w.Alias("smtp.example.com", mail.Node)
				sender := w.Command("shop", "./testdata/sender", c.mode)
				if c.trusts {
					sender.File("/etc/ssl/certs/mail.pem", smtp.Authority())
				}
				w.Final("the messages are right", func() error { return count(c.want)(mail) })
			})
		})
	}
}
