// Command api takes orders. Each order needs MinIO, Redis and Kafka.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"text/template"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	listen := flag.String("listen", "", "address")
	flag.Parse()
	page := template.Must(template.ParseGlob("templates/*.txt"))
	topic, err := os.ReadFile("topic.conf")
	if err != nil {
		log.Fatal(err)
	}
	broker, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("BROKER")), kgo.DefaultProduceTopic(strings.TrimSpace(string(topic))), kgo.AllowAutoTopicCreation())
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("GET /order", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), time.Second)
		defer cancel()
		id, err := nextID()
		if err = errors.Join(err, readPrices(), broker.ProduceSync(ctx, kgo.StringRecord(fmt.Sprint(id))).FirstErr()); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_ = page.Execute(w, id)
	})
	log.Fatal(http.ListenAndServe(*listen, nil))
}

func readPrices() error {
	resp, err := (&http.Client{Timeout: time.Second}).Get("http://files:9000/orders/prices")
	if err != nil {
		return err
	}
	if resp.StatusCode == http.StatusNotFound {
		panic("the api has started before the seed has completed")
	}
	return resp.Body.Close()
}

func nextID() (id int, err error) {
	conn, err := net.DialTimeout("tcp", "cache:6379", time.Second)
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprint(conn, "*2\r\n$4\r\nAUTH\r\n$6\r\ns3cret\r\n*2\r\n$4\r\nINCR\r\n$2\r\nid\r\n")
	_, err = fmt.Fscanf(conn, "+OK\n:%d", &id)
	return id, err
}
