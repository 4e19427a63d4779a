package testprogram

import (
	"context"
	"errors"
	"expvar"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Script is a small concurrent program without data races: a list of operations for each goroutine.
type Script [][]Operation

// Operation is a step of a script. On chooses one of two objects. Within is done while a lock is held, or by
// a new goroutine.
type Operation struct {
	Name   string
	On     int
	Within []Operation
}

// themes are sets of operations that meet on the same objects.
var themes = [][]string{
	{"load", "add", "swap", "lock", "lock", "go"},
	{"lock", "lock", "tryLock", "load", "add", "sleep"},
	{"lock", "lock", "send", "receive", "add", "load"},
	{"readLock", "readLock", "writeLock", "writeLock", "load", "add", "tryReadLock"},
	{"send", "send", "trySend", "receive", "tryReceive", "either", "either", "length", "close"},
	{"finish", "await", "poll", "awaitOrReceive", "send", "add", "load", "nudge"},
	{"send", "send", "receive", "receive", "add", "load"},
	{"sendOrAwait", "sendOrAwait", "awaitOrReceive", "awaitOrReceive", "finish", "receive", "tryReceive", "add"},
	{"awaitOrTimer", "receiveOrTimer", "finish", "send", "resetTimer", "stopTimer", "sleep"},
	{"condWait", "condWait", "signal", "broadcast", "lock"},
	{"once", "once", "load", "add", "lock"},
	{"groupGo", "groupGo", "groupWait", "groupAdd", "groupDone", "load", "add"},
	{"groupGo", "groupWait", "load", "add"},
	{"sleep", "sleep", "stopTimer", "resetTimer", "awaitTimer", "stopFunc", "load"},
	{"cancel", "contextErr", "awaitContext", "contextOrReceive", "derive", "afterFunc", "send"},
	{"create", "stat", "remove", "load", "add"},
	{"count", "counted", "mapStore", "mapLoad", "setenv", "getenv", "load", "add"},
}

// instantThemes are further themes, in which no time needs to pass.
var instantThemes = [][]string{
	{"lock", "lock", "tryLock", "load", "add"},
	{"poolGet", "poolPut", "poolBorrow", "poolBorrow", "load", "add"},
	{"cleanUp", "cleanUp", "contextErr", "mapLoad", "lookTwice", "lookTwice"},
	{"setenvInTest", "getenv", "getenv", "getenv"},
	{"zeroFunc", "zeroFunc", "stopZeroFunc", "stopZeroFunc", "load", "zeroContext", "zeroSleep"},
	{"zeroTimer", "zeroTimer", "pollTimer", "pollTimer", "stopTimer", "briefTimer"},
	{"printBoth", "countBoth", "stopAll", "lookTwice", "addWide", "loadHalf"},
	{"goroutines", "goroutines", "finish", "await", "load", "add"},
}

// timedThemes have durations that a stall can exceed.
var timedThemes = [][]string{
	{"nap", "nap", "load", "add", "lock", "tryLock"},
	{"nap", "send", "receiveSoon", "receiveSoon", "tryReceive", "either"},
	{"longNap", "receiveLater", "trySend", "add"},
	{"nap", "funcSoon", "load", "add", "go"},
}

// NewScript returns a random script.
func NewScript(seed uint64) Script { return newScript(seed, themes) }

// NewInstantScript returns a random script that never waits for time to pass, so it is quick on a real machine.
func NewInstantScript(seed uint64) Script {
	isUnfit := func(theme []string) bool { // a stray Done can crash the process
		return slices.Contains(theme, "sleep") || slices.Contains(theme, "groupDone")
	}
	return newScript(seed, slices.Concat(instantThemes, instantThemes, slices.DeleteFunc(slices.Clone(themes), isUnfit)))
}

// NewTimedScript returns a random script with short sleeps and timeouts.
func NewTimedScript(seed uint64) Script { return newScript(seed, timedThemes) }

func newScript(seed uint64, themes [][]string) Script {
	r := rand.New(rand.NewPCG(seed, 0))
	theme := themes[seed%uint64(len(themes))]
	var draw func(depth int) Operation
	draw = func(depth int) Operation {
		o := Operation{Name: theme[r.IntN(len(theme))], On: r.IntN(3) / 2}
		if nests := strings.HasSuffix(o.Name, "ock") || strings.HasSuffix(o.Name, "Go") || o.Name == "go" || o.Name == "once"; nests && depth < 2 && r.IntN(3) > depth {
			o.Within = []Operation{draw(depth + 1)}
		}
		return o
	}
	script := make(Script, 2+r.IntN(2))
	for i := range script {
		for range 1 + r.IntN(3) {
			script[i] = append(script[i], draw(0))
		}
	}
	return script
}

// Host is what a script needs from the runtime that it runs on.
type Host struct {
	Go    func(f func())           // starts a goroutine, which must not run before Start has returned
	Yield func()                   // is called between the steps of a goroutine
	Test  func(f func(*testing.T)) // runs a test, with its cleanups
	Dir   string                   // for files
	Late  time.Duration            // when the timers of the script are due
}

// stage has the objects of a script.
type stage struct {
	Host
	values   [2]atomic.Int32
	mutexes  [2]sync.Mutex
	locked   [2]int
	rw       sync.RWMutex
	written  int
	channels [2]chan int
	done     [2]chan struct{}
	cond     *sync.Cond
	once     sync.Once
	first    int
	group    sync.WaitGroup
	timer    *time.Timer
	function *time.Timer
	ctx      context.Context
	cancel   context.CancelFunc
	counter  expvar.Int
	table    sync.Map
	sum      expvar.Float
	wide     atomic.Uint64
	pool     sync.Pool
	others   int // goroutines that are not the script's
}

// Start starts the goroutines of a script. It returns a function that says what each operation has
// returned, for when all goroutines have ended or wait.
func (script Script) Start(host Host) (outcome func() string) {
	s := &stage{
		Host:     host,
		channels: [2]chan int{make(chan int), make(chan int, 1)},
		done:     [2]chan struct{}{make(chan struct{}), make(chan struct{})},
		timer:    time.NewTimer(host.Late),
	}
	s.cond = sync.NewCond(&s.mutexes[0])
	s.function = time.AfterFunc(host.Late, func() { s.Yield(); s.values[0].Add(100) })
	s.ctx, s.cancel = context.WithCancel(context.Background())
	if strings.Contains(fmt.Sprint(script), "goroutines") { // a count gives every goroutine one more place to switch
		s.others = runtime.NumGoroutine()
	}
	s.pool.Put(true) //nolint:staticcheck // an outcome prints the value
	s.table.Store(0, "first")
	results := make([]any, 1000)
	for i, operations := range script {
		host.Go(func() {
			for k, o := range operations {
				s.do(o, 100*i+10*k, results)
			}
		})
	}
	return func() string {
		var b strings.Builder
		for id, result := range results {
			if result != nil {
				fmt.Fprintf(&b, "%d:%v ", id, result)
			}
		}
		return b.String()
	}
}

// do does an operation, and stores its result or its panic under its ID.
func (s *stage) do(o Operation, id int, results []any) {
	defer func() {
		if v := recover(); v != nil {
			results[id] = v
		}
	}()
	s.Yield()
	defer s.Yield()
	within := func() {
		s.Yield()
		for _, inner := range o.Within {
			s.do(inner, id+1, results)
		}
	}
	kinds := []func(Operation, int, func()) any{
		s.useMemory, s.useLocks, s.useChannels, s.useTime, s.useLibrary, s.useShortTimes, s.useHiddenSteps,
	}
	for _, try := range kinds {
		if result := try(o, id, within); result != nil {
			results[id] = result
			return
		}
	}
	panic("unknown operation " + o.Name)
}

func (s *stage) useMemory(o Operation, id int, within func()) any {
	switch v := &s.values[o.On]; o.Name {
	case "load":
		return v.Load()
	case "add":
		return v.Add(1)
	case "swap":
		return v.CompareAndSwap(0, int32(id+1))
	case "go":
		go within()
	case "groupGo":
		s.group.Go(within)
	case "groupAdd":
		s.group.Add(1)
	case "groupDone":
		s.group.Done()
	case "groupWait":
		s.group.Wait()
	case "once":
		s.once.Do(func() { s.first = id; within() })
		return s.first
	default:
		return nil
	}
	return true
}

func (s *stage) useLocks(o Operation, _ int, within func()) any {
	switch mu := &s.mutexes[o.On]; o.Name {
	case "lock", "tryLock":
		if o.Name == "lock" {
			mu.Lock()
		} else if !mu.TryLock() {
			return false
		}
		defer mu.Unlock()
		s.locked[o.On]++
		within()
		return s.locked[o.On]
	case "readLock", "tryReadLock":
		if o.Name == "readLock" {
			s.rw.RLock()
		} else if !s.rw.TryRLock() {
			return false
		}
		defer s.rw.RUnlock()
		within()
		return s.written
	case "writeLock":
		s.rw.Lock()
		defer s.rw.Unlock()
		s.written++
		within()
		return s.written
	case "condWait":
		s.cond.L.Lock()
		defer s.cond.L.Unlock()
		s.cond.Wait()
		s.locked[0]++
		return s.locked[0]
	case "signal":
		s.cond.Signal()
	case "broadcast":
		s.cond.Broadcast()
	default:
		return nil
	}
	return true
}

func (s *stage) useChannels(o Operation, id int, _ func()) any {
	switch c, done := s.channels[o.On], s.done[o.On]; o.Name {
	case "send":
		c <- id + 1
	case "receive":
		return <-c
	case "length":
		return len(s.channels[1])
	case "close":
		close(c)
	case "finish":
		close(done)
	case "await":
		<-done
	case "trySend":
		return choose(c, id+1, nil, nil, false)
	case "tryReceive":
		return choose(nil, 0, c, nil, false)
	case "either":
		return choose(s.channels[1-o.On], id+1, c, nil, true)
	case "poll":
		return choose(nil, 0, nil, done, false)
	case "awaitOrReceive":
		return choose(nil, 0, s.channels[0], done, true)
	case "sendOrAwait":
		return choose(s.channels[0], id+1, nil, done, true)
	case "nudge":
		select {
		case done <- struct{}{}:
		default:
			return false
		}
	default:
		return nil
	}
	return true
}

// choose is a select on those of its channels that are not nil.
func choose(to chan<- int, message int, from <-chan int, done <-chan struct{}, blocks bool) any {
	if blocks {
		select {
		case to <- message:
			return "sent"
		case v := <-from:
			return v
		case <-done:
			return "done"
		}
	}
	select {
	case to <- message:
		return "sent"
	case v := <-from:
		return v
	case <-done:
		return "done"
	default:
		return false
	}
}

func (s *stage) useTime(o Operation, _ int, _ func()) any {
	switch o.Name {
	case "sleep":
		time.Sleep(time.Second)
	case "stopTimer":
		return s.timer.Stop()
	case "resetTimer":
		return s.timer.Reset(time.Duration(o.On) * time.Second)
	case "awaitTimer":
		return (<-s.timer.C).Second()
	case "awaitOrTimer":
		select {
		case <-s.done[o.On]:
		case <-s.timer.C:
			return false
		}
	case "receiveOrTimer":
		select {
		case v := <-s.channels[o.On]:
			return v
		case <-s.timer.C:
			return false
		}
	case "stopFunc":
		return s.function.Stop()
	case "cancel":
		s.cancel()
	case "contextErr":
		return s.ctx.Err() != nil
	case "awaitContext":
		<-s.ctx.Done()
	case "contextOrReceive":
		return choose(nil, 0, s.channels[0], s.ctx.Done(), true)
	case "derive":
		child, cancel := context.WithCancel(s.ctx)
		defer cancel()
		return child.Err() != nil
	case "afterFunc":
		return context.AfterFunc(s.ctx, func() {})()
	default:
		return nil
	}
	return true
}

func (s *stage) useLibrary(o Operation, id int, _ func()) any {
	switch file := filepath.Join(s.Dir, "file"); o.Name {
	case "create":
		f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL, 0o600)
		return err == nil && f.Close() == nil
	case "stat":
		_, err := os.Stat(file)
		return errors.Is(err, os.ErrNotExist)
	case "remove":
		return os.Remove(file) == nil
	case "count":
		s.counter.Add(1)
	case "counted":
		return s.counter.Value()
	case "mapStore":
		old, _ := s.table.Swap(o.On, id)
		return fmt.Sprint(old)
	case "mapLoad":
		v, _ := s.table.Load(o.On)
		return fmt.Sprint(v)
	case "setenv":
		return os.Setenv("SCRIPT", fmt.Sprint(id)) == nil
	case "getenv":
		return os.Getenv("SCRIPT")
	default:
		return nil
	}
	return true
}
