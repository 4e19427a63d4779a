// Command coupons redeems coupons, each only once. Its test has a written client and check, which
// docs/checks.md explains. It has a bug: it never syncs its file.
package main

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log"
	"net/http"
	"os"
	"sync"
)

const file = "redeemed.json"

var (
	mu       sync.Mutex
	redeemed = map[string]bool{}
)

func main() {
	if err := load(); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /redeem/{coupon}", redeem)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func redeem(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	coupon := r.PathValue("coupon")
	if redeemed[coupon] {
		http.Error(w, "already redeemed", http.StatusConflict)
		return
	}
	redeemed[coupon] = true
	if err := save(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func load() error {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(data) == 0 {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(data, &redeemed)
}

// save replaces the file in one step: a crash leaves the old one or the new one.
func save() error {
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(f).Encode(redeemed), f.Close()); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
