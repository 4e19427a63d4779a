package faultline

import (
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"
)

const probeTimeout = 2 * time.Second

// probeTCP connects to a port of a node. It runs in a simulated program.
func probeTCP(node string, port int) error {
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(node, strconv.Itoa(port)), probeTimeout)
	if err != nil {
		return err
	}
	return conn.Close()
}

// probeHTTP gets a path from a node, and needs a status below 400. It runs in a simulated program.
func probeHTTP(node string, port int, path string) error {
	client := http.Client{Timeout: probeTimeout, Transport: &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Get("http://" + net.JoinHostPort(node, strconv.Itoa(port)) + "/" + strings.TrimPrefix(path, "/"))
	if err != nil {
		return err
	}
	if _ = resp.Body.Close(); resp.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("GET %s: %s", resp.Request.URL, resp.Status)
	}
	return nil
}
