// Command tags is a small service on MySQL that stores posts and their tags. It does not import faultline.
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"flag"
	"log"
	"net/http"
	"os"

	_ "github.com/go-sql-driver/mysql"
)

var bug = flag.String("bug", "", `plant a bug: "gap-deadlock"`)

func main() {
	flag.Parse()
	db, err := sql.Open("mysql", os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	http.Handle("POST /posts", inTransaction(db, addPost))
	http.Handle("PUT /posts/{id}/tags", inTransaction(db, replaceTags))
	http.Handle("GET /posts", inTransaction(db, listPosts))
	log.Fatal(http.ListenAndServe(":80", nil))
}

// An operation returns the body of its response.
type operation func(*sql.Tx, *http.Request) (any, error)

func addPost(tx *sql.Tx, r *http.Request) (any, error) {
	const insert = "INSERT INTO posts (title) VALUES (?) ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id)"
	result, err := tx.Exec(insert, r.FormValue("title"))
	if err != nil {
		return nil, err
	}
	id, err := result.LastInsertId()
	return map[string]int64{"id": id}, err
}

func replaceTags(tx *sql.Tx, r *http.Request) (any, error) {
	var post int
	if err := tx.QueryRow("SELECT id FROM posts WHERE id = ?"+lockClause(), r.PathValue("id")).Scan(&post); err != nil {
		return nil, err
	}
	if _, err := tx.Exec("DELETE FROM tags WHERE post = ?", post); err != nil {
		return nil, err
	}
	names := r.URL.Query()["name"]
	for _, name := range names {
		if _, err := tx.Exec("INSERT INTO tags VALUES (?, ?)", post, name); err != nil {
			return nil, err
		}
	}
	return names, nil
}

func lockClause() string {
	if *bug == "gap-deadlock" {
		return ""
	}
	return " FOR UPDATE"
}

// isolation returns the level of all transactions. Under the default level, a DELETE that finds no row
// locks a gap. Two transactions can hold that lock at once, and then neither can insert.
func isolation() sql.IsolationLevel {
	if *bug == "gap-deadlock" {
		return sql.LevelDefault
	}
	return sql.LevelReadCommitted
}

func listPosts(tx *sql.Tx, _ *http.Request) (any, error) {
	const query = `SELECT COALESCE(JSON_ARRAYAGG(JSON_OBJECT('id', id, 'title', title,
		'tags', (SELECT GROUP_CONCAT(name ORDER BY name) FROM tags WHERE post = id))), '[]') FROM posts`
	var posts []byte
	err := tx.QueryRow(query).Scan(&posts)
	return json.RawMessage(posts), err
}

func inTransaction(db *sql.DB, op operation) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch body, err := transact(db, op, r); {
		case errors.Is(err, sql.ErrNoRows):
			http.NotFound(w, r)
		case err != nil:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		default:
			_ = json.NewEncoder(w).Encode(body) // the client may be gone
		}
	}
}

func transact(db *sql.DB, op operation, r *http.Request) (any, error) {
	tx, err := db.BeginTx(r.Context(), &sql.TxOptions{Isolation: isolation()})
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }()
	body, err := op(tx, r)
	if err != nil {
		return nil, err
	}
	return body, tx.Commit()
}
