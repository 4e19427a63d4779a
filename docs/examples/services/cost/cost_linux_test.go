// Package cost measures what a run with a database server costs.
package cost

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/postgres"
)

// session connects to a database, and runs statements.
func session(t *testing.T, address, database string, statements ...string) {
	conn, err := pgx.Connect(t.Context(), "postgres://postgres@"+address+"/"+database+"?sslmode=disable")
	if err != nil {
		t.Error(err)
		return
	}
	defer func() { _ = conn.Close(t.Context()) }()
	for _, statement := range statements {
		if _, err := conn.Exec(t.Context(), statement); err != nil {
			t.Error(err)
		}
	}
}

const createTable = "CREATE TABLE accounts (id int PRIMARY KEY, balance int)"

func oneQuery(t *testing.T, address string) { session(t, address, "postgres", "SELECT 1") }

func twoTransactions(t *testing.T, address string) {
	session(t, address, "postgres", "DROP TABLE IF EXISTS accounts", createTable, "INSERT INTO accounts VALUES (1, 0)")
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			session(t, address, "postgres", "BEGIN", "SELECT FROM accounts WHERE id = 1 FOR UPDATE", "UPDATE accounts SET balance = balance + 1", "COMMIT")
		})
	}
	wg.Wait()
}

func ownDatabase(t *testing.T, address string) {
	session(t, address, "postgres", "CREATE DATABASE own")
	session(t, address, "own", createTable)
	session(t, address, "postgres", "DROP DATABASE own WITH (FORCE)")
}

// TestRunCost compares the CPU time of a simulated run with that of the same test on a running server. Both include the server.
func TestRunCost(t *testing.T) {
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE=1")
	}
	t.Setenv("FAULTLINE_PARALLEL", "1")
	faultline.ContinueSimulated(t)
	address := startPostgres(t)
	compare(t, "one query", address, oneQuery)
	compare(t, "two transactions", address, twoTransactions)
	compare(t, "a database of its own", address, ownDatabase)
}

func compare(t *testing.T, name, address string, test func(t *testing.T, address string)) {
	const runs = 200
	simulate := func(seeds int) time.Duration {
		return treeCPUOf(func() {
			t.Run(name, func(t *testing.T) {
				opt := faultline.Options{Seeds: seeds, With: postgres.Local("", postgres.Options{})}
				faultline.TestWith(t, opt, func(t *testing.T) { test(t, "localhost") })
			})
		})
	}
	simulate(1) // prepares the cluster
	simulated := (simulate(1+runs) - simulate(1)) / runs

	test(t, address)
	native := treeCPUOf(func() {
		for range runs {
			test(t, address)
		}
	}) / runs
	t.Logf("%s: a run takes %v of CPU time, and the test on a running server %v: %.2f", name, simulated, native, float64(simulated)/float64(native))
}

// startPostgres starts an ordinary server without passwords and fsync, and returns its address.
func startPostgres(t *testing.T) string {
	bin := strings.TrimSpace(string(must(exec.Command("pg_config", "--bindir").Output())))
	dir := must(os.MkdirTemp("", "postgres"))
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	var user *syscall.Credential
	if os.Geteuid() == 0 { // the server refuses to run as root
		user = &syscall.Credential{Uid: 65534, Gid: 65534}
		if err := os.Chown(dir, int(user.Uid), int(user.Gid)); err != nil {
			t.Fatal(err)
		}
	}
	command := func(program string, args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(bin, program), append(args, "-D", dir)...)
		cmd.Dir, cmd.SysProcAttr = dir, &syscall.SysProcAttr{Credential: user}
		return cmd
	}
	if out, err := command("initdb", "--username=postgres", "--auth=trust", "--locale=C", "--no-sync").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	address := listener.Addr().(*net.TCPAddr)
	_ = listener.Close()
	server := command("postgres", "-h", "127.0.0.1", "-p", strconv.Itoa(address.Port), "-k", dir, "-c", "fsync=off")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Signal(syscall.SIGQUIT)
		_ = server.Wait()
	})
	for range 600 {
		if status, _ := os.ReadFile(filepath.Join(dir, "postmaster.pid")); strings.Contains(string(status), "\nready") {
			return address.String()
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatal("the server has not started within a minute")
	return ""
}

// treeCPUOf returns the CPU time that this process and its descendants use during a call.
func treeCPUOf(f func()) time.Duration {
	before := treeCPU(strconv.Itoa(os.Getpid()))
	f()
	return treeCPU(strconv.Itoa(os.Getpid())) - before
}

// treeCPU returns the CPU time of a process and its descendants, including those that have ended.
func treeCPU(pid string) (sum time.Duration) {
	const tick = 10 * time.Millisecond
	stat, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return 0 // it has just ended
	}
	_, afterName, _ := strings.Cut(string(stat), ") ")
	for _, ticks := range strings.Fields(afterName)[11:15] { // utime, stime, cutime and cstime
		sum += time.Duration(must(strconv.Atoi(ticks))) * tick
	}
	for _, child := range childrenOf(pid) {
		sum += treeCPU(child)
	}
	return sum
}

func childrenOf(pid string) (pids []string) {
	for _, list := range must(filepath.Glob("/proc/" + pid + "/task/*/children")) {
		children, _ := os.ReadFile(list) // the thread may have ended
		pids = append(pids, strings.Fields(string(children))...)
	}
	return pids
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
