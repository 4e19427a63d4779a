// Command ping is a main package of a dependency.
package main

import "net/http"

func main() {
	panic(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("pong")) })))
}
