package simgo_test

import (
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// textOfRun returns what a program returns in a run of a seed.
func textOfRun(t *testing.T, seed uint64, program func() string) (text string, w *world) {
	t.Helper()
	w = simulate(t, kernel.Config{Seed: seed}, func(w *world) {
		w.AddNode("n1", w.rt.Main(func() { text = program() }))
	}, runFor(time.Second))
	w.mustPass(t)
	return text, w
}

// twoKeys generates two keys and signs with them. It returns the signatures and the next random number.
func twoKeys() (text string) {
	for range 2 {
		key, err := rsa.GenerateKey(rand.Reader, 1024)
		if err != nil {
			panic(err)
		}
		signature, err := rsa.SignPKCS1v15(nil, key, 0, []byte("message"))
		if err != nil {
			panic(err)
		}
		text += fmt.Sprintf("%x\n", signature)
	}
	return text + rand.Text()
}

func TestMemoizedKeys(t *testing.T) {
	first, w := textOfRun(t, 1, twoKeys)
	if lines := strings.Split(first, "\n"); lines[0] == lines[1] {
		t.Error("the two keys of a run are equal")
	}
	if again, _ := textOfRun(t, 1, twoKeys); again != first {
		t.Errorf("the second run of a seed differs:\n%s\nwant:\n%s", again, first)
	}
	if other, _ := textOfRun(t, 2, twoKeys); other[:64] == first[:64] {
		t.Error("two seeds have the same key")
	}
	if w.rt.KeyWork() == 0 {
		t.Error("the keys count as no work")
	}
}

// The search for a prime reads random blocks of the prime's size. So a memo that skipped a random number, and with it
// changed the meaning of a seed, would take the prime from the middle of a block.
func TestMemoizedKeyKeepsRandomNumbers(t *testing.T) {
	const block = 64
	stream, _ := textOfRun(t, 3, func() string {
		random := make([]byte, 1<<20)
		_, _ = rand.Read(random)
		return string(random)
	})
	prime, _ := textOfRun(t, 3, func() string {
		key, err := rsa.GenerateKey(rand.Reader, 2*8*block)
		if err != nil {
			panic(err)
		}
		return string(key.Primes[1].Bytes())
	})
	if at := strings.Index(stream, prime[1:block-1]) - 1; at%block != 0 { // the search sets bits at both ends
		t.Errorf("the prime is at byte %d of the random numbers, want a multiple of %d", at, block)
	}
}

// orderOfPointers returns the order of a map whose keys are pointers. That order depends on all pointers that the run has hashed.
func orderOfPointers() (text string) {
	numbers := map[*[4]int]bool{}
	for i := range 32 {
		numbers[&[4]int{i}] = true
	}
	for n := range numbers {
		text += fmt.Sprint(n[0], " ")
	}
	return text
}

func TestMemoizedPatterns(t *testing.T) {
	programs := map[string]func(){
		"compared": func() {
			if !reflect.DeepEqual(regexp.MustCompile(`^(a|b)c$`), regexp.MustCompile(`^(a|b)c$`)) {
				panic("two copies differ")
			}
		},
		"changed": func() {
			re := regexp.MustCompile(`(?P<name>a|ab)`)
			if re.FindString("ab") != "a" || re.SubexpNames()[1] != "name" {
				panic("a change of an earlier run has lasted")
			}
			re.Longest()
			re.SubexpNames()[1] = ""
		},
		"invalid": func() {
			if _, err := regexp.Compile(strings.Repeat("(", 3)); err == nil {
				panic("no error")
			}
		},
		"parser hashes pointers": func() { regexp.MustCompile(strings.Repeat("(a)", 600)) },
	}
	for name, compile := range programs {
		program := func() string {
			compile()
			return orderOfPointers()
		}
		first, _ := textOfRun(t, 1, program)
		if again, _ := textOfRun(t, 1, program); again != first {
			t.Errorf("%s: a map has the order %s in the second run, and %s in the first", name, again, first)
		}
	}
}
