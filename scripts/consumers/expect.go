package main

const (
	gograph   = "github.com/hmdsefi/gograph"
	porcupine = "github.com/anishathalye/porcupine"
)

// others in a row of brings stands for what the libraries under test have in their module
// graphs, most of which is never built.
const others = "others"

// brings lists, for each module, every module that a user gets with it: folder
// names for those of this repository, paths for others. It is exact: a user
// who gets more, or less, fails the proof.
var brings = map[string][]string{
	"human":      {"human"},
	"kernel":     {"kernel"},
	"strictjson": {"strictjson"},
	"history":    {"history", "strictjson"},
	"check":      {"check", "human", "history", "strictjson", gograph, porcupine},
	"simnet":     {"simnet", "kernel", gograph},
	"simdisk":    {"simdisk", "kernel"},
	"fault":      {"fault", "simnet", "simdisk", "kernel", "strictjson", gograph},
	"artifact":   {"artifact", "human", "fault", "simnet", "simdisk", "kernel", "history", "strictjson", gograph},
	"timeline":   {"timeline", "human", "artifact", "fault", "simnet", "simdisk", "kernel", "history", "strictjson", gograph},
	"shrink":     {"shrink"},
	"simgo":      {"simgo", "human", "internal", "simnet", "simdisk", "kernel", "strictjson", gograph},
	"faultline":  withFaultline(),
	"harness-etcdraft": withFaultline("harness-etcdraft",
		"go.etcd.io/raft/v3", "google.golang.org/protobuf",
		// What the tests of the harness and of raft need is in the module graph;
		// nothing of it is built.
		"check", porcupine,
		"github.com/cockroachdb/datadriven", "github.com/davecgh/go-spew", "github.com/golang/protobuf", "github.com/google/go-cmp",
		"github.com/pmezard/go-difflib", "github.com/stretchr/testify", "gopkg.in/yaml.v3"),
	"detvet": {"detvet", "github.com/golangci/plugin-module-register", "golang.org/x/tools", "golang.org/x/mod", "golang.org/x/sync",
		// What the tests of x/tools need is in the module graph; nothing of it is built.
		"github.com/google/go-cmp", "github.com/yuin/goldmark", "golang.org/x/net", "golang.org/x/sys", "golang.org/x/telemetry"},
	"harness-clients": withFaultline("harness-clients", "check", others),
	"harness-etcd": withFaultline("harness-etcd", "workload", "check", porcupine,
		"go.etcd.io/etcd/client/v3", "go.etcd.io/etcd/server/v3", others),
	"harness-hashicorpraft": withFaultline("harness-hashicorpraft", "workload", "check", porcupine,
		"github.com/hashicorp/raft", "github.com/hashicorp/raft-boltdb/v2", "github.com/hashicorp/raft-wal", others),
	"harness-nats": withFaultline("harness-nats", "workload", "check", porcupine,
		"github.com/nats-io/nats-server/v2", "github.com/nats-io/nats.go", others),
	"harness-storage":   withFaultline("harness-storage", others),
	"services/postgres": withFaultline("services/postgres"),
	"services/mysql":    withFaultline("services/mysql"),
	"services/redis":    withFaultline("services/redis", others),
	"services/kafka":    withFaultline("services/kafka", others),
	"services/s3":       withFaultline("services/s3", others),
	"scenario":          withFaultline("scenario"),
	"workload":          withFaultline("workload", "check", porcupine),
	"services/smtp":     withFaultline("services/smtp", others),
	"docs":              withFaultline("docs", "check", "workload", porcupine, "go.yaml.in/yaml/v3"),
}

// withFaultline returns the modules that come with the module faultline, and more modules.
func withFaultline(more ...string) []string {
	return append(more, "faultline", "human", "internal", "internal/runner",
		"shrink", "timeline", "artifact", "fault", "simnet", "simdisk", "simgo", "kernel", "history", "strictjson", gograph)
}

// commands maps each module that is got with go install to its main package,
// whose last element is the name of the program.
var commands = map[string]string{
	"cmd-faultline": "faultline",
}

// testsOnly lists the modules that nobody gets by themselves: they hold tests alone, or
// what other modules share.
var testsOnly = map[string]bool{
	"docs/examples/services":  true,
	"docs/examples/scenarios": true,
	"internal":                true,
	"internal/runner":         true,
	"simgo/grpctest":          true,
	"timeline/browsertest":    true,
}
