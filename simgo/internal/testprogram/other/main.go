// Command other defines the same flag as command hello. The tests of commands run it.
package main

import (
	"expvar"
	"flag"
	"fmt"
	"log"
	"net/http"
)

var (
	name = flag.String("name", "", "what to answer") //faultline:allow package-var command hello defines this flag too
	_    = expvar.NewInt("other")
)

func main() {
	flag.Parse()
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, "other %s hello=%t", *name, expvar.Get("hello") != nil)
	})
	log.Fatal(http.ListenAndServe(":80", nil))
}
