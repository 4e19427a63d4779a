// Command vault is a server with its own command-line tool. It is initialized once, and is sealed after each start.
// Its API is only on a Unix socket.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const socket = "/run/vault.sock"

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	switch os.Args[1] {
	case "serve":
		serve()
	case "show": // serves what it has been given
		given := strings.Join([]string{os.Args[2], os.Getenv("GIVEN"), string(must(os.ReadFile("/etc/given")))}, " ")
		log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, given) })))
	case "lock":
		lock()
	default:
		ask(strings.Join(os.Args[1:], "/"))
	}
}

func lock() *os.File {
	f := must(os.Create("/lock"))
	must(0, syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK}))
	return f
}

func ask(path string) {
	client := http.Client{Transport: &http.Transport{Dial: func(_, _ string) (net.Conn, error) { return net.Dial("unix", socket) }}}
	response := must(client.Post("http://vault/"+path, "", nil))
	body := must(io.ReadAll(response.Body))
	if response.StatusCode != http.StatusOK {
		log.Fatalf("%s", body)
	}
	fmt.Printf("%s\n", body)
}

func serve() {
	defer lock().Close()
	var isOpen atomic.Bool
	http.HandleFunc("POST /init", func(w http.ResponseWriter, _ *http.Request) {
		if key, _ := os.ReadFile("/key"); len(key) > 0 {
			http.Error(w, "already initialized", http.StatusConflict)
			return
		}
		key := fmt.Sprint("key", time.Now().UnixNano())
		must(0, os.WriteFile("/key", []byte(key), 0o600))
		syscall.Sync()
		time.Sleep(time.Second)
		fmt.Fprint(w, key)
	})
	http.HandleFunc("POST /unseal/{key}", func(w http.ResponseWriter, r *http.Request) {
		if key, _ := os.ReadFile("/key"); string(key) != r.PathValue("key") {
			http.Error(w, "wrong key", http.StatusForbidden)
			return
		}
		isOpen.Store(true)
	})
	http.HandleFunc("GET /open", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, isOpen.Load()) })
	http.HandleFunc("GET /quorum", func(w http.ResponseWriter, _ *http.Request) {
		if _, err := os.Stat("/key"); err == nil { // once it is initialized, it needs its peer
			if _, err := http.Get("http://peer/open"); err != nil {
				http.Error(w, "no quorum", http.StatusServiceUnavailable)
			}
		}
	})
	os.Remove(socket)
	log.Fatal(http.Serve(must(net.Listen("unix", socket)), nil))
}
