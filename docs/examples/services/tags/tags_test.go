package main

import (
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/services/internal/guidetest"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
	"github.com/hmdsefi/faultline/services/mysql"
)

// TAGS_BUG=gap-deadlock makes this test fail.
func TestTags(t *testing.T) {
	bug := os.Getenv("TAGS_BUG")
	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
		mysql.Add(w, "db", mysql.Options{Migrations: "migrations"})
		w.Command("app", ".", "-bug="+bug).Env("DSN=app:secret@tcp(db:3306)/app").Ready(faultline.Listens(80))
		api := s.HTTP("http://app")
		api.Step("POST /posts?title=Hello", "").Save("post", "id")
		api.Step("PUT /posts/{{post}}/tags?name=go", "")
		api.Read("GET /posts")
	})
}

// Later seeds begin from what the first start has stored.
func TestFirstStartIsReused(t *testing.T) {
	t.Setenv("FAULTLINE_PARALLEL", "1")
	t.Setenv("FAULTLINE_SITES", "off")
	t.Setenv("FAULTLINE_CHECK_DETERMINISM", "1")
	reused := 0
	faultline.Run(t, faultline.Options{Duration: time.Second, Seeds: 6}, func(w *faultline.World) {
		db := mysql.Add(w, "db", mysql.Options{Migrations: "migrations"})
		db.Populate("CREATE TABLE admins (id TEXT, creator BIGINT); INSERT INTO admins VALUES (UUID(), CONNECTION_ID())")
		db.ExpectNoRows("connection IDs never go back", "SELECT * FROM admins WHERE creator >= CONNECTION_ID()")
		db.ExpectNoRows("there is one administrator", "SELECT COUNT(*) FROM admins HAVING COUNT(*) <> 1")
		w.Command("app", ".").Ready(faultline.Listens(80))
		if w.Saved("db") != nil {
			reused++
		}
	})
	if reused == 0 {
		t.Error("no run has begun from saved data")
	}
}

func TestGuide(t *testing.T) { guidetest.Follow(t, "TAGS_BUG=") }
