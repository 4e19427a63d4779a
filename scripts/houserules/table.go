package main

import "strings"

// moduleRule says what a module may depend on beside the standard library.
type moduleRule struct {
	siblings []string // folder names of other modules
	external []string // module paths; a package below one is allowed too
	tests    []string // module paths that only test files may import
}

const gograph = "github.com/hmdsefi/gograph"

// pinned lists outside modules that the whole workspace holds at one version.
var pinned = map[string]string{gograph: "v0.7.0"}

// table is the module table: arrows point down only.
var table = map[string]moduleRule{
	"human":      {},
	"internal":   {siblings: []string{"human", "kernel", "strictjson"}},
	"kernel":     {},
	"strictjson": {},
	"simnet": {
		siblings: []string{"kernel"}, external: []string{gograph},
	},
	"simdisk": {
		siblings: []string{"kernel"},
	},
	"fault": {
		siblings: []string{"kernel", "simnet", "simdisk", "strictjson"},
	},
	"history": {
		siblings: []string{"strictjson"},
	},
	"check": {
		siblings: []string{"human", "history"}, external: []string{"github.com/anishathalye/porcupine"}, tests: []string{gograph},
	},
	"artifact": {
		siblings: []string{"human", "kernel", "fault", "history", "strictjson"},
	},
	"timeline": {
		siblings: []string{"human", "artifact", "kernel", "fault", "history"}, external: []string{gograph},
	},
	"shrink": {},
	"timeline/browsertest": {
		siblings: []string{"kernel", "history", "check", "artifact", "timeline"},
		external: []string{"github.com/chromedp/cdproto", "github.com/chromedp/chromedp"},
	},
	"simgo": {
		siblings: []string{"internal", "kernel", "simnet", "simdisk"},
	},
	"simgo/grpctest": {
		siblings: []string{"internal", "kernel", "fault", "history", "check", "faultline", "workload"},
		external: []string{"golang.org/x/sys", "google.golang.org/grpc", "google.golang.org/protobuf"},
	},
	"internal/runner": {
		siblings: []string{"human", "internal", "kernel", "shrink", "simnet", "simdisk", "simgo", "fault", "history", "artifact", "timeline"},
	},
	"faultline": {
		siblings: []string{"human", "internal", "internal/runner", "kernel", "simnet", "simdisk", "simgo", "fault", "history", "artifact", "timeline"},
	},
	"scenario": {
		siblings: []string{"human", "internal", "internal/runner", "kernel", "simdisk", "simgo", "fault", "history", "artifact", "faultline"},
	},
	"workload": {
		siblings: []string{"human", "internal", "internal/runner", "kernel", "simnet", "simgo", "fault", "history", "check", "faultline"},
	},
	"cmd-faultline": {
		siblings: []string{"human", "internal", "artifact", "timeline", "fault", "kernel", "simgo", "detvet"},
		external: []string{"github.com/BurntSushi/toml", "github.com/compose-spec/compose-go/v2", "github.com/google/pprof", "github.com/moby/buildkit", "github.com/moby/patternmatcher", "github.com/sirupsen/logrus", "go.yaml.in/yaml/v4", "mvdan.cc/sh/v3", "github.com/modelcontextprotocol/go-sdk", "github.com/nats-io/nats-server/v2", "github.com/nats-io/nats.go", "github.com/spf13/cobra", "github.com/spf13/pflag", "golang.org/x/sys", "golang.org/x/tools", "modernc.org/sqlite"},
		tests:    []string{"github.com/rogpeppe/go-internal"},
	},
	"detvet": {
		external: []string{"golang.org/x/tools", "github.com/golangci/plugin-module-register"},
	},
	"harness-clients": {
		siblings: []string{"kernel", "fault", "check", "faultline"},
		external: []string{"github.com/ThreeDotsLabs/watermill", "github.com/alicebob/miniredis/v2", "github.com/go-redsync/redsync/v4", "github.com/go-sql-driver/mysql", "github.com/jackc/pgx/v5", "github.com/redis/go-redis/v9", "golang.org/x/net", "google.golang.org/grpc", "google.golang.org/protobuf"},
	},
	"harness-etcd": {
		siblings: []string{"kernel", "simdisk", "fault", "check", "faultline", "workload"},
		external: []string{"go.etcd.io/etcd/api/v3", "go.etcd.io/etcd/client/pkg/v3", "go.etcd.io/etcd/client/v3", "go.etcd.io/etcd/server/v3", "go.uber.org/zap", "google.golang.org/grpc"},
	},
	"harness-etcdraft": {
		siblings: []string{"human", "internal", "kernel", "simnet", "simdisk", "fault", "history", "check", "faultline"},
		external: []string{"go.etcd.io/raft/v3", "google.golang.org/protobuf"},
	},
	"harness-hashicorpraft": {
		siblings: []string{"fault", "check", "faultline", "workload"},
		external: []string{"github.com/hashicorp/go-hclog", "github.com/hashicorp/raft", "github.com/hashicorp/raft-boltdb/v2", "github.com/hashicorp/raft-wal"},
	},
	"harness-nats": {
		siblings: []string{"fault", "faultline", "workload"},
		external: []string{"github.com/nats-io/nats-server/v2", "github.com/nats-io/nats.go"},
	},
	"harness-storage": {
		siblings: []string{"fault", "faultline"},
		external: []string{"github.com/cockroachdb/pebble/v2", "github.com/dgraph-io/badger/v4", "github.com/mattn/go-sqlite3", "github.com/tidwall/buntdb", "go.etcd.io/bbolt", "modernc.org/sqlite"},
	},
	"services/postgres": {
		siblings: []string{"internal", "internal/runner", "kernel", "simnet", "simgo", "fault", "faultline"},
	},
	"services/mysql": {
		siblings: []string{"internal", "internal/runner", "kernel", "simnet", "fault", "faultline"},
	},
	"services/redis": {
		siblings: []string{"human", "internal", "kernel", "simnet", "simgo", "fault", "faultline"}, external: []string{"github.com/alicebob/miniredis/v2"},
	},
	"services/kafka": {
		siblings: []string{"internal", "fault", "faultline"}, external: []string{"github.com/twmb/franz-go/pkg/kfake"},
	},
	"services/s3": {
		siblings: []string{"internal", "fault", "faultline"}, external: []string{"github.com/johannesboyne/gofakes3"},
	},
	"services/smtp": {
		siblings: []string{"internal/runner", "kernel", "simgo", "fault", "faultline"}, external: []string{"github.com/emersion/go-smtp", "github.com/emersion/go-sasl"},
	},
	"docs/examples/scenarios": {
		siblings: []string{"fault", "faultline", "scenario"},
	},
	"docs/examples/services": {
		siblings: []string{"artifact", "fault", "history", "check", "faultline", "scenario", "workload", "services/postgres", "services/mysql", "services/redis", "services/kafka", "services/s3"},
		external: []string{"github.com/antithesishq/antithesis-sdk-go", "github.com/aws/aws-sdk-go-v2", "github.com/aws/aws-sdk-go-v2/service/s3", "github.com/jackc/pgx/v5", "github.com/pressly/goose/v3", "github.com/redis/go-redis/v9",
			"github.com/go-sql-driver/mysql", "github.com/riverqueue/river", "github.com/riverqueue/river/riverdriver/riverpgxv5", "github.com/segmentio/kafka-go", "github.com/twmb/franz-go",
			"github.com/coder/websocket", "github.com/gorilla/websocket", "google.golang.org/grpc", "google.golang.org/protobuf"},
	},
	"docs": {
		siblings: []string{"kernel", "simnet", "simdisk", "fault", "history", "check", "artifact", "timeline", "faultline", "workload"},
		tests:    []string{"go.yaml.in/yaml/v3"},
	},
	"scripts": {
		external: []string{"golang.org/x/mod", "golang.org/x/tools", "github.com/evanw/esbuild"},
	},
}

// below reports whether path is the module or package root or lies below it.
func below(path, root string) bool {
	return path == root || strings.HasPrefix(path, root+"/")
}
