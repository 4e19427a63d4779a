package unit

import (
	"flag"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// A simulated process has its own flags. Tests look up those of package testing, and some libraries take
// test.v as the sign that they run in a test. So each process gets copies of them.

// testingFlag is a flag of package testing.
type testingFlag struct {
	name, usage string
	value       string
	ofType      any // a value of the flag's type; nil for a string
}

// testingFlags returns the flags of package testing. Most have their default values, because a replay is started with
// other flags than a search. It must first be called outside of a simulated process.
var testingFlags = sync.OnceValue(func() (list []testingFlag) {
	flag.VisitAll(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") {
			return
		}
		copied := testingFlag{name: f.Name, usage: f.Usage, value: f.DefValue}
		if getter, ok := f.Value.(flag.Getter); ok {
			copied.ofType = getter.Get()
		}
		switch f.Name {
		case "test.v":
			copied.ofType, copied.value = false, strconv.FormatBool(testing.Verbose())
		case "test.short":
			copied.value = strconv.FormatBool(testing.Short())
		case "test.parallel":
			copied.value = strconv.Itoa(processors)
		}
		list = append(list, copied)
	})
	return list
})

// defineFlags does to the flags of the calling process what [testing.Init] does.
func defineFlags(list []testingFlag) {
	for _, f := range list {
		if flag.Lookup(f.name) != nil { // the tests have defined it, with a name like those of package testing
			continue
		}
		switch f.ofType.(type) { // the values are valid, because package flag has formatted them
		case bool:
			flag.Bool(f.name, f.value == "true", f.usage)
		case int:
			n, _ := strconv.Atoi(f.value)
			flag.Int(f.name, n, f.usage)
		case uint:
			n, _ := strconv.Atoi(f.value)
			flag.Uint(f.name, uint(n), f.usage)
		case time.Duration:
			d, _ := time.ParseDuration(f.value)
			flag.Duration(f.name, d, f.usage)
		default:
			flag.String(f.name, f.value, f.usage)
		}
	}
}

// refuseChangedFlags panics if TestMain has changed a flag that decides what runs. Package testing does not read the copies.
func refuseChangedFlags(list []testingFlag) {
	for _, f := range list {
		switch f.name {
		case "test.run", "test.skip", "test.short", "test.parallel", "test.count", "test.cpu", "test.list":
			if now := flag.Lookup(f.name); now != nil && now.Value.String() != f.value {
				panic(RefusalPrefix + "TestMain changes the flag -" + f.name)
			}
		}
	}
}

// parseFlags parses the flags of the tests unless TestMain has, as M.Run does. It prints no usage.
func parseFlags() error {
	if len(os.Args) == 1 || hasParsed() {
		return nil
	}
	flag.CommandLine.Init(os.Args[0], flag.ContinueOnError)
	flag.CommandLine.SetOutput(io.Discard)
	return flag.CommandLine.Parse(os.Args[1:])
}

// hasParsed reports whether TestMain has parsed the arguments. [flag.Parsed] is true in every simulated process.
func hasParsed() bool {
	parsed := flag.NArg() > 0
	flag.Visit(func(f *flag.Flag) { parsed = parsed || !strings.HasPrefix(f.Name, "test.") })
	return parsed
}
