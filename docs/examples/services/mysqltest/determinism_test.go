package mysqltest

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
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
func contend(errs map[int]int) func(*faultline.World) {
	return func(w *faultline.World) {
		settings := map[string]string{"innodb_lock_wait_timeout": "1", "lock_wait_timeout": "1"}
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

// TestSeedsRepeat passes these flags to the processes that it starts.
var (
	hashesFile = flag.String("repeat.hashes", "", "run the seeds in this process, and write their hashes to this `file`")
	isBackward = flag.Bool("repeat.backward", false, "begin with the last seed")
)

// Two test processes run the same seeds at the same time, in opposite orders. Each has its own server
// and its own settings of the Go runtime. The hash of a trace covers every byte of every response.
func TestSeedsRepeat(t *testing.T) {
	faultline.ContinueSimulated(t)
	seeds, isThorough := 10, os.Getenv("THOROUGH") != ""
	if isThorough {
		seeds = 300
	}
	if *hashesFile != "" {
		writeHashes(t, seeds)
		return
	}
	pass(t, func(*mysql.DB) {}) // it skips the test if the server is missing
	if isThorough {
		overload(t)
	}
	var forward, backward []string
	var group sync.WaitGroup
	group.Go(func() { forward = hashesOfProcess(t, "-repeat.backward=false", "GOMAXPROCS=1", "GOGC=10") })
	group.Go(func() { backward = hashesOfProcess(t, "-repeat.backward=true", "GOMAXPROCS=8", "GOGC=400") })
	group.Wait()
	if len(forward) != seeds || len(backward) != seeds {
		t.Fatalf("the processes report %d and %d of %d seeds", len(forward), len(backward), seeds)
	}
	for i := range seeds {
		if forward[i] != backward[i] {
			t.Errorf("seed %d has the traces %s and %s", i+1, forward[i], backward[i])
		}
	}
}

// overload keeps all processors but one busy until the test ends, so two processes must compete.
func overload(t *testing.T) {
	ctx := t.Context()
	for range runtime.GOMAXPROCS(0) - 1 {
		go func() {
			for ctx.Err() == nil {
			}
		}()
	}
}

// hashesOfProcess returns the hashes of a new test process, sorted by seed. It returns nil if that
// process fails.
func hashesOfProcess(t *testing.T, order string, env ...string) []string {
	file := filepath.Join(t.TempDir(), "hashes")
	cmd := exec.Command(must(os.Executable()), "-test.run=^TestSeedsRepeat$", "-repeat.hashes="+file, order)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("the process with %s fails: %v\n%s", order, err, out)
		return nil
	}
	return strings.Fields(string(must(os.ReadFile(file))))
}

// writeHashes runs the seeds from 1 to a number, as the flags say.
func writeHashes(t *testing.T, seeds int) {
	errs, hashes := map[int]int{}, make([]string, seeds)
	order := slices.All(hashes)
	if *isBackward {
		order = slices.Backward(hashes)
	}
	for i := range order {
		out := once(t, 8*time.Second, uint64(i+1), contend(errs))
		if out.Failure != nil {
			t.Fatalf("seed %d: %v", i+1, out.Failure)
		}
		hashes[i] = fmt.Sprintf("%x", out.Result.Hash)
	}
	if errs[deadlock] == 0 || errs[broken] == 0 || errs[lockTimeout] == 0 && seeds > 100 {
		t.Errorf("the runs lack deadlocks, lock timeouts or faults; the errors, by number: %v", errs)
	}
	must(0, os.WriteFile(*hashesFile, []byte(strings.Join(hashes, "\n")), 0o600))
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
