// Sender sends one mail with a password, which net/smtp does only over TLS. Its argument is starttls or implicit.
package main

import (
	"crypto/tls"
	"log"
	"net"
	"net/smtp"
	"os"
	"time"
)

const host = "smtp.example.com"

func main() {
	time.Sleep(time.Second)
	log.Print(send(os.Args[1] == "implicit"))
	time.Sleep(time.Hour)
}

func send(implicit bool) error {
	conn, err := net.Dial("tcp", host+":587")
	if err != nil {
		return err
	}
	config := &tls.Config{ServerName: host}
	if implicit {
		conn = tls.Client(conn, config)
	}
	c, err := smtp.NewClient(conn, host)
	if err != nil {
		return err
	}
	if !implicit {
		if err := c.StartTLS(config); err != nil {
			return err
		}
	}
	if err := c.Auth(smtp.PlainAuth("", "shop", "secret", host)); err != nil {
		return err
	}
	if err := c.Mail("shop@example.com"); err != nil {
		return err
	}
	if err := c.Rcpt("ann@example.com"); err != nil {
		return err
	}
	message, err := c.Data()
	if err != nil {
		return err
	}
	return message.Close()
}
