package planted

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

// setting has all that must not matter for a verdict.
type setting struct{ usesFunctions, rivalIsJob, hasReplica, restarts bool }

// TestVerdictIgnoresTheSetting plants each kind of bug once. By default it tries the two settings
// that differ in everything.
func TestVerdictIgnoresTheSetting(t *testing.T) {
	const all = 0b1111
	for bits := range all + 1 {
		if bits != 0 && bits != all && os.Getenv("THOROUGH") == "" {
			continue
		}
		in := setting{bits&1 != 0, bits&2 != 0, bits&4 != 0, bits&8 != 0}
		for _, c := range []struct{ bug, want string }{
			{"none", ""},
			{"lost-update", "at once leave count too low in"},
			{"server-error", "at once; one gets (?s:.*)  server error  "},
			{"final-refusal", "at once; one gets (?s:.*)  wrong response  "},
			{"dirty-read", "sees .* half done"},
			{"stale-cache", "leaves the old count in"},
			{"lost-write", "is confirmed, but"},
			{"hang", "for a lock that was taken at forms_test.go"},
			{"leak", "leaks a connection when a call fails"},
		} {
			t.Run(fmt.Sprintf("%04b-%s", bits, c.bug), func(t *testing.T) {
				s := tallyService(c.bug, in)
				if s.bug = c.want; s.bug == "" {
					s.check(t)
				} else {
					s.expectBug(t)
				}
			})
		}
	}
}

// tallyService keeps a count in a store that its replicas share. A compaction rewrites that count.
func tallyService(bug string, in setting) service {
	s := service{faults: []fault.Kind{fault.TryLater}, hasReplica: in.hasReplica, needsWholeSearch: bug == "dirty-read"}
	if in.restarts {
		s.faults = append(s.faults, fault.Kill)
	}
	s.routes = func(a *app) {
		t := &tally{bug: bug, pool: sql.OpenDB(emptyDriver{})}
		a.HandleFunc("POST /add", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(t.add()) })
		a.HandleFunc("POST /compact", func(http.ResponseWriter, *http.Request) { t.compact() })
		a.HandleFunc("GET /count", t.show)
		if in.rivalIsJob {
			every(10*time.Minute, t.compact)
		}
	}
	s.steps = func(sc *scenario.Scenario, api *scenario.API) {
		sc.Fake("store", new(versionedStore))
		steps := []string{"POST /compact", "POST /add"}
		if in.rivalIsJob {
			steps = steps[1:]
		}
		for _, request := range steps {
			if in.usesFunctions {
				sc.Step(request, generatedClient(request, in))
			} else {
				api.Step(request, "")
			}
		}
		if in.usesFunctions {
			sc.Read("GET /count", generatedClient("GET /count", in))
		} else {
			api.Read("GET /count")
		}
	}
	return s
}

// generatedClient turns each bad status into an error that does not name it.
func generatedClient(request string, in setting) scenario.Func {
	return func(c *scenario.Call) (any, error) {
		method, path, _ := strings.Cut(request, " ")
		host := "app"
		if in.hasReplica && c.Replica == 1 {
			host = "replica"
		}
		r, err := http.NewRequestWithContext(c.Context, method, "http://"+host+path, nil)
		must(err)
		response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
		if err != nil {
			return nil, err
		}
		defer func() { _ = response.Body.Close() }()
		if response.StatusCode != http.StatusOK {
			return nil, errors.New("the call has failed")
		}
		return io.ReadAll(response.Body)
	}
}

// versionedStore has one number. The path "/7/3" sets it to 7 if its version is 3.
type versionedStore struct {
	sync.Mutex
	count, version int
}

const anyVersion = -1

func (s *versionedStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.Lock()
	defer s.Unlock()
	var count, version int
	switch _, err := fmt.Sscanf(r.URL.Path, "/%d/%d", &count, &version); {
	case err != nil:
	case version == s.version || version == anyVersion:
		s.count, s.version = count, s.version+1
	default:
		w.WriteHeader(http.StatusConflict)
	}
	_, _ = fmt.Fprintln(w, s.count, s.version)
}

// askStore reads the store, or writes it if it gets a count and a version.
func askStore(write ...int) (count, version, status int) {
	address := "http://store"
	for _, n := range write {
		address += "/" + strconv.Itoa(n)
	}
	response, err := http.Get(address)
	if err != nil {
		return 0, 0, http.StatusServiceUnavailable
	}
	defer func() { _ = response.Body.Close() }()
	_, _ = fmt.Fscan(response.Body, &count, &version)
	return count, version, response.StatusCode
}

// tally is one process of [tallyService].
type tally struct {
	bug    string
	pool   *sql.DB
	audits sync.Mutex
	cache  atomic.Pointer[int]
}

func (t *tally) add() (status int) {
	count, version, status := askStore()
	if status != http.StatusOK {
		return status
	}
	if t.bug == "dirty-read" {
		_, version, _ = askStore(-1, version)
	}
	switch _, _, status = askStore(count+1, version); {
	case status == http.StatusConflict && t.bug == "server-error":
		return http.StatusInternalServerError
	case status == http.StatusConflict && t.bug == "final-refusal":
		return http.StatusBadRequest
	case status == http.StatusServiceUnavailable && t.bug == "lost-write":
		return http.StatusOK
	}
	t.audit()
	return status
}

// audit makes a call that may fail.
func (t *tally) audit() {
	t.audits.Lock()
	tx, err := t.pool.Begin()
	must(err)
	_, _, status := askStore()
	if status == http.StatusOK || t.bug != "leak" {
		must(tx.Rollback())
	}
	if status == http.StatusOK || t.bug != "hang" {
		t.audits.Unlock()
	}
}

func (t *tally) compact() {
	count, version, status := askStore()
	if t.bug == "lost-update" {
		version = anyVersion
	}
	if status == http.StatusOK {
		askStore(count, version)
	}
}

func (t *tally) show(w http.ResponseWriter, _ *http.Request) {
	count, _, status := askStore()
	if t.bug == "stale-cache" && !t.cache.CompareAndSwap(nil, new(count)) {
		count = *t.cache.Load()
	}
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(object{"count": count})
}
