// Command hello serves what its process has started with. The tests of commands run it.
package main

import (
	_ "embed"
	"expvar"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
)

//go:embed greeting.txt
var greeting string

var (
	name  = flag.String("name", "", "what to answer") //faultline:allow package-var command other defines this flag too
	_     = expvar.NewInt("hello")
	color = os.Getenv("COLOR") // the environment is there before the packages are initialized
)

func main() {
	flag.Parse()
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, "%s %s %s other=%t", greeting, *name, color, expvar.Get("other") != nil)
	})
	http.Handle("/files/", http.StripPrefix("/files/", http.FileServer(http.Dir("/"))))
	http.HandleFunc("/change", func(http.ResponseWriter, *http.Request) {
		if err := os.WriteFile("/etc/hello/motd", []byte("changed"), 0o644); err != nil {
			log.Fatal(err)
		}
	})
	log.Fatal(http.ListenAndServe(":80", nil))
}
