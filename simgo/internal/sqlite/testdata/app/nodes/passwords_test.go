package nodes

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"hash"
	"syscall"
	"testing"
	"time"

	. "example.com/app"
	"github.com/hmdsefi/faultline/faultline"
	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/crypto/pbkdf2"
	"golang.org/x/crypto/scrypt"
)

// The tests of memoized passwords are here because this module may have dependencies.

func cpuTime() time.Duration {
	var usage syscall.Rusage
	Check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano())
}

// wipe returns the text of some keys, and then clears them as careful programs do.
func wipe(keys ...[]byte) string {
	text := fmt.Sprintf("%x", keys)
	for _, key := range keys {
		clear(key)
	}
	return text
}

func TestMemoizedPasswords(t *testing.T) {
	faultline.ContinueSimulated(t)
	a, b := []byte("one password"), []byte("another one")
	ofA, ofB := Must(bcrypt.GenerateFromPassword(a, 9)), Must(bcrypt.GenerateFromPassword(b, 9))
	keyed := func(key []byte) func() hash.Hash {
		return func() hash.Hash { return hmac.New(sha256.New, key) }
	}
	for name, hashes := range map[string]func() string{
		"bcrypt": func() string {
			compare := bcrypt.CompareHashAndPassword
			return fmt.Sprint(compare(ofA, a), compare(ofA, b), compare(ofB, b))
		},
		"scrypt": func() string {
			key := func(password, salt []byte, r int) []byte { return Must(scrypt.Key(password, salt, 1<<14, r, 1, 20)) }
			return wipe(key(a, a, 8), key(b, a, 8), key(a, b, 8), key(a, a, 4))
		},
		"argon2": func() string {
			return wipe(argon2.IDKey(a, b, 4, 1<<15, 2, 32), argon2.Key(a, b, 4, 1<<15, 2, 32))
		},
		"pbkdf2": func() string {
			return wipe(pbkdf2.Key(a, b, 1e5, 20, sha256.New), pbkdf2.Key(a, b, 1e5, 20, sha512.New),
				pbkdf2.Key(a, a, 1e5, 20, sha256.New), pbkdf2.Key(b, b, 1e5, 20, sha256.New),
				pbkdf2.Key(a, b, 2, 20, sha256.New), pbkdf2.Key(a, b, 2, 20, keyed(a)), pbkdf2.Key(a, b, 2, 20, keyed(b)))
		},
	} {
		want := hashes() // nothing is memoized outside a simulation
		run := func() (faultline.Outcome, time.Duration) {
			got, began := "", cpuTime()
			out := Must(faultline.Once(options, 1, func(w *faultline.World) {
				w.GoServer("app", func(*faultline.Node) { got = hashes() })
			}))
			if got != want {
				t.Errorf("%s: got %s, want %s; %v", name, got, want, out.Failure)
			}
			return out, cpuTime() - began
		}
		first, slow := run()
		second, fast := run()
		if _, faster := run(); second.Result != first.Result || min(fast, faster) > slow/2 {
			t.Errorf("%s: the first run has %+v in %v, and the second %+v in %v", name, first.Result, slow, second.Result, fast)
		}
	}
}
