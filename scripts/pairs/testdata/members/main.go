// Command members has the usual costs of a back end. It migrates PostgreSQL when it starts, and hashes passwords.
package main

import (
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"log"
	"net/http"

	_ "github.com/lib/pq"
)

const migrations = 20

var db *sql.DB

func main() {
	var err error
	if db, err = sql.Open("postgres", "postgres://postgres@db/app?sslmode=disable"); err != nil {
		log.Fatal(err)
	}
	if err := migrate(); err != nil {
		log.Fatal(err)
	}
	handle("POST /members/{name}", signUp)
	handle("PUT /members/{name}/points", func(r *http.Request) (string, error) {
		return query("UPDATE members SET points = 10 WHERE name = $1 RETURNING points", r.PathValue("name"))
	})
	handle("GET /members", func(*http.Request) (string, error) {
		return query("SELECT coalesce(json_object_agg(name, points), '{}') FROM members")
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// migrate applies the missing migrations. Each is one transaction.
func migrate() error {
	_, err := db.Exec(`CREATE TABLE IF NOT EXISTS versions (version int PRIMARY KEY);
		CREATE TABLE IF NOT EXISTS members (name text PRIMARY KEY, salt text, hash bytea, points int DEFAULT 0)`)
	if err != nil {
		return err
	}
	var version int
	err = db.QueryRow("SELECT count(*) FROM versions").Scan(&version)
	for ; err == nil && version < migrations; version++ {
		_, err = db.Exec(fmt.Sprintf(`INSERT INTO versions VALUES (%[1]d);
			CREATE TABLE feature%[1]d (id int PRIMARY KEY, member text REFERENCES members)`, version))
	}
	return err
}

func signUp(r *http.Request) (string, error) {
	const iterations = 100_000
	salt := rand.Text()
	hash, err := pbkdf2.Key(sha256.New, r.FormValue("password"), []byte(salt), iterations, sha256.Size)
	if err != nil {
		return "", err
	}
	_, err = db.Exec("INSERT INTO members VALUES ($1, $2, $3) ON CONFLICT DO NOTHING", r.PathValue("name"), salt, hash)
	return "{}", err
}

func query(statement string, args ...any) (value string, err error) {
	err = db.QueryRow(statement, args...).Scan(&value)
	return value, err
}

func handle(pattern string, f func(*http.Request) (string, error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		answer, err := f(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprint(w, answer)
	})
}
