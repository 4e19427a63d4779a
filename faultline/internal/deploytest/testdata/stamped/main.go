// Command stamped says how it was built, and which variables it has.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/faultline/internal/deploytest/testdata/stamped/release"
)

var version, mode = "none", "development"

func main() {
	if len(os.Args) > 1 {
		if _, err := os.Stat(os.Args[1]); err != nil {
			os.Exit(3)
		}
	}
	http.HandleFunc("/build", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "%s, %s, %s", mode, version, release.Name)
	})
	http.HandleFunc("/testing", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, testing.Testing()) })
	http.HandleFunc("/env", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, os.Getenv("GIVEN"), " ", slices.Contains(os.Environ(), "STRAY=1"))
	})
	http.HandleFunc("/local/{port}", func(w http.ResponseWriter, r *http.Request) {
		resp, err := http.Get("http://localhost:" + r.PathValue("port") + "/env")
		if err != nil {
			fmt.Fprint(w, "no answer")
			return
		}
		defer resp.Body.Close()
		io.Copy(w, resp.Body)
	})
	panic(http.ListenAndServe(":80", nil))
}
