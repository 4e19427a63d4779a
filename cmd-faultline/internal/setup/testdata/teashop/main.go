// Command teashop keeps orders in files. It starts only if it is built and deployed as in production.
package main

import (
	"bytes"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/smtp"
	"os"
	"time"
)

var (
	production bool
	version    string
)

func main() {
	notes, _ := os.ReadFile("/etc/notes")
	if !production || version != "1.4" || !bytes.Contains(notes, []byte("edited")) || os.Getenv("TEASHOP_BROKEN") != "" {
		log.Fatal("this is not production")
	}
	switch os.Args[1] {
	case "install":
		must(smtp.SendMail("mail:1025", nil, "shop@example.com", []string{"ann@example.com"}, []byte("Subject: installed\r\n\r\n")))
	case "work":
		_, err := net.Dial("tcp", "nats:4222")
		must(err)
		time.Sleep(time.Hour)
	default:
		serve(os.Args[1] == "serve")
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func serve(sync bool) {
	go net.Dial("tcp", "traces:4317")
	_, err := os.ReadFile("assets/menu.txt") // the image lacks it
	must(err)
	http.Handle("GET /{$}", http.FileServer(http.Dir("pages")))
	http.HandleFunc("POST /login", func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "user", Value: r.FormValue("user")})
	})
	http.Handle("GET /orders/", http.StripPrefix("/orders/", http.FileServer(http.Dir("/data"))))
	http.HandleFunc("PUT /orders/{id}", func(w http.ResponseWriter, r *http.Request) {
		if _, err := r.Cookie("user"); err != nil {
			http.Error(w, "log in first", http.StatusUnauthorized)
		} else if err := store("/data/"+r.PathValue("id"), r.Body, sync); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	must(http.ListenAndServe(":7000", nil))
}

func store(name string, order io.Reader, sync bool) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	if _, err = io.Copy(f, order); err == nil && sync {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
