// Command app describes everything that could differ between two of its releases.
package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"expvar"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"unsafe"

	"app/model"
	"app/same"

	"example.com/dep"
)

var (
	version = "none"
	once    = flag.Bool("print", false, "print the description and exit")
	_       = expvar.NewInt("registered once")
)

func main() {
	flag.Parse()
	if *once {
		describe(os.Stdout)
		return
	}
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { describe(w) })
	http.HandleFunc("/version", func(w http.ResponseWriter, _ *http.Request) {
		motd, _ := os.ReadFile("/etc/app/motd")
		fmt.Fprint(w, version, " ", model.Label, " ", string(motd))
	})
	panic(http.ListenAndServe(":80", nil))
}

// long has a shape whose name the compiler replaces by a hash.
type long struct {
	Aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, Bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb, Cccccccccccccccccccccccccccccccccccccccc model.Key
	Dddddddddddddddddddddddddddddddddddddddd, Eeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeeee, Ffffffffffffffffffffffffffffffffffffffff model.Key
	Gggggggggggggggggggggggggggggggggggggggg, Hhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhh, Iiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiii model.Key
	N                                                                                                                            int
}

func describe(w io.Writer) {
	say := func(values ...any) { fmt.Fprintln(w, values...) }
	item := model.Item{Name: "item"}
	say(model.Embedded, model.Inits, model.Table[0], dep.Scale(2), unsafe.Sizeof(item))
	say((&dep.Box[int]{Value: 7}).Get(), (&dep.Box[model.Item]{Value: item}).Get(), reflect.TypeFor[dep.Box[string]]().Size())

	keys := []model.Key{{Name: "b"}, {Name: "a"}}
	slices.SortFunc(keys, func(a, b model.Key) int { return strings.Compare(a.Name, b.Name) })
	set := map[model.Key]model.Item{keys[0]: item, keys[1]: {}}
	runtime.GC()
	say(keys[0].Name, slices.Index(keys, keys[1]), len(maps.Clone(set)), set[keys[0]], any(keys[0]) == any(keys[1]))
	longs := []long{{N: 2}, {N: 1}}
	slices.Reverse(longs)
	say(longs[0].N, slices.Index(longs, long{N: 2}))

	var pointer atomic.Pointer[model.Item]
	pointer.Store(&item)
	wrapper := same.Wrapper{Item: pointer.Load(), After: keys[1]}
	anonymous := struct{ model.Item }{item}
	for _, s := range []fmt.Stringer{item, &item, wrapper, anonymous} {
		_, isItem := s.(model.Item)
		bound := s.String
		say(bound(), isItem, reflect.TypeOf(s), reflect.TypeOf(s).Size(), reflect.TypeOf(s).Method(0).Name)
	}
	_, isSlice := reflect.MakeSlice(reflect.SliceOf(reflect.TypeOf(item)), 1, 1).Interface().([]model.Item)
	say(same.Last(wrapper), isSlice, reflect.TypeOf(item).PkgPath())

	text, err := json.Marshal(item)
	say(string(text), err)
	gob.Register(model.Key{})
	var wire bytes.Buffer
	var in, out any = keys[0], nil
	err = gob.NewEncoder(&wire).Encode(&in)
	say(err, bytes.Contains(wire.Bytes(), []byte("app/model.Key")), gob.NewDecoder(&wire).Decode(&out), in == out)
}
