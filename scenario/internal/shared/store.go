// Package shared lets the processes of one test compute each value only once.
//
// All those processes run the same binary, and the files last only as long as the test. So the
// encoding has no version, and no type needs exported fields.
package shared

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/hmdsefi/faultline/internal/filelock"
)

// Store keeps values by their keys. A value must depend only on its key, and must not change.
//
// Sharing only saves time. If a file cannot be read or written, each process computes that value itself.
type Store struct {
	values map[string]any // Each value is a pointer.
	types  []reflect.Type
	dir    string // empty while the store is private
}

// New returns a private store. examples has a value of each type that an interface may hold.
func New(examples ...any) *Store {
	s := &Store{values: map[string]any{}}
	for _, example := range examples {
		s.types = append(s.types, reflect.TypeOf(example))
	}
	return s
}

// Share makes the store use a directory together with other stores, also for the values that it has.
func (s *Store) Share(dir string) {
	if s.dir == dir {
		return
	}
	s.dir = dir
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		s.write(key)
	}
}

// Once returns the value of a key, and calls compute if no process has done so. It waits for a process
// that is computing the value. A value is not kept if compute reports that it is not valid.
func Once[T any](s *Store, key string, compute func() (_ *T, isValid bool)) *T {
	if value, ok := s.values[key].(*T); ok {
		return value
	}
	if s.dir != "" {
		if unlock, err := filelock.Lock(s.path(key)+".lock", nil); err == nil {
			defer unlock()
		}
		if data, err := os.ReadFile(s.path(key)); err == nil {
			var value *T
			(&decoder{types: s.types, data: data}).decode(reflect.ValueOf(&value).Elem())
			s.values[key] = value
			return value
		}
	}
	value, isValid := compute()
	if isValid {
		s.values[key] = value
		s.write(key)
	}
	return value
}

func (s *Store) path(key string) string {
	return filepath.Join(s.dir, fmt.Sprintf("%.16x", sha256.Sum256([]byte(key))))
}

// write renames a whole file into place, so no process reads a part of it.
func (s *Store) write(key string) {
	if s.dir == "" {
		return
	}
	e := &encoder{types: s.types, seen: map[pointer]int{}}
	e.encode(reflect.ValueOf(s.values[key]))
	draft := fmt.Sprint(s.path(key), ".", os.Getpid())
	if os.WriteFile(draft, e.data, 0o600) == nil {
		_ = os.Rename(draft, s.path(key))
	}
}
