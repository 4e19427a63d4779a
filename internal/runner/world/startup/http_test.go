package startup

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
)

func TestCheckResponse(t *testing.T) {
	for response, want := range map[string]string{
		"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n": "<nil>",
		"HTTP/1.0 204\n\n": "<nil>",
		"HTTP/1.1 302 Found\r\nLocation: /login\r\n\r\n":                "<nil>",
		"HTTP/1.1 400 Bad Request\r\n\r\n":                              "400 Bad Request",
		"HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 503 Starting\r\n\r\n": "503 Starting",
		"HTTP/1.1 200 OK\r\nDate: today\r\n":                            "EOF",
		"":                                                              "EOF",
		"-ERR 200 commands\r\n":                                         `the response is not HTTP: "-ERR 200 commands"`,
	} {
		if got := fmt.Sprint(checkResponse(bufio.NewReader(strings.NewReader(response)))); got != want {
			t.Errorf("%q gives %s, want %s", response, got, want)
		}
	}
}
