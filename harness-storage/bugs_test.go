package storage

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// TestFindsPlantedBugs demands that a small store passes, and that each check finds the bug
// that it is for.
func TestFindsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	faultline.ContinueSimulated(t)
	opt := options
	opt.Seeds = 1000 // the search ends at the first seed that finds the bug
	planted := func(bug string) func(w *faultline.World) {
		return func(w *faultline.World) {
			Setup(w, Engine{Options: "file", Expires: true, Open: func() (Store, error) { return open(bug) }})
			w.Faults(Faults())
		}
	}
	t.Run("none", func(t *testing.T) { faultline.Run(t, options, planted("")) })
	for _, p := range []struct {
		bug   string
		check string
	}{
		{"no sync", survive},
		{"two transactions", atomic},
		{"keeps what is rolled back", atomic},
		{"overwrites its file", recovers},
		{"forgets the time to live", expire},
		{"expires keys without a time to live", survive},
		{"is damaged", undamaged},
		{"hangs", progress},
		{"reads past the end", "panic"},
	} {
		t.Run(p.bug, func(t *testing.T) { faultline.ExpectFailure(t, opt, p.check, planted(p.bug)) })
	}
}

// file is a small store: it replaces its file in each transaction.
type file struct {
	bug   string
	mu    sync.Mutex
	pairs map[string]pair
}

type pair struct {
	Value string
	Ends  time.Time
}

const path = Dir + "/store.json"

func open(bug string) (*file, error) {
	f := &file{bug: bug, pairs: map[string]pair{}}
	if err := os.MkdirAll(Dir, 0o755); err != nil {
		return nil, err
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, err
	}
	return f, json.Unmarshal(data, &f.pairs)
}

func (f *file) Verify() error {
	if f.bug == "is damaged" && len(f.pairs) > 0 {
		return errors.New("damage")
	}
	return nil
}

func (f *file) Load() (map[string]string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	held := map[string]string{}
	for key, p := range f.pairs {
		if p.Ends.IsZero() || time.Now().Before(p.Ends) || f.bug == "forgets the time to live" {
			held[key] = p.Value
		}
	}
	return held, nil
}

func (f *file) Abort(changes []Change) error {
	if f.bug == "keeps what is rolled back" {
		return f.Commit(changes)
	}
	return nil
}

func (f *file) Commit(changes []Change) error {
	if half := len(changes) / 2; f.bug == "two transactions" && half > 0 {
		if err := f.commit(changes[:half]); err != nil {
			return err
		}
		changes = changes[half:]
	}
	return f.commit(changes)
}

func (f *file) commit(changes []Change) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.bug == "hangs" && len(f.pairs) > 20 {
		select {}
	}
	if f.bug == "reads past the end" {
		end := len(changes)
		_ = changes[end]
	}
	next := maps.Clone(f.pairs)
	for _, c := range changes {
		delete(next, c.Key)
		if c.Value != "" {
			p := pair{Value: c.Value}
			if c.For > 0 {
				p.Ends = time.Now().Add(c.For)
			} else if f.bug == "expires keys without a time to live" {
				p.Ends = f.pairs[c.Key].Ends // as if only the value had been replaced
			}
			next[c.Key] = p
		}
	}
	if err := f.save(next); err != nil {
		return err
	}
	f.pairs = next
	return nil
}

func (f *file) save(pairs map[string]pair) error {
	name := path + ".new"
	if f.bug == "overwrites its file" {
		name = path
	}
	out, err := os.Create(name)
	if err != nil {
		return err
	}
	err = json.NewEncoder(out).Encode(pairs)
	if f.bug != "no sync" {
		err = errors.Join(err, out.Sync())
	}
	if err = errors.Join(err, out.Close()); err != nil || name == path {
		return err
	}
	if err := os.Rename(name, path); err != nil || f.bug == "no sync" {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
