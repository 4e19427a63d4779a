package speed

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

// counter adds one for each request, and answers when the sum is in a file.
type counter struct {
	mu   sync.Mutex
	file *os.File
	sum  int

	before func(*http.Request)
}

// serve runs a server until it fails. It calls before, which may be nil, for each request.
func serve(before func(*http.Request)) {
	f, err := os.OpenFile("/sum", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(":80", &counter{file: f, before: before}))
}

func (c *counter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if c.before != nil {
		c.before(r)
	}
	sum, err := c.add()
	if err != nil {
		log.Fatal(err)
	}
	_, _ = fmt.Fprint(w, sum)
}

func (c *counter) add() (sum int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sum++
	if _, err := fmt.Fprintln(c.file, c.sum); err != nil {
		return 0, err
	}
	return c.sum, c.file.Sync()
}

// post sends a request and returns the answer.
func post(client *http.Client, url string) (sum int, err error) {
	resp, err := client.Post(url, "text/plain", nil)
	if err != nil {
		return 0, err
	}
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err
	}
	if err := resp.Body.Close(); err != nil {
		return 0, err
	}
	_, err = fmt.Sscan(string(body), &sum)
	return sum, err
}
