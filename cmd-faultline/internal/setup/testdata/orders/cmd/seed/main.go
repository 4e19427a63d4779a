// Command seed stores the price list, which takes some seconds.
package main

import (
	"log"
	"net/http"
	"strings"
	"time"
)

func main() {
	time.Sleep(3 * time.Second)
	req, _ := http.NewRequest(http.MethodPut, "http://files:9000/orders/prices", strings.NewReader("1"))
	if resp, err := (&http.Client{Timeout: time.Second}).Do(req); err != nil || resp.StatusCode != http.StatusOK {
		log.Fatal(resp, err)
	}
}
