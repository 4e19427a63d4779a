package setup

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/firsttest"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/setuptest"
)

// The tests of this file build applications, which takes minutes.

func needsBuilds(t *testing.T) {
	t.Helper()
	if os.Getenv("END_TO_END") == "" {
		t.Skip("END_TO_END=1 builds applications with the simulated runtime")
	}
	t.Setenv("GOWORK", "")
	t.Setenv("FAULTLINE_PROGRAMS", "required")
}

// initWithClone runs Init with the library of this repository, and returns what it says.
func initWithClone(t *testing.T, o Options) (said string, err error) {
	t.Helper()
	o.From, o.TestDir, o.Say = repo.Absolute(".", "../../.."), "simtest", func(line string) { said += line + "\n" }
	o.FromOwn = true
	err = Init(t.Context(), o)
	t.Log(said)
	return said, err
}

// mustInit is initWithClone for an application that must run. Init must say each of the texts.
func mustInit(t *testing.T, o Options, wants ...string) {
	t.Helper()
	said, err := initWithClone(t, o)
	if err != nil {
		t.Fatal(err)
	}
	setuptest.WantAll(t, said, wants...)
}

// passes checks that the test in a module is tidy and passes without warnings, and that most of its operations succeed.
func passes(t *testing.T, dir string) {
	t.Helper()
	setuptest.MustRun(t, dir, "go", "mod", "tidy", "-C", "simtest", "-diff")
	out := setuptest.MustRun(t, dir, "go", "test", "-C", "simtest", "-v", "-timeout=30m")
	match := regexp.MustCompile(`operations: \d+ ok \((\d+)%\).*`).FindStringSubmatch(out)
	if match == nil {
		t.Fatal(out)
	}
	// A recovered panic is the application's own. PocketBase has one if its installer finds the database closed.
	hasWarning := strings.Count(out, "WARNING") > strings.Count(out, "has recovered a panic")
	if percent, _ := strconv.Atoi(match[1]); percent <= 50 || hasWarning {
		t.Error(out)
	}
	t.Log(match[0])
}

const server = `package main

import (
	"log"
	"net/http"
	"os"

	"example.com/lib"
)

func main() {
	if len(os.Args) > 1 {
		log.Fatal("no database was given")
	}
	http.HandleFunc("GET /orders", func(http.ResponseWriter, *http.Request) {})
	log.Fatal(http.ListenAndServe(lib.Address, nil))
}
`

func oldWorkspace(t *testing.T) string {
	t.Helper()
	return setuptest.Tree(t, map[string]string{
		"go.work":     "go 1.22\n\nuse ./app\nuse ./lib\n",
		"app/go.mod":  "module example.com/app\r\n\r\ngo 1.22\r\n",
		"app/main.go": server,
		"lib/go.mod":  "module example.com/lib\n\ngo 1.22\n",
		"lib/lib.go":  "package lib\n\nconst Address = \":7070\"\n",
	})
}

// The test passes for a colleague who checks the workspace out as Git for Windows does.
func TestWorkspaceAndCRLF(t *testing.T) {
	needsBuilds(t)
	dir, colleague := oldWorkspace(t), t.TempDir()
	before := contents(t, dir)
	mustInit(t, Options{Dir: filepath.Join(dir, "app")}, "gets /orders on port 7070")
	after := contents(t, dir)
	for name, text := range before {
		if after[name] != text {
			t.Errorf("%s has changed", name)
		}
	}
	setuptest.MustRun(t, filepath.Join(dir, "app"), "go", "mod", "tidy", "-C", "simtest", "-diff")
	setuptest.MustRun(t, dir, "sh", "-ec", `git init -q; git add -A; git -c core.autocrlf=true checkout-index -a --prefix="$0/"`, colleague)
	setuptest.MustRun(t, filepath.Join(colleague, "app"), "go", "test", "-C", "simtest", "-short")
}

func TestCommandThatExits(t *testing.T) {
	needsBuilds(t)
	dir := filepath.Join(oldWorkspace(t), "app")
	said, err := initWithClone(t, Options{Dir: dir, Command: []string{".", "serve"}})
	match := regexp.MustCompile(`(?s)no database was given.*edit simtest/faultline_test.go:(\d+)`).FindStringSubmatch(said)
	if !errors.Is(err, ErrTestFails) || match == nil {
		t.Fatalf("got %v, want %v with the program's message and the line to edit", err, ErrTestFails)
	}
	line, _ := strconv.Atoi(match[1])
	if got := strings.Split(contents(t, dir)["simtest/"+firsttest.TestFile], "\n")[line-1]; !strings.Contains(got, `w.Command("app", "..", "serve")`) {
		t.Errorf("the line to edit is %s", got)
	}
}

// The application needs Kafka, MinIO, Redis, a job, a working directory, and templates that only its source names.
func TestStandIns(t *testing.T) {
	needsBuilds(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/orders")); err != nil {
		t.Fatal(err)
	}
	setuptest.MustRun(t, dir, "go", "mod", "tidy")
	mustInit(t, Options{Dir: dir}, "gets /order on port 7000", "seed runs example.com/orders/cmd/seed as a job")
	passes(t, dir)
}

// The application has a build tag, a job, a worker, files that only its code names, a mail catcher and NATS.
// The example in the generated test then finds its bug, and passes without it.
func TestFromDeploymentToPromise(t *testing.T) {
	needsBuilds(t)
	t.Setenv("TEASHOP_BROKEN", "a variable of the developer's shell")
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/teashop")); err != nil {
		t.Fatal(err)
	}
	setuptest.MustRun(t, dir, "git", "init", "--quiet")
	mustInit(t, Options{Dir: dir},
		"app-install runs example.com/teashop as a job",
		"app runs example.com/teashop; its client gets /, /orders/ on port 7000",
		"worker runs example.com/teashop, without a client",
		"nats runs github.com/nats-io/nats-server/v2@v2.14.4",
		"app connects to traces, which the test lacks")
	edit(t, dir, `(?m)^// (func TestScenario|\t|})`, "$1", `Options{Duration`, "Options{Seeds: 10, Duration",
		`POST /login`, "$0?user=ann",
		`(?s)api.Step\("POST /orders".*"GET /orders"\)`, `api.Step("PUT /orders/1", "tea"); api.Read("GET /orders/")`)
	setuptest.MustRun(t, dir, "go", "test", "-C", "simtest")
	edit(t, dir, `"serve"`, `"serve-without-sync"`)
	out, _ := setuptest.Output(dir, "go", "test", "-C", "simtest", "-run=TestScenario")
	setuptest.WantAll(t, out, "finding 1, ", ": PUT /orders/1 ")
}

// Developers start the application with go run, beside the containers of its dependencies.
func TestApplicationOnLocalhost(t *testing.T) {
	needsBuilds(t)
	dir := setuptest.Tree(t, map[string]string{
		"go.mod":       "module example.com/app\n\ngo 1.27\n",
		"compose.yaml": "services: {mail: {image: mailhog/mailhog, ports: ['2525:1025']}}",
		"main.go": `package main

import (
	"net/http"
	"net/smtp"
)

func main() {
	if _, err := smtp.Dial("localhost:2525"); err != nil {
		panic(err)
	}
	http.HandleFunc("/ping", func(http.ResponseWriter, *http.Request) {})
	panic(http.ListenAndServe("localhost:3000", nil))
}`,
	})
	mustInit(t, Options{Dir: dir}, "publishes its port 3000 as port 80", "gets /ping on port 80")
}

// The repository has no deployment. Its developers export a .env file, run Redis and PostgreSQL, and migrate by hand.
func TestNoDeployment(t *testing.T) {
	needsBuilds(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/notes")); err != nil {
		t.Fatal(err)
	}
	setuptest.MustRun(t, dir, "git", "init", "--quiet")
	setuptest.MustRun(t, dir, "go", "mod", "tidy")
	mustInit(t, Options{Dir: dir},
		`trying again with "serve"`,
		"trying again with the variables of example.env",
		`added postgres as services/postgres with the options {User: "ann", Database: "notes"}`,
		`added cache as services/redis with the options {Password: "sesame"}`,
		"the test applies the migrations in migrations",
		"its client gets /notes on port 7000")
}

// A made-up URL or key stays only where it lets the program start.
func TestURLFromTheShell(t *testing.T) {
	needsBuilds(t)
	dir := setuptest.Tree(t, map[string]string{
		"go.mod": "module example.com/app\n\ngo 1.27\n",
		"compose.yaml": `services:
  web: {image: app, environment: [APP_SECRET, HOOK_URL, SITE_URL, JWT_SECRET], ports: ["80:80"]}
  broken: {image: app, environment: [OTHER_URL], ports: ["81:80"]}`,
		"main.go": `package main

import (
	"net/http"
	"os"
)

func main() {
	if os.Getenv("SITE_URL") == "" || os.Getenv("JWT_SECRET") == "" {
		os.Exit(1)
	}
	panic(http.ListenAndServe(":80", nil))
}`,
	})
	if _, err := initWithClone(t, Options{Dir: dir}); !errors.Is(err, ErrTestFails) {
		t.Fatalf("got %v, want %v", err, ErrTestFails)
	}
	test := contents(t, dir)["simtest/"+firsttest.TestFile]
	setuptest.WantAll(t, test, `"SITE_URL=http://web:80"`, "JWT_SECRET=")
	setuptest.WantNone(t, test, "OTHER_URL", "HOOK_URL", "APP_SECRET")
}

// The application has no compose file, so init learns of its database from its login.
func TestMySQLApplication(t *testing.T) {
	needsBuilds(t)
	if !strings.Contains(os.Getenv("INSTALLED"), "mysql") {
		t.Skip("set INSTALLED=mysql")
	}
	sums, err := os.ReadFile("../../../docs/examples/services/go.sum")
	if err != nil {
		t.Fatal(err)
	}
	dir := setuptest.Tree(t, map[string]string{
		"go.mod": "module example.com/app\n\ngo 1.27\n\n" +
			"require github.com/go-sql-driver/mysql v1.11.0\nrequire filippo.io/edwards25519 v1.2.0\n",
		"go.sum": string(sums),
		"main.go": `package main
			import ("database/sql"; "net/http"; "log"; _ "github.com/go-sql-driver/mysql")
			func main() {
				db, _ := sql.Open("mysql", "ann:secret@tcp(localhost:3306)/tea")
				if _, err := db.Exec("SELECT * FROM cups"); err != nil { log.Fatal(err) }
				log.Fatal(http.ListenAndServe(":8080", nil))
			}`,
		"migrations/mysql/1.sql":    "CREATE TABLE cups (id INT PRIMARY KEY AUTO_INCREMENT)",
		"migrations/postgres/1.sql": "CREATE TABLE cups (id bigserial)",
	})
	if said, err := initWithClone(t, Options{Dir: dir}); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	test := contents(t, dir)["simtest/"+firsttest.TestFile]
	setuptest.WantAll(t, test, `mysql.Options{Database: "tea", Migrations: "../migrations/mysql"}`)
}

func TestAbsentDependencyIsTheCause(t *testing.T) {
	needsBuilds(t)
	dir := setuptest.Tree(t, map[string]string{
		"go.mod":       "module example.com/app\n\ngo 1.27\n",
		"main.go":      "package main\n\nimport \"net\"\n\nfunc main() { _, err := net.Dial(\"tcp\", \"db:27017\"); panic(err) }\n",
		"compose.yaml": "services:\n  app: {image: example/app}\n  db: {image: mongo}\n  queue: {image: rabbitmq}\n",
	})
	said, err := initWithClone(t, Options{Dir: dir})
	if !errors.Is(err, ErrTestFails) {
		t.Errorf("got %v, want %v", err, ErrTestFails)
	}
	setuptest.WantAll(t, said, "app needs the service db (compose.yaml:3), and faultline has no stand-in for MongoDB")
	setuptest.WantNone(t, said, "RabbitMQ", "arguments, variables and files")
}

// The program lacks a secret. init must not blame the migrations, and must say what it has guessed and left out.
func TestProgramThatNeverListens(t *testing.T) {
	needsBuilds(t)
	dir := setuptest.Tree(t, map[string]string{
		"go.mod":                    "module example.com/app\n\ngo 1.27\n",
		"main.go":                   "package main\n\nimport \"log\"\n\nfunc main() { log.Fatal(\"no secret\") }\n",
		"compose.yaml":              "services: {db: {image: postgres, ports: ['5432:5432']}}",
		"docker/Dockerfile":         "FROM node\nCMD npm start",
		"migrations/1_users.up.sql": "CREATE TABLE users (name text)",
	})
	said, err := initWithClone(t, Options{Dir: dir})
	if !errors.Is(err, ErrTestFails) {
		t.Errorf("got %v, want %v", err, ErrTestFails)
	}
	setuptest.WantAll(t, said, "no secret", "left out docker/Dockerfile", "port 8080 is a guess",
		"fails with and without the migrations")
	setuptest.WantNone(t, said, "does not run with the migrations")
	setuptest.WantAll(t, contents(t, dir)["simtest/"+firsttest.TestFile], "Listens(8080)) // the port is a guess")
}

// application returns a copy of a public module. INIT_DIR names a place for it, so that a second run can use the build cache.
func application(t *testing.T, name, module string) string {
	t.Helper()
	needsBuilds(t)
	var downloaded struct{ Dir string }
	if err := json.Unmarshal([]byte(setuptest.MustRun(t, t.TempDir(), "go", "mod", "download", "-json", module)), &downloaded); err != nil {
		t.Fatal(err)
	}
	parent := os.Getenv("INIT_DIR")
	if parent == "" {
		parent = t.TempDir()
	}
	dir := filepath.Join(parent, name)
	if err := os.CopyFS(dir, os.DirFS(downloaded.Dir)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// edit replaces the matches of patterns in the generated test. pairs are patterns and replacements in turn.
func edit(t *testing.T, dir string, pairs ...string) {
	t.Helper()
	name := filepath.Join(dir, "simtest", firsttest.TestFile)
	text, err := os.ReadFile(name)
	for ; err == nil && len(pairs) > 0; pairs = pairs[2:] {
		text = regexp.MustCompile(pairs[0]).ReplaceAll(text, []byte(pairs[1]))
	}
	if err := errors.Join(err, os.WriteFile(name, text, 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestMiniflux(t *testing.T) {
	dir := application(t, "miniflux", "miniflux.app/v2@v2.3.6")
	if _, err := initWithClone(t, Options{Dir: dir, Compose: "contrib/docker-compose/basic.yml"}); err != nil {
		t.Fatal(err)
	}
	// Without this, a power loss in a migration leaves a transaction open, and the next start waits for its lock.
	edit(t, dir, `postgres\.Options\{`, `${0}Settings: map[string]string{"idle_in_transaction_session_timeout": "5s"}, `)
	passes(t, dir)
	edit(t, dir, `(?s)(w\.Command\(.*?)\.\s+Ready\(`, "ready($1, ", `lastAnswered = sent`, "$0; answered++", `"testing"`, `"syscall"; $0`,
		`Options{Duration`, "Options{Seeds: 30, Duration", `(?s)w\.Eventually\(.*?\n\t}\)`, "_, _ = lastAnswered, lastProblem", `\z`, contents(t, "testdata")["miniflux.txt"])
	t.Setenv("FAULTLINE_SITES", "off") // a run at a call site ends soon after its fault, so it has few requests either way
	t.Log(regexp.MustCompile(`throughput: .*`).FindString(setuptest.MustRun(t, dir, "go", "test", "-C", "simtest", "-v", "-timeout=30m", "-run=TestThroughput")))
}

func TestPocketBase(t *testing.T) {
	dir := application(t, "pocketbase", "github.com/pocketbase/pocketbase@v0.36.8")
	if _, err := initWithClone(t, Options{Dir: dir, Command: []string{"./examples/base", "serve", "--http=:8090"}}); err != nil {
		t.Fatal(err)
	}
	passes(t, dir)
	edit(t, dir, `\t\tw\.Faults\(`, contents(t, "testdata")["pocketbase.txt"]+"$0")
	out, _ := setuptest.Output(dir, "go", "test", "-C", "simtest", "-timeout=30m")
	if t.Log(out); !regexp.MustCompile(`(?s)"acknowledged records are kept" failed.*(power loss|outage) on base`).MatchString(out) {
		t.Error("no power loss has lost a record")
	}
}

func TestAlertmanager(t *testing.T) {
	dir := application(t, "alertmanager", "github.com/prometheus/alertmanager@v0.35.1")
	// The module lacks the web assets that the project builds.
	setuptest.MustRun(t, dir, "sh", "-ec", `mkdir -p ui/app/dist; echo placeholder >ui/app/dist/index.html
		[ -f template/email.tmpl ] || echo '{{ define "email.default.subject" }}{{ end }}{{ define "email.default.html" }}{{ end }}' >template/email.tmpl`)
	if _, err := initWithClone(t, Options{Dir: dir, Command: []string{"./cmd/alertmanager", "--config.file=examples/ha/alertmanager.yml"}}); err != nil {
		t.Fatal(err)
	}
	passes(t, dir)
}
