package testbinary

import (
	"io"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// PrintIfStopped sets the text that the [Terminal] gets if a signal ends the running test, whose log is lost
// then. Each call replaces the text, and "" withdraws it. This function may change in any release.
//
// A child process leaves the text with its parent, which also prints it if the child crashes.
func PrintIfStopped(text string) {
	if isChild {
		protocol.Send(os.Stdout, protocol.IfStopped, strconv.Quote(text))
		return
	}
	ifStopped.set(text)
}

var ifStopped stopText //faultline:allow package-var it changes no run, and is about the whole process

// stopText is a text that is printed before a signal ends the process.
type stopText struct {
	mu      sync.Mutex
	text    string
	signals chan os.Signal // nil while there is no text
}

func (s *stopText) set(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text = text
	switch {
	case text != "" && s.signals == nil:
		s.signals = make(chan os.Signal, 1)
		for _, ending := range []os.Signal{os.Interrupt, syscall.SIGTERM} {
			if !signal.Ignored(ending) {
				signal.Notify(s.signals, ending)
			}
		}
		go s.await(s.signals)
	case text == "" && s.signals != nil:
		signal.Stop(s.signals)
		close(s.signals)
		s.signals = nil
	}
}

// await prints the text at the first signal, and then lets that signal have its usual effect.
func (s *stopText) await(signals <-chan os.Signal) {
	got, ok := <-signals
	if !ok {
		return
	}
	s.flush()
	if self, err := os.FindProcess(os.Getpid()); err != nil || self.Signal(got) != nil {
		os.Exit(1) // Windows cannot send signals
	}
}

// flush prints the text, and withdraws it.
func (s *stopText) flush() {
	s.mu.Lock()
	if s.text != "" {
		_, _ = io.WriteString(Terminal(), s.text)
		s.text = ""
	}
	s.mu.Unlock()
	s.set("")
}
