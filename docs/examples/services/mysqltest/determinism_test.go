package mysqltest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/mysql"
)

// contended are statements that wait for each other, or that could show something of the real machine.
var contended = []string{
	"BEGIN", "BEGIN", "BEGIN", "BEGIN", "COMMIT", "ROLLBACK",
	"SELECT * FROM items",
	"SELECT * FROM items WHERE k = ? FOR UPDATE",
	"SELECT * FROM items WHERE k > ? LOCK IN SHARE MODE",
	"SELECT * FROM items LIMIT 1 FOR UPDATE SKIP LOCKED",
	"INSERT INTO items (k) VALUES (?)",
	"INSERT INTO items (k) VALUES (?) ON DUPLICATE KEY UPDATE v = v + 1",
	"INSERT INTO parts (k) VALUES (?)",
	"UPDATE items SET v = v + 1 WHERE k = ?",
	"DELETE FROM items WHERE k = ?",
	"CALL bump()",
	"SELECT GET_LOCK('l', 0.1), SLEEP(0.05), RELEASE_LOCK('l')",
	"SELECT NOW(6), SYSDATE(6), RAND(), UUID(), UUID_SHORT(), RANDOM_BYTES(4), CONNECTION_ID(), @@hostname",
	"SELECT table_name, table_rows FROM information_schema.tables WHERE table_schema = 'app'",
}

var schemaChanges = []string{"TRUNCATE parts", "CREATE INDEX v ON items (v)", "ALTER TABLE items FORCE", "RENAME TABLE parts TO pieces"}

// contend returns the setup of four clients with random statements and faults. It counts their errors.
// Each value of server gets a server process of its own.
func contend(server uint64, errs map[int]int) func(*faultline.World) {
	return func(w *faultline.World) {
		settings := map[string]string{"innodb_lock_wait_timeout": "1", "lock_wait_timeout": "1", "back_log": fmt.Sprint(50 + server)}
		mysql.Add(w, "db", mysql.Options{Schema: schema, Settings: settings, SlowStatements: true, TooManyConnections: true})
		w.Faults(fault.Default().Only(fault.Delay)) // with any rule, the database has its own faults
		for i := range 4 {
			w.Group("servers", w.GoClient(fmt.Sprint("c", i), func(c *faultline.Client) {
				var s session
				for range c.Operations() {
					c.Sleep(time.Duration(1+c.Rand().IntN(200)) * time.Millisecond)
					if s.Conn == nil {
						s, _ = dial("")
						continue
					}
					statement := contended[c.Rand().IntN(len(contended))]
					if c.Rand().IntN(100) == 0 {
						statement = schemaChanges[c.Rand().IntN(len(schemaChanges))]
					}
					number := s.try(statement, slices.Repeat([]any{c.Rand().IntN(8)}, strings.Count(statement, "?"))...)
					errs[number]++
					if number == broken {
						s = session{}
					}
				}
			}))
		}
	}
}

// Two servers get the same seeds in opposite orders. The hash of a trace covers every byte of every response.
func TestSeedsRepeat(t *testing.T) {
	seeds := uint64(10)
	if os.Getenv("THOROUGH") != "" {
		seeds = 300
	}
	errs := map[int]int{}
	hashes := map[uint64]string{}
	for i := range 2 * seeds {
		seed, server := 1+min(i, 2*seeds-1-i), i/seeds
		out := once(t, 8*time.Second, seed, contend(server, errs))
		if out.Failure != nil {
			t.Fatalf("seed %d: %v", seed, out.Failure)
		}
		hash := fmt.Sprint(out.Result.Hash)
		if first, ok := hashes[seed]; ok && first != hash {
			t.Errorf("seed %d has two traces", seed)
		}
		hashes[seed] = hash
	}
	t.Logf("the errors, by number: %v", errs)
	if errs[deadlock] == 0 || errs[broken] == 0 || errs[lockTimeout] == 0 && seeds > 100 {
		t.Error("the runs lack deadlocks, lock timeouts or faults")
	}
}

// faultline determinism runs this test in two processes.
func TestContention(t *testing.T) {
	faultline.Run(t, faultline.Options{Duration: 8 * time.Second, Seeds: 1}, contend(0, map[int]int{}))
}

func TestSeedsDiffer(t *testing.T) {
	for _, function := range []string{"RAND()", "RIGHT(UUID(), 12)", "UUID_SHORT()", "RANDOM_BYTES(8)", "CONNECTION_ID()"} {
		values := map[string]bool{}
		for _, seed := range []uint64{1, 2} {
			once(t, time.Minute, seed, withClient(mysql.Options{}, func(*mysql.DB) { values[scan[string](connect(), "SELECT "+function)] = true }))
		}
		if len(values) != 2 {
			t.Errorf("in two seeds, %s has the values %v", function, values)
		}
	}
}

func TestEachRunBeginsAnew(t *testing.T) {
	for range 3 {
		pass(t, func(*mysql.DB) {
			a := connect()
			a.exec("INSERT INTO items (k) VALUES (9)")
			equal(scan[string](a, "SELECT CONCAT_WS(' ', MAX(id), SUM(v), @@wait_timeout) FROM items"), "4 0 28800")
			a.exec("UPDATE items SET v = 1; FLUSH TABLES items FOR EXPORT; UNLOCK TABLES; SET GLOBAL wait_timeout = 9")
			a.exec("CREATE USER u; CREATE DATABASE other; RENAME TABLE counters TO other.counters; DROP DATABASE app")
		})
	}
}
