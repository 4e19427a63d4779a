package testbinary

import "testing"

// C code that calls Go on a thread of its own ends the test with what to do.
func TestForeignThread(t *testing.T) {
	m := newModule(t, map[string]string{
		"go.mod": "module example.com/store\n\ngo 1.27.0\n\nrequire github.com/hmdsefi/faultline/kernel v0.1.0\n",
		"thread/thread.go": `package thread

/*
#include <pthread.h>
extern void called(void);
static void *run(void *x) { called(); return x; }
static void start(void) { pthread_t t; pthread_create(&t, 0, run, 0); pthread_join(t, 0); }
static int three(void) { return 3; }
*/
import "C"

//export called
func called() {}

func Three() int { return int(C.three()) }

func Start() { C.start() }
`,
		"thread/thread_test.go": `package thread_test

import (
	"testing"
	"time"

	"example.com/store/thread"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

func run(t *testing.T, main func()) {
	testbinary.Continue(t, simgo.Available())
	cfg := kernel.Config{}
	rt, err := simgo.New(&cfg)
	if err != nil {
		t.Fatal(err)
	}
	sim := kernel.New(cfg)
	sim.AddNode("n1", rt.Main(main))
	rt.Run(func() { sim.RunFor(time.Second) })
	if f := sim.Failure(); f != nil {
		t.Fatal(f)
	}
}

func TestCall(t *testing.T) {
	run(t, func() {
		if thread.Three() != 3 {
			panic("C code works differently")
		}
	})
}

func TestThread(t *testing.T) { run(t, thread.Start) }
`,
	})
	out, status := m.run("go", "test", "-mod=mod", "-count=1", "-v", "./thread") // simgo may require a later kernel
	m.check(out, status, 1, "--- PASS: TestCall", "--- FAIL: TestThread", "fatal error: faultline: C code has called Go on a thread that it has started itself", "replace the C code in the test")
}
