package testprogram

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"math"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"strconv"
	"sync"
	"text/template"
	"time"
	"unique"
	"unsafe"
	"weak"
)

// Object is what the keys of [Orders] point at.
type Object struct{ ID int }

// Exposed is the state of a program that an observer can reach.
type Exposed struct {
	Objects []*Object       // the program uses these as keys soon
	Map     map[*Object]int // and adds them to this map
	SyncMap *sync.Map       // and to this one
	Pool    *sync.Pool
}

// Surroundings are what [Orders] gets from its test.
type Surroundings struct {
	Tell    func(what string, order any)
	Expose  func(*Exposed)
	Visit   func()    // calls the simulator, as a system call does
	Fixture []*Object // objects that outlive the run
}

// Orders tells every order and every random value that a program can observe, again and again.
func Orders(s Surroundings) {
	for round := 0; ; round++ {
		s.usesCaches()
		for _, size := range []int{8, 12, 1000} {
			if size < 1000 || round == 0 {
				s.rangesOverMaps(size)
			}
		}
		s.sharesObjects()
		s.selects()
		s.startsGoroutines()
		s.cancels()
		time.Sleep(10 * time.Millisecond)
	}
}

// usesCaches draws a number after calls that fill a cache of the standard library, once in a real process.
func (s Surroundings) usesCaches() {
	type record struct{ A, B, C *Object }
	text, _ := json.Marshal(record{})
	var out bytes.Buffer
	_ = template.Must(template.New("").Parse(`{{len .}}`)).Execute(&out, text) // it cannot fail
	s.Visit()
	s.Tell("random number", rand.Uint64())
}

func (s Surroundings) rangesOverMaps(size int) {
	type pair struct {
		name   string
		object *Object
	}
	array := make([]Object, size)
	tellOrders(s, "int", size, func(i int) int { return i })
	tellOrders(s, "int32", size, func(i int) int32 { return int32(i) })
	tellOrders(s, "string", size, strconv.Itoa)
	tellOrders(s, "float", size, func(i int) float64 { return float64(i) / 3 })
	tellOrders(s, "NaN", size, func(int) float64 { return math.NaN() })
	tellOrders(s, "pointer and NaN", size, func(i int) [2]any { return [2]any{&Object{i}, math.NaN()} })
	tellOrders(s, "pointer", size, func(i int) *Object { return &Object{i} })
	tellOrders(s, "pointer into an array", size, func(i int) *Object { return &array[i] })
	tellOrders(s, "pointer to a fixture", size, func(i int) *Object { return s.Fixture[i] })
	tellOrders(s, "unsafe pointer", size, func(i int) unsafe.Pointer { return unsafe.Pointer(&Object{i}) })
	tellOrders(s, "channel", size, func(int) chan int { return make(chan int) })
	tellOrders(s, "struct", size, func(i int) pair { return pair{"a", &Object{i}} })
	tellOrders(s, "array", size, func(i int) [2]*Object { return [2]*Object{s.Fixture[0], {i}} })
	tellOrders(s, "large array", size, func(i int) [20]*Object { return [20]*Object{19: {i}} })
	tellOrders(s, "error", size, func(int) error { return errors.New("the same text") })
	tellOrders(s, "mixed interface", size, func(i int) any { return []any{i, &Object{i}, pair{"b", &Object{i}}}[i%3] })
	tellOrders(s, "type", size, func(i int) reflect.Type { return reflect.ArrayOf(i, reflect.TypeFor[Object]()) })
	tellOrders(s, "address", size, func(i int) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}) })
	tellOrders(s, "time", size, func(i int) time.Time { return time.Unix(0, 0).In(time.FixedZone("zone", i)) })
	tellOrders(s, "unique value", size, unique.Make[int])
	tellOrders(s, "unique pointer", size, func(i int) unique.Handle[any] { return unique.Make[any](&Object{i}) })
	tellOrders(s, "weak pointer", size, func(i int) weak.Pointer[Object] { return weak.Make(&Object{i}) })
}

// tellOrders tells the order of a map and of a sync.Map, also after some keys have made room for others.
func tellOrders[K comparable](s Surroundings, kind string, size int, key func(i int) K) {
	what := fmt.Sprint(size, " keys: ", kind)
	onStack := map[K]int{}
	var shared sync.Map
	add := func(i int) K {
		k := key(i)
		onStack[k] = i
		shared.Store(k, i)
		return k
	}
	var order []int
	s.Visit()
	for i := range size {
		if k := add(i); i%4 == 0 {
			delete(onStack, k)
			shared.Delete(k)
		}
	}
	s.Visit()
	for i := 0; i < size; i += 4 {
		add(i)
	}
	onHeap := make(map[K]int, size)
	for k, i := range onStack {
		order, onHeap[k] = append(order, i), i
	}
	for i := range maps.Values(maps.Clone(onHeap)) {
		order = append(order, i)
	}
	s.Tell(what, order)

	order = order[:0]
	for _, i := range shared.Range {
		order = append(order, i.(int))
	}
	s.Tell(what+" in a sync.Map", order)
}

// sharesObjects lets an observer see objects before the program hashes them.
func (s Surroundings) sharesObjects() {
	e := &Exposed{Map: map[*Object]int{}, SyncMap: new(sync.Map), Pool: &sync.Pool{New: func() any { return &Object{-1} }}}
	for i := range 40 {
		e.Objects = append(e.Objects, &Object{i})
	}
	s.Expose(e)
	seed := maphash.MakeSeed()
	var hashes []uint64
	for _, o := range e.Objects {
		s.Visit()
		e.Map[o] = o.ID
		e.SyncMap.Store(o, o.ID)
		e.Pool.Put(o)
		var h maphash.Hash
		h.SetSeed(seed)
		maphash.WriteComparable(&h, o.ID)
		maphash.WriteComparable(&h, o)
		hashes = append(hashes, h.Sum64(), maphash.Comparable[any](seed, o))
	}
	s.Tell("hashes", hashes)

	var inMap, inSyncMap, inPool []int
	for _, i := range e.Map {
		inMap = append(inMap, i)
	}
	for _, i := range e.SyncMap.Range {
		inSyncMap = append(inSyncMap, i.(int))
	}
	for range e.Objects {
		s.Visit()
		inPool = append(inPool, e.Pool.Get().(*Object).ID)
	}
	s.Tell("exposed map", inMap)
	s.Tell("exposed sync.Map", inSyncMap)
	s.Tell("pool", inPool)

	forgotten := &Object{1}
	s.Expose(&Exposed{Objects: []*Object{forgotten}})
	s.Visit()
	s.Expose(nil)
	pointer := weak.Make(forgotten)
	time.Sleep(time.Millisecond)
	s.Tell("weak pointer is alive", pointer.Value() != nil)
}

func (s Surroundings) selects() {
	a, b, c := make(chan int), make(chan int), make(chan int)
	close(a)
	close(b)
	close(c)
	var order []int
	for range 20 {
		s.Visit()
		select {
		case <-a:
			order = append(order, 0)
		case <-b:
			order = append(order, 1)
		case <-c:
			order = append(order, 2)
		}
	}
	s.Tell("select", order)
}

// startsGoroutines tells the order in which goroutines wake up at one instant, and what each of them draws.
func (s Surroundings) startsGoroutines() {
	var (
		all   sync.WaitGroup
		mu    sync.Mutex
		order []int
	)
	for i := range 8 {
		s.Visit()
		all.Go(func() {
			time.Sleep(time.Millisecond)
			mu.Lock()
			defer mu.Unlock()
			order = append(order, i, rand.IntN(100))
		})
	}
	all.Wait()
	s.Tell("goroutines", order)
}

// cancels tells the order in which package context cancels the children that it keeps in a map.
func (s Surroundings) cancels() {
	const children = 12
	ctx, cancel := context.WithCancel(context.Background())
	canceled := make(chan int)
	for i := range children {
		context.AfterFunc(ctx, func() { canceled <- i })
	}
	s.Visit()
	cancel()
	var order []int
	for range children {
		order = append(order, <-canceled)
	}
	s.Tell("canceled contexts", order)
}
