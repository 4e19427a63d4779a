// Command programs runs small programs in a simulation and prints a hash of what each
// has done, which must be the same on every machine and with every Go release. With
// -kills it kills goroutines in every kind of wait instead.
package main

import (
	"context"
	crand "crypto/rand"
	"flag"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand"
	"os"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// programs write what they do to w.
var programs = []struct {
	name string
	main func(w io.Writer)
}{
	{"goroutines", goroutines},
	{"select", selects},
	{"mutex", mutexes},
	{"maps", maps},
	{"timers", timers},
	{"random", random},
	{"cond", conds},
	{"pool", pools},
	{"static keys", staticKeys},
	{"closures", closures},
	{"variable keys", variableKeys},
	{"deferred cancels", deferredCancels},
}

var (
	seeds = flag.Uint64("seeds", 3, "run each program with this many seeds")
	kills = flag.Uint64("kills", 0, "kill this many goroutines")
)

func main() {
	flag.Bool("storm", false, "collect garbage all the time, on a goroutine that stands still during simulations")
	flag.Parse()
	if storm {
		door.separate(nil, nil) // that is what stops such goroutines
	}
	if door == nil {
		fmt.Fprintln(os.Stderr, "programs: build with the overlay of simgo")
		os.Exit(1)
	}
	if *kills > 0 {
		killAll(*kills)
		return
	}
	for _, p := range programs {
		for seed := range *seeds {
			h := fnv.New64a()
			turns, digest := simulate(seed, int64(10*time.Second), func() { p.main(h) }, func() { p.main(io.Discard) })
			fmt.Printf("%s seed %d: output %016x, %d turns %016x\n", p.name, seed, h.Sum64(), turns, digest)
		}
	}
}

// killAll runs simulations until so many goroutines were killed.
func killAll(atLeast uint64) {
	killed := uint64(0)
	for seed := uint64(0); killed < atLeast; seed++ {
		n, err := kill(seed)
		if err != nil {
			fmt.Fprintf(os.Stderr, "programs: seed %d: %v\n", seed, err)
			os.Exit(1)
		}
		killed += n
	}
	fmt.Println("killed at least", atLeast, "goroutines")
}

func goroutines(w io.Writer) {
	results := make(chan int)
	for i := range 20 {
		go func() {
			for range i % 5 {
				time.Sleep(time.Duration(i) * time.Microsecond)
			}
			results <- i
		}()
	}
	for range 20 {
		fmt.Fprintln(w, <-results)
	}
}

func selects(w io.Writer) {
	a, b, c := make(chan int, 100), make(chan int, 100), make(chan int)
	for i := range 100 {
		a <- i
		b <- -i
	}
	go func() {
		for i := range 10 {
			c <- i
			time.Sleep(time.Millisecond)
		}
	}()
	for range 210 {
		select {
		case v := <-a:
			fmt.Fprintln(w, "a", v)
		case v := <-b:
			fmt.Fprintln(w, "b", v)
		case v := <-c:
			fmt.Fprintln(w, "c", v)
		}
	}
}

func mutexes(w io.Writer) {
	var mu sync.RWMutex
	var done sync.WaitGroup
	value := 0
	for i := range 10 {
		done.Go(func() {
			for range 10 {
				mu.RLock()
				old := value
				mu.RUnlock()
				mu.Lock()
				value = old + i
				fmt.Fprintln(w, i, value)
				mu.Unlock()
			}
		})
	}
	done.Wait()
}

func maps(w io.Writer) {
	type point struct{ x, y int }
	pointers, ints, strings, mixed := map[*point]int{}, map[int]int{}, map[string]int{}, map[any]int{}
	for i := range 100 {
		p := &point{i, i}
		pointers[p], ints[i], strings[fmt.Sprint(i)] = i, i, i
		mixed[i], mixed[p], mixed[point{i, i}], mixed[fmt.Sprint(i)] = i, i, i, i
	}
	for range 3 {
		for _, v := range pointers {
			fmt.Fprint(w, v, " ")
		}
		for _, v := range ints {
			fmt.Fprint(w, v, " ")
		}
		for _, v := range strings {
			fmt.Fprint(w, v, " ")
		}
		for _, v := range mixed {
			fmt.Fprint(w, v, " ")
		}
	}
	var shared sync.Map
	for i := range 100 {
		shared.Store(i, i)
	}
	shared.Range(func(k, _ any) bool {
		fmt.Fprint(w, k, " ")
		return true
	})
}

func timers(w io.Writer) {
	start := time.Now()
	for i := range 10 {
		time.AfterFunc(time.Duration(i%3)*time.Second, func() { fmt.Fprintln(w, i, time.Since(start)) })
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	tick := time.NewTicker(time.Second)
	for {
		select {
		case t := <-tick.C:
			fmt.Fprintln(w, t.UTC(), t.Sub(start))
		case <-ctx.Done():
			fmt.Fprintln(w, ctx.Err(), time.Since(start))
			return
		}
	}
}

// deferredCancels stalls in deferred calls, which the compiler makes in another way for the race detector.
func deferredCancels(w io.Writer) {
	request := func(n int) int {
		_, cancel := context.WithCancel(context.Background())
		defer cancel()
		if n%2 == 0 {
			return 0
		}
		return n
	}
	for n := range 2000 {
		began := time.Now()
		request(n)
		fmt.Fprintln(w, time.Since(began))
		time.Sleep(4 * time.Millisecond)
	}
}

func random(w io.Writer) {
	var done sync.WaitGroup
	for range 5 {
		done.Go(func() {
			b := make([]byte, 8)
			_, _ = crand.Read(b)
			fmt.Fprintln(w, rand.Int(), rand.Intn(10), b)
		})
	}
	done.Wait()
}

func conds(w io.Writer) {
	var mu sync.Mutex
	ready := sync.NewCond(&mu)
	queue := []int{}
	var done sync.WaitGroup
	for i := range 5 {
		done.Go(func() {
			for range 4 {
				mu.Lock()
				for len(queue) == 0 {
					ready.Wait()
				}
				fmt.Fprintln(w, i, queue[0])
				queue = queue[1:]
				mu.Unlock()
			}
		})
	}
	for i := range 20 {
		mu.Lock()
		queue = append(queue, i)
		ready.Signal()
		mu.Unlock()
		time.Sleep(time.Millisecond)
	}
	done.Wait()
}

// pools tells which buffer a worker gets from a pool.
func pools(w io.Writer) {
	type buffer struct{ number, uses int }
	var made atomic.Int64
	buffers := sync.Pool{New: func() any { return &buffer{number: int(made.Add(1))} }}
	var done sync.WaitGroup
	for i := range 10 {
		done.Go(func() {
			for range 5 {
				b := buffers.Get().(*buffer)
				b.uses++
				fmt.Fprintln(w, i, *b)
				time.Sleep(time.Duration(i) * time.Microsecond)
				buffers.Put(b)
			}
		})
	}
	done.Wait()
}

// staticKeys tells the order of maps whose keys point into the binary, to addresses that
// depend on the build.
func staticKeys(w io.Writer) {
	types, errs := map[reflect.Type]int{}, map[error]int{}
	var shared sync.Map
	for i, v := range []any{0, "", 0.0, false, []int{}, [4]int{}, map[int]int{}, io.EOF, time.Second, flag.CommandLine, os.Args} {
		types[reflect.TypeOf(v)] = i
		shared.Store(reflect.TypeOf(v), i)
	}
	for i, err := range []error{io.EOF, io.ErrUnexpectedEOF, io.ErrClosedPipe, io.ErrShortWrite, os.ErrNotExist, os.ErrClosed, context.Canceled} {
		errs[err] = i
		shared.Store(err, -i)
	}
	for _, i := range types {
		fmt.Fprint(w, i, " ")
	}
	for _, i := range errs {
		fmt.Fprint(w, i, " ")
	}
	shared.Range(func(_, i any) bool {
		fmt.Fprint(w, i, " ")
		return true
	})
}

var (
	spin, charm, beauty, truth int
	flavors                    [20]int
)

// variableKeys tells the order of maps whose keys point at package variables and parts of them.
func variableKeys(w io.Writer) {
	ints, mixed := map[*int]int{&spin: 1, &charm: 2, &beauty: 3, &truth: 4}, map[any]int{&flavors: 1}
	var shared sync.Map
	for i := range flavors {
		ints[&flavors[i]], mixed[&flavors[i]] = 10+i, 10+i
		shared.Store(&flavors[i], i)
	}
	for _, i := range ints {
		fmt.Fprint(w, i, " ")
	}
	for _, i := range mixed {
		fmt.Fprint(w, i, " ")
	}
	shared.Range(func(_, i any) bool {
		fmt.Fprint(w, i, " ")
		return true
	})
}

// closures locks a mutex where builds differ in what the compiler inlines and what it calls
// the function.
func closures(w io.Writer) {
	var l embedded
	var done sync.WaitGroup
	for i := range 10 {
		done.Go(func() {
			for range 10 {
				once := sync.OnceValue(func() int { return l.add(i) })
				fmt.Fprintln(w, i, once(), locked(&l, func() int { return i })(), l.wait())
			}
		})
	}
	done.Wait()
}

// embedded has the methods of its mutex, which the compiler makes.
type embedded struct {
	sync.Mutex
	value int
}

func (l *embedded) add(i int) int {
	l.Lock()
	defer l.Unlock()
	l.value += i
	return l.value
}

// wait unlocks a mutex that is locked at its end, as a condition does.
func (l *embedded) wait() int {
	l.Lock()
	defer l.Unlock()
	func() {
		l.Unlock()
		defer l.Lock()
	}()
	return l.value
}

// locked calls f with a lock. It is short enough for the compiler to inline it.
func locked(l sync.Locker, f func() int) func() int {
	return func() int {
		l.Lock()
		v := f()
		l.Unlock()
		return v
	}
}
