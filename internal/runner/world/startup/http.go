package startup

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"net/textproto"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// probeRequest is what a client of net/http sends. The probe does not use that package, because every test would then
// have to compile and link HTTP/2 and TLS.
const probeRequest = "GET %s HTTP/1.1\r\n" +
	"Host: %s\r\n" +
	"User-Agent: Go-http-client/1.1\r\n" +
	"Accept-Encoding: gzip\r\n" +
	"Connection: close\r\n\r\n"

// ProbeHTTP gets a path from a node, and needs a status below 400. It runs in a simulated program.
func ProbeHTTP(node string, port int, path string) error {
	target, err := url.Parse("http://" + net.JoinHostPort(node, strconv.Itoa(port)) + "/" + strings.TrimPrefix(path, "/"))
	if err != nil {
		return err
	}
	if err := get(target); err != nil {
		return fmt.Errorf("GET %s: %w", target, err)
	}
	return nil
}

func get(target *url.URL) error {
	deadline := time.Now().Add(probeTimeout) //faultline:allow wall-clock ordinary Go reads virtual time
	conn, err := net.DialTimeout("tcp", target.Host, probeTimeout)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(deadline); err != nil {
		return err
	}
	if _, err := fmt.Fprintf(conn, probeRequest, target.RequestURI(), target.Host); err != nil {
		return err
	}
	return checkResponse(bufio.NewReader(conn))
}

// checkResponse reads a response up to its body, and needs a status below 400. It skips informational responses.
func checkResponse(from *bufio.Reader) error {
	r := textproto.NewReader(from)
	for {
		line, err := r.ReadLine()
		if err != nil {
			return err
		}
		version, status, _ := strings.Cut(line, " ")
		digits, _, _ := strings.Cut(strings.TrimSpace(status), " ")
		code, err := strconv.Atoi(digits)
		if !strings.HasPrefix(version, "HTTP/") || len(digits) != 3 || err != nil {
			return fmt.Errorf("the response is not HTTP: %.80q", line)
		}
		if _, err := r.ReadMIMEHeader(); err != nil {
			return err
		}
		switch {
		case code >= 400:
			return errors.New(status)
		case code >= 200, code == 101: // Switching Protocols is final
			return nil
		}
	}
}
