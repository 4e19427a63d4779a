package testprogram

import (
	"os"
	"time"
)

// These variables are set while the package is initialized, and each is used in another way later.
//
//faultline:allow package-var it stands for the code of users
var (
	neverAgain   int
	onlyRead     int
	setAgain     int
	setByMethod  int
	setByPointer int
	setLater     int

	pointer *int
)

type setter struct{}

// init is no init function.
//
//go:noinline
func (setter) init(v int) { setByMethod = v }

//go:noinline
func set(v int) { setAgain = v }

func init() {
	pid := os.Getpid()
	neverAgain, onlyRead, setByPointer, setLater, pointer = pid, pid, pid, pid, &setByPointer
	set(pid)
	if os.Getenv("SLOW_INIT") == "" {
		return
	}
	go func() {
		time.Sleep(5 * time.Millisecond)
		setLater = -pid
	}()
	time.Sleep(time.Millisecond) // other processes initialize meanwhile
	check(neverAgain == pid, "another process has changed a variable during initialization")
}

// Initialized panics when a variable that an init function has set loses its value, or a later one.
func Initialized() {
	pid := os.Getpid()
	time.Sleep(time.Millisecond)
	set(-pid)
	setter{}.init(-pid)
	*pointer = -pid
	time.Sleep(10 * time.Millisecond)
	got, want := [...]int{-onlyRead, setAgain, setByMethod, setByPointer, setLater}, -pid
	check(got == [...]int{want, want, want, want, want}, "the variables are %v, want %d in each", got, want)
}
