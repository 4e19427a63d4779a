package main

import (
	"flag"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"
)

var shelf, runs int

func TestMain(m *testing.M) {
	flag.Func("shelf", "a flag that only TestMain defines", func(value string) (err error) {
		shelf, err = strconv.Atoi(value)
		return err
	})
	left = 1
	os.Exit(m.Run())
}

func TestFreshState(t *testing.T) {
	if runs++; runs != 1 || left != 1 || shelf != 7 {
		t.Errorf("%d runs, %d left, shelf %d", runs, left, shelf)
	}
}

func TestClockMoves(t *testing.T) {
	if time.Since(time.Now()) <= 0 {
		t.Error("no time has passed")
	}
}

func TestSubtests(t *testing.T) {
	t.Parallel()
	t.Run("fine", func(t *testing.T) { t.Parallel() })
	t.Run("broken", func(t *testing.T) { t.Fatal("it is not skipped") })
}

func TestOldLoopVariables(t *testing.T) {
	var all []*int
	for i := 0; i < 2; i++ {
		all = append(all, &i)
	}
	if all[0] != all[1] {
		t.Error("the module has lost its language version")
	}
}

func TestTestdata(t *testing.T) {
	if text, err := os.ReadFile("testdata/item.txt"); string(text) != "apples\n" {
		t.Errorf("got %q, %v", text, err)
	}
	if err := os.WriteFile("testdata/item.txt", []byte("pears"), 0o600); err != nil { // on the private disk
		t.Error(err)
	}
}

func TestSkip(t *testing.T) { t.Skip("not today") }

func TestChildProcess(t *testing.T) {
	if err := exec.Command("/bin/true").Run(); err != nil {
		t.Fatal(err)
	}
}

func TestAllocations(t *testing.T) { testing.AllocsPerRun(1, func() {}) }

func TestLastItem(t *testing.T) {
	sold := make(chan bool)
	go func() { sold <- sell() }()
	go func() { sold <- sell() }()
	if a, b := <-sold, <-sold; a && b {
		t.Error("sold 2 of 1")
	}
}
