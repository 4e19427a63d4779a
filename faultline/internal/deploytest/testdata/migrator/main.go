// Command migrator takes five seconds to migrate its files at its first start. With the argument bug, it cannot
// resume a migration. With $MODE it can also be a job, or refuse to start a second time. It sends the method
// $FIRST to the node called fake during the migration, and the method $ALWAYS at each start.
package main

import (
	"crypto/ed25519"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"
)

func main() {
	_, err := os.Stat("/data/version")
	migrates := err != nil
	if migrates {
		if err := os.Mkdir("/data", 0o700); err != nil && len(os.Args) > 1 {
			log.Fatal("the migration fails: ", err)
		}
		time.Sleep(5 * time.Second)
		callFake(os.Getenv("FIRST"))
		key, _, _ := ed25519.GenerateKey(nil)
		_ = os.WriteFile("/data/key", key, 0o600)
		_ = os.Symlink("key", "/data/version")
	}
	if mode := os.Getenv("MODE"); mode == "job" {
		return
	} else if mode == "once" && !migrates {
		log.Fatal("it has run before")
	}
	callFake(os.Getenv("ALWAYS"))
	key, _ := os.ReadFile("/data/version")
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "%t %x", migrates, key)
	})))
}

func callFake(method string) {
	if method == "" {
		return
	}
	time.Sleep(time.Second) // until it listens
	request, _ := http.NewRequest(method, "http://fake/", nil)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		log.Fatal(err)
	}
	response.Body.Close()
}
