package setup

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir, all := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, all); err != nil {
		t.Fatal(err)
	}
	return dir
}

// contents returns the files in a directory. A directory has the text "/".
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		text := []byte("/")
		if err == nil && !d.IsDir() {
			text, err = os.ReadFile(filepath.Join(dir, name))
		}
		files[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// clone returns the files of a tiny faultline.
func clone() map[string]string {
	files := map[string]string{"LICENSE": "license", "faultline/a_test.go": "", "faultline/testdata/a": "", "faultline/nested/go.mod": ""}
	for _, name := range []string{"faultline", "fault", "check", "harness-etcd"} {
		files[name+"/go.mod"] = "module " + repository + name + "\n\ngo 1.26.0\n"
		files[name+"/a.go"] = "package a\n"
	}
	files["faultline/go.mod"] += "\nrequire " + repository + "fault v0.1.0\n"
	return files
}

const listener = "package main\n\nimport \"net\"\n\nfunc main() { net.Listen(\"tcp\", \":80\") }\n"

func shop(t *testing.T, more ...string) string {
	t.Helper()
	t.Setenv("GOWORK", "off")
	t.Setenv("GOPROXY", "off")
	files := map[string]string{"go.mod": "module example.com/shop/v2\n\ngo 1.21\n", "main.go": "package main\n", "store/store.go": "package store\n"}
	for ; len(more) > 0; more = more[2:] {
		files[more[0]] = more[1]
	}
	return tree(t, files)
}

func wantAll(t *testing.T, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("%s is missing in:\n%s", want, text)
		}
	}
}

func TestInit(t *testing.T) {
	dir := shop(t)
	o := Options{Dir: filepath.Join(dir, "store"), From: tree(t, clone()), TestDir: "simtest", Say: func(string) {}}
	before := contents(t, dir)
	if err := Init(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	got := contents(t, dir)
	wantAll(t, got["simtest/faultline_test.go"], `w.GoServer("app"`)
	wantAll(t, got["simtest/go.mod"], "fault => ../third_party/faultline/fault ", "faultline/faultline v0.1.0", "example.com/shop/v2 => ..")
	if mustRun(t, dir, "go", "mod", "tidy", "-C", "simtest", "-diff"); got["go.mod"] != before["go.mod"] {
		t.Errorf("go.mod has become %s", got["go.mod"])
	}
	for name, want := range map[string]bool{
		"LICENSE": true, ".gitattributes": true, "fault/a.go": true, "faultline/a_test.go": false, "faultline/testdata": false, "faultline/nested": false, "harness-etcd": false,
	} {
		if _, copied := got[copyDir+"/"+name]; copied != want {
			t.Errorf("%s was copied: %t", name, copied)
		}
	}

	for _, name := range []string{"simtest/faultline_test.go", copyDir + "/fault/a.go"} {
		got[name] += "// edited\n"
		if err := os.WriteFile(filepath.Join(dir, name), []byte(got[name]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := Init(t.Context(), o); err != nil || !maps.Equal(contents(t, dir), got) {
		t.Errorf("a second run has changed something: %v", err)
	}
	if o.Command = []string{".."}; Init(t.Context(), o) == nil {
		t.Error("a second run ignores its command line")
	}
}

// The go line must rise if the application's module has a test from an earlier release, or a test that imports faultline.
func TestRaisedGoLineIsNamed(t *testing.T) {
	for name, text := range map[string]string{
		"simtest/" + testFile: "package simtest\n",
		"store/store_test.go": "package store\n\nimport _ \"" + repository + "faultline\"\n",
	} {
		said := ""
		o := Options{Dir: shop(t, name, text), From: tree(t, clone()), TestDir: "simtest", Say: func(line string) { said += line }}
		if err := Init(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		wantAll(t, said, "raised the go line of go.mod from 1.21 to 1.26.0")
	}
}

// planned returns the test that Init would try first, and what Init says.
func planned(t *testing.T, o Options) (test, said string) {
	t.Helper()
	m := &module{ctx: t.Context(), root: o.Dir, testDir: filepath.Join(o.Dir, "simtest"), say: func(line string) { said += line + "\n" }}
	if err := errors.Join(m.mkdir(m.testDir), m.plan(o)); err != nil {
		t.Fatal(err)
	}
	test, err := m.writeTest("first_test.go.tmpl")
	if err != nil {
		t.Fatal(err)
	}
	return test, said
}

func TestChoosesServers(t *testing.T) {
	test, said := planned(t, Options{Dir: shop(t, "cmd/web_api/main.go", listener, "examples/chat/main.go", listener, "cmd/shopctl/main.go", listener)})
	wantAll(t, test, `w.Command("web-api", "../cmd/web_api")`)
	wantAll(t, said, "skipped ./examples/chat: its name", "skipped ./cmd/shopctl: its name", "skipped ./.: its code does not listen")
	if strings.Count(test, "w.Command(") != 1 {
		t.Error(test)
	}
}

func TestCommandLine(t *testing.T) {
	test, _ := planned(t, Options{Dir: shop(t, "conf/a.yml", "", "compose.yaml", "not read"), Command: []string{"A=1", ".", "--config=conf/a.yml", `"quoted"`}})
	wantAll(t, test, `w.Command("shop", "..", "--config=conf/a.yml", "\"quoted\""). Env( "A=1", ). Copy("../conf/a.yml", "/conf/a.yml"). Ready(`)
}

func TestCompose(t *testing.T) {
	t.Setenv("TOKEN", "from the shell")
	test, said := planned(t, Options{Dir: shop(t, "cmd/api/main.go", listener, "cmd/worker/main.go", "package main\n", "conf/api.yml", "", "static/a", "", "sql/1.sql", "",
		"Dockerfile", "FROM golang AS build\nENV CGO_ENABLED=0\nRUN go build -o /server \\\n ./cmd/api\nFROM scratch\nENV MODE=image ADDR=\":80\"\nCOPY static /static\nENTRYPOINT [\"/server\"]\nCMD [\"help\"]\n",
		"compose.yaml", `
services:
  web:
    build: .
    command: serve --name "a b"
    environment: {MODE: compose, BROKER: "broker:29092", TOKEN: "${TOKEN:-none}"}
    env_file: missing.env
    deploy: {replicas: 2}
    ports: ["8000:80"]
    volumes: ["./conf/api.yml:/etc/api.yml:ro", "data:/data", ".:/src"]
    configs: [greeting]
    cap_add: [NET_ADMIN]
    depends_on: {worker: {condition: service_completed_successfully}, db: {condition: service_started}}
  worker:
    image: example.com/shop/worker:1
    hostname: jobs
    entrypoint: [sh, -c, "sleep 1 && exec worker -v"]
  db: {image: "postgres:17", environment: [POSTGRES_USER=shop], volumes: ["./sql:/docker-entrypoint-initdb.d"]}
  cache: {image: redis, command: redis-server --requirepass s3cret --appendonly yes, container_name: shop-cache}
  broker: {image: apache/kafka}
  broker2: {image: apache/kafka}
  files: {image: quay.io/minio/minio, environment: ["MINIO_DEFAULT_BUCKETS=one:public,two"]}
  proxy: {image: nginx}
  debug: {image: busybox, profiles: [debug]}
volumes: {data: {}}
configs: {greeting: {content: hello}}
`)})
	wantAll(t, test,
		`postgres.Add(w, "db", postgres.Options{User: "shop", Database: "shop", Migrations: "../sql"})`,
		`redis.Add(w, "cache", redis.Options{Password: "s3cret", Persistent: true}) w.Alias("shop-cache", `,
		`kafka.Add(w, "broker", kafka.Options{Port: 29092}) w.Alias("broker2", `,
		`s3.Add(w, "files", s3.Options{Port: 9000, Buckets: []string{"one", "two"}})`,
		`workerCmd := w.Command("jobs", "../cmd/worker", "-v"). Alias("worker"). Job() w.Commands(2, "web", "../cmd/api", "serve", "--name", "a b").`,
		`Env( "ADDR=:80", "BROKER=broker:29092", "MODE=compose", "TOKEN=none", ). Copy("../static", "/static"). Copy("../conf/api.yml", "/etc/api.yml"). Dir("/data"). Dir("/src"). `+
			`File("/greeting", "hello"). StartAfter(workerCmd.Nodes()...). Ready(faultline.Listens(80))`, `addClient(w, "web-1", dial, "web-1:80")`)
	wantAll(t, said, "left out the service proxy", "left out the service debug", "left out of web: missing.env", "left out of web: the mount at /src",
		"left out of web: cap_add", "left out of worker: the shell")
}

func TestComposeDetails(t *testing.T) {
	const stages = "FROM golang AS build\nWORKDIR /src\nFROM debian AS base\nARG P=81\nENV PORT=$P\nWORKDIR /app\nFROM --platform=linux/amd64 base AS last\n"
	for _, c := range []struct{ dockerfile, settings, others, want string }{
		{dockerfile: "CMD exec ./shop -p $PORT -h ${HOST:-any}", want: `"..", "-p", "81", "-h", "any"). Env( "PORT=81", ). WorkDir("/app")`},
		{dockerfile: "COPY --chown=1 a.yml sql/1.sql ./", want: `Copy("../a.yml", "/app/a.yml"). Copy("../sql/1.sql", "/app/1.sql")`},
		{dockerfile: "COPY --from=build /src/sql db", want: `Copy("../sql", "/app/db")`},
		{dockerfile: "COPY . .", want: "left out of shop: the image's copy of ."},
		{dockerfile: `ENTRYPOINT ["/server"]`, settings: "command: --data /var/lib/shop -v", want: `"..", "--data", "/var/lib/shop", "-v")`},
		{settings: `command: [sh, -ec, " echo é && shop 'a?b&c' $$PORT 2>&1"]`, want: `"..", "a?b&c", "81")`},
		{settings: "environment: [KEY]", want: "the variable KEY, which has no value"},
		{settings: `volumes: ["./data:/data"]`, want: `Dir("/data")`},
		{settings: `volumes: ["..:/all", "/etc/passwd:/etc/users"]`, want: "left out of shop: the mount at /etc/users"},
		{others: `db: {image: postgres, volumes: ["./sql/1.sql:/docker-entrypoint-initdb.d/1.sql"]}`, want: `Migrations: "../sql/1.sql"`},
		{others: `db: {image: postgres}, up: {image: migrate/migrate, depends_on: [db], volumes: ["./sql:/m"]}`, want: `Migrations: "../sql"`},
	} {
		dir := shop(t, "a.yml", "", "sql/1.sql", "", "data/live.db", "", ".gitignore", "data", "Dockerfile", stages+c.dockerfile,
			"compose.yaml", "services: {shop: {build: ., "+c.settings+"}, "+c.others+"}")
		mustRun(t, dir, "git", "init", "--quiet")
		test, said := planned(t, Options{Dir: dir})
		wantAll(t, test+said, c.want)
	}
}

func TestFailureChangesNothing(t *testing.T) {
	broken := clone()
	broken["fault/a.go"] += "\nimport _ \"example.invalid/absent\"\n" // go get fails after the copy
	for want, o := range map[string]Options{
		"example.invalid/absent": {From: tree(t, broken), TestDir: "simtest"},
		"no git URL that works":  {From: filepath.Join(t.TempDir(), "absent"), TestDir: "simtest"},
		"--from takes":           {From: "v0.0.99", TestDir: "simtest"},
		"has Go files already":   {From: "v0.1.0", TestDir: "store"},
		"no main package":        {From: "v0.1.0", TestDir: "simtest", Command: []string{"./store"}},
		"correct the file":       {From: "v0.1.0", TestDir: "simtest", Compose: "main.go"},
		"is not in the module":   {From: "v0.1.0", TestDir: "../simtest"},
	} {
		o.Dir, o.Say = shop(t), func(string) {}
		before := contents(t, o.Dir)
		if err := Init(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
		if after := contents(t, o.Dir); !maps.Equal(before, after) {
			t.Errorf("%s: the module has changed: %q", want, after)
		}
	}
}
