// Notes is an application without a compose file or a Dockerfile.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

func main() {
	switch os.Args[len(os.Args)-1] {
	case "serve":
		log.Fatal(serve(context.Background()))
	default:
		fmt.Println("usage: notes serve")
	}
}

func serve(ctx context.Context) error {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		return err
	}
	if err := redis.NewClient(options).Ping(ctx).Err(); err != nil {
		return err
	}
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	if err := db.Ping(ctx); err != nil {
		return err
	}
	http.HandleFunc("GET /notes", func(w http.ResponseWriter, r *http.Request) {
		if _, err := db.Exec(r.Context(), "SELECT text FROM notes"); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	return http.ListenAndServe(":7000", nil)
}
