package detvet

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// ban refuses functions and methods by their full names, or all functions of packages.
type ban struct {
	rule     string
	names    []string
	packages []string // import paths; a trailing /... means those below too
	except   []string // names that stay allowed
	why      string   // follows the name of the function
}

const cryptoRand = "draws from the machine if Options.NoCryptoSeed is set: use Rand of the node"

var bans = []ban{
	{
		rule: "wall-clock",
		names: []string{
			"time.Now", "time.Since", "time.Until", "uuid.NewV7",
		},
		why: "reads the real clock, which no seed repeats: use Now or Monotonic of the node",
	},
	{
		rule: "wall-clock",
		names: []string{
			"time.Sleep", "time.After", "time.AfterFunc", "time.NewTimer", "time.NewTicker", "time.Tick",
		},
		why: "waits in real time: use the node's NewTimerFunc or AfterFunc, or Sleep of a proc",
	},
	{
		rule: "wall-clock",
		names: []string{
			"context.WithTimeout", "context.WithTimeoutCause", "context.WithDeadline", "context.WithDeadlineCause",
		},
		why: "ends in real time: use a timer of the node, or a call with a timeout such as RecvTimeout of a proc",
	},
	{
		rule:     "global-rand",
		packages: []string{"math/rand", "math/rand/v2"},
		except:   []string{"New", "NewSource", "NewZipf", "NewPCG", "NewChaCha8"},
		why:      "draws from a source that the seed does not decide: use Rand of the node",
	},
	{
		rule:     "crypto-rand",
		names:    []string{"uuid.New", "uuid.NewV4"},
		packages: []string{"crypto/rand"},
		why:      cryptoRand,
	},
	{
		rule:     "global-rand",
		names:    []string{"(*hash/maphash.Hash).Sum64", "(*hash/maphash.Hash).Sum"},
		packages: []string{"hash/maphash"},
		why:      "hashes with a seed that differs in each process: use hash/fnv or crypto/sha256",
	},
	{
		rule:  "goroutine",
		names: []string{"(*sync.WaitGroup).Go", "(*golang.org/x/sync/errgroup.Group).Go", "(*golang.org/x/sync/errgroup.Group).TryGo"},
		why:   "starts a goroutine, whose turns no seed decides: use Go of the node",
	},
	{
		rule:  "goroutine",
		names: []string{"runtime.SetFinalizer", "runtime.AddCleanup"},
		why:   "runs code when the garbage collector decides to: release the value where its use ends",
	},
	{
		rule: "blocking",
		names: []string{
			"(*sync.Mutex).Lock", "(*sync.RWMutex).Lock", "(*sync.RWMutex).RLock", "(sync.Locker).Lock",
			"(*sync.WaitGroup).Wait", "(*sync.Cond).Wait", "(*golang.org/x/sync/errgroup.Group).Wait",
		},
		why: "can block the whole simulation: node code runs one piece at a time and needs no lock; wait for a kernel.Signal in a proc",
	},
	{
		rule:  "environment",
		names: []string{"os.Exit"},
		why:   "ends the whole test: return from the proc, or panic to report a failure",
	},
	{
		rule:     "environment",
		packages: []string{"os", "os/...", "io/ioutil", "syscall", "plugin"},
		except:   []string{"IsExist", "IsNotExist", "IsPermission", "IsTimeout", "IsPathSeparator", "NewSyscallError", "Expand"},
		why:      "reaches the real machine: use Disk of the node for files, and pass settings in when you make the program",
	},
	{
		rule: "environment",
		names: []string{
			"path/filepath.Abs", "path/filepath.EvalSymlinks", "path/filepath.Glob", "path/filepath.Walk", "path/filepath.WalkDir",
		},
		why: "reads the real disk: use Disk of the node",
	},
	{
		rule: "environment",
		names: []string{
			"net/http.Get", "net/http.Head", "net/http.Post", "net/http.PostForm", "net/http.ListenAndServe",
			"net/http.ListenAndServeTLS", "net/http.Serve", "net/http.ServeTLS", "net/smtp.Dial", "net/smtp.SendMail", "net/rpc.Dial", "net/rpc.DialHTTP",
			"(*net/http.Client).Do", "(*net/http.Client).Get", "(*net/http.Client).Head", "(*net/http.Client).Post", "(*net/http.Client).PostForm",
			"(*net/http.Server).ListenAndServe", "(*net/http.Server).Serve",
			"(*net.Dialer).Dial", "(*net.Dialer).DialContext", "(*net.ListenConfig).Listen", "(*net.ListenConfig).ListenPacket",
		},
		packages: []string{"net"},
		except: []string{
			"CIDRMask", "IPv4", "IPv4Mask", "JoinHostPort", "ParseCIDR", "ParseIP", "ParseMAC", "SplitHostPort",
			"TCPAddrFromAddrPort", "UDPAddrFromAddrPort", "Pipe",
		},
		why: "reaches the real network: use Send or Streams of the node",
	},
	{
		rule:  "environment",
		names: []string{"runtime.NumCPU", "runtime.GOMAXPROCS", "runtime.NumGoroutine", "runtime.ReadMemStats"},
		why:   "differs between machines and runs: pass a fixed number in when you make the program",
	},
	{
		rule:  "map-range",
		names: []string{"(reflect.Value).MapRange", "(*sync.Map).Range"},
		why:   "visits entries in an order that differs in each run: keep a map or a slice of your own and sort its keys",
	},
	{
		rule:  "address",
		names: []string{"(reflect.Value).Pointer", "(reflect.Value).UnsafeAddr"},
		why:   "returns an address, which differs in each run: give the value a number",
	},
	{
		rule:  "global-state",
		names: []string{"(*sync.Pool).Get"},
		why:   "returns a used value or a new one, as the garbage collector decides: make a new value, or keep a list of free ones in a field",
	},
}

// checkUse reports each use of a banned function, also where it is only named, such as
// in a field for the clock.
func (c *checker) checkUse(stack []ast.Node) {
	id, ok := stack[len(stack)-1].(*ast.Ident)
	if !ok {
		return
	}
	if v, ok := c.TypesInfo.Uses[id].(*types.Var); ok && v.Pkg() != nil && v.Pkg().Path() == "crypto/rand" {
		c.report(id, "crypto-rand", "rand.Reader "+cryptoRand)
	}
	fn, ok := c.TypesInfo.Uses[id].(*types.Func)
	if !ok || fn.Pkg() == nil {
		return
	}
	for _, b := range bans {
		if b.refuses(fn) {
			c.report(id, b.rule, shortName(fn)+" "+b.why, c.replaceUse(fn, stack)...)
			return
		}
	}
}

// shortName returns names such as time.Now and sync.Mutex.Lock.
func shortName(fn *types.Func) string {
	owner := fn.Pkg().Name()
	if recv := fn.Signature().Recv(); recv != nil {
		owner = strings.TrimPrefix(types.TypeString(recv.Type(), (*types.Package).Name), "*")
	}
	return owner + "." + fn.Name()
}

// refuses reports whether the ban covers a function.
func (b ban) refuses(fn *types.Func) bool {
	if slices.Contains(b.names, fn.FullName()) {
		return true
	}
	if fn.Signature().Recv() != nil || slices.Contains(b.except, fn.Name()) {
		return false // the value came from a function that is reported
	}
	return slices.ContainsFunc(b.packages, func(want string) bool {
		root, deep := strings.CutSuffix(want, "/...")
		return fn.Pkg().Path() == root || deep && strings.HasPrefix(fn.Pkg().Path(), root+"/")
	})
}
