package server

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode/host"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// schemaTime is where the clock of a process begins outside a simulation.
var schemaTime = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// Process is a running server.
type Process struct {
	*Installation
	// Clock returns the clocks of the simulation. Without it, time passes only while a [Client] waits.
	Clock func() (wall time.Time, monotonic time.Duration)
	// Turns counts the requests to the gate.
	Turns int

	dir       *directory
	files     image    // what the directory had when the process began
	control   *os.File // nil after Close or Freeze
	responses *bufio.Reader
	err       error

	seed        uint64
	monotonic   time.Duration
	waited      time.Duration // how long clients have waited, in addition to the time of the Clock
	sessions    map[int64]*Session
	lastSession int64

	// keeper is the session that looks at locks and kills other sessions. Its open transaction keeps
	// InnoDB from purging deleted records, which would change the gaps that statements lock.
	keeper *Client
}

// Snapshot is a frozen server, with its memory and its files. Its process ends when it is closed or
// unreachable.
type Snapshot struct {
	in          *Installation
	dir         *directory
	files       image
	control     *os.File
	lastSession int64
	keeper      int64
}

// Start starts an empty server, and freezes it. The settings are name=value.
func (in *Installation) Start(settings []string) (*Snapshot, error) {
	files, err := readImage(filepath.Join(in.cache, "data"), nil)
	if err != nil {
		return nil, fmt.Errorf("%w; remove %s to have it made again", err, in.cache)
	}
	dir, err := newDirectory()
	if err != nil {
		return nil, err
	}
	zone, settings := cutSetting(settings, "default_time_zone") // a new server knows no zone by name
	p, err := in.launch(dir, files, settings)
	if err != nil {
		dir.Remove()
		return nil, err
	}
	defer p.Close()
	if err := p.setUp(zone); err != nil {
		dir.Remove()
		return nil, err
	}
	return p.Freeze()
}

func (in *Installation) launch(dir *directory, files image, settings []string) (*Process, error) {
	if err := files.restore(dir.Data()); err != nil {
		return nil, err
	}
	gate, err := os.Open(filepath.Join(in.cache, "gate.so"))
	if err != nil {
		return nil, fmt.Errorf("%w; remove %s to have it made again", err, in.cache)
	}
	defer func() { _ = gate.Close() }()
	ours, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(in.program, in.flags(dir.Dir, settings)...)
	cmd.ExtraFiles = []*os.File{gate, theirs}
	cmd.Env = []string{
		"LD_PRELOAD=/proc/self/fd/3", // this variable cannot hold a path with a space
		"LD_BIND_NOW=1",              // otherwise each fork resolves the same symbols
		"MALLOC_ARENA_MAX=1",
	}
	if err := errors.Join(dir.start(cmd), theirs.Close()); err != nil {
		return nil, errors.Join(err, ours.Close())
	}
	runtime.AddCleanup(dir, func(scratch *host.Scratch) {
		scratch.Remove()
		_ = cmd.Wait() // until now, the janitor relies on the ID of the process
	}, dir.Scratch)
	p := in.newProcess(dir, files, ours)
	if err := p.awaitGate(); err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

func (in *Installation) newProcess(dir *directory, files image, control *os.File) *Process {
	return &Process{
		Installation: in,
		dir:          dir,
		files:        files,
		control:      control,
		responses:    bufio.NewReader(control),
		sessions:     map[int64]*Session{},
	}
}

// startTimeout is the watchdog for a server that ignores the gate, or blocks where the gate cannot see it.
const startTimeout = 3 * time.Minute

// awaitGate waits for the first response of a new server.
func (p *Process) awaitGate() error {
	fd := int(p.control.Fd())
	watchdog := time.AfterFunc(startTimeout, func() { _ = syscall.Shutdown(fd, syscall.SHUT_RDWR) })
	p.call(request{Kind: seedRequest}, nil)
	if !watchdog.Stop() {
		return fmt.Errorf("the server has not started after %v: %s", startTimeout, p.dir.log())
	}
	return p.err
}

// Account is the user as whom every session logs in. It is not root, whose password a script may set.
const Account = "faultline"

// setUp prepares a new server, and opens the keeper. The time zone may be empty.
func (p *Process) setUp(zone string) (err error) {
	if p.keeper, err = p.connectAs("root", ""); err != nil {
		return err
	}
	err = p.keeper.Exec(
		CreateUser(Account, "localhost"),
		CreateUser("root", "%"), // as in the Docker images
		"INSERT INTO mysql.time_zone VALUES (1, 'N')",
		"INSERT INTO mysql.time_zone_name VALUES ('UTC', 1), ('Etc/UTC', 1), ('GMT', 1)",
		"INSERT INTO mysql.time_zone_transition_type VALUES (1, 0, 0, 0, 'UTC')",
	)
	if err != nil {
		return err
	}
	if zone != "" {
		if err := p.keeper.Exec("SET GLOBAL time_zone = " + wire.QuoteText(zone)); err != nil {
			return fmt.Errorf("Options.Settings has default_time_zone: %w; write UTC or an offset, such as +02:00", err)
		}
	}
	return p.keeper.Exec(
		"SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
		"START TRANSACTION WITH CONSISTENT SNAPSHOT",
	)
}

// CreateUser returns the statements that create an account with all privileges.
func CreateUser(user, from string) string {
	account := wire.QuoteName(user) + "@" + wire.QuoteName(from)
	return fmt.Sprintf("CREATE USER IF NOT EXISTS %s; GRANT ALL ON *.* TO %[1]s WITH GRANT OPTION", account)
}

// Err returns why the server has exited, or nil while it runs.
func (p *Process) Err() error { return p.err }

// Seed seeds the random values of the server and of its future sessions. The seed also chooses
// the next connection ID.
func (p *Process) Seed(seed uint64) {
	p.seed = seed
	p.call(request{Kind: seedRequest, Value: seed}, nil)
}

// Freeze ends the sessions, and turns the process into a snapshot.
func (p *Process) Freeze() (*Snapshot, error) {
	if err := p.EndSessions(); err != nil {
		return nil, err
	}
	if err := p.WithClient("", p.warmUp); err != nil {
		return nil, err
	}
	if p.call(request{Kind: freezeRequest}, nil); p.err != nil {
		return nil, p.err
	}
	files, err := readImage(p.dir.Data(), p.files)
	if err != nil {
		return nil, err
	}
	s := &Snapshot{
		in:          p.Installation,
		dir:         p.dir,
		files:       files,
		control:     p.control,
		lastSession: p.lastSession,
		keeper:      p.keeper.session.id,
	}
	p.control = nil
	p.dir.isBusy.Store(false)
	return s, nil
}

// SystemSchemas lists the server's own databases in SQL.
const SystemSchemas = "('mysql', 'sys', 'performance_schema', 'information_schema')"

// warmUp updates the statistics of the tables, as a deployed server does in the background. It also
// opens the tables, which each fork would do otherwise.
func (p *Process) warmUp(c *Client) error {
	tables, err := c.Query("SELECT table_schema, table_name FROM information_schema.tables " +
		"WHERE table_type = 'BASE TABLE' AND table_schema NOT IN " + SystemSchemas + " ORDER BY 1, 2")
	if err != nil {
		return err
	}
	for _, row := range tables.Rows {
		name := wire.QuoteName(row[0]) + "." + wire.QuoteName(row[1])
		if err := c.Exec("ANALYZE TABLE "+name, "SELECT * FROM "+name+" LIMIT 0"); err != nil {
			return err
		}
	}
	return p.keeper.Exec(p.blockersQuery(RowLock, 0), p.blockersQuery(OtherLock, 0))
}

// Close ends the process, unless it is frozen. It need not wait, because the server is idle.
func (p *Process) Close() {
	if p.control != nil {
		_ = p.control.Close()
		p.control = nil
		p.dir.isBusy.Store(false)
	}
}

// IsBusy reports whether a process uses the directory of the snapshot.
func (s *Snapshot) IsBusy() bool { return s.dir.isBusy.Load() }

// Fork returns a running copy of a snapshot that is not busy.
func (s *Snapshot) Fork() (*Process, error) {
	ours, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	defer func() { _ = theirs.Close() }()
	if s.dir.isBusy.Swap(true) {
		return nil, errors.Join(errors.New("another run is still using the server"), ours.Close())
	}
	p := s.in.newProcess(s.dir, s.files, ours)
	p.lastSession = s.lastSession
	p.keeper = newClient(&Session{process: p, id: s.keeper, flags: isInternal, State: Reading})
	err = errors.Join(s.files.restore(s.dir.Data()), os.Truncate(s.dir.logPath(), 0))
	if err == nil {
		rights := syscall.UnixRights(int(theirs.Fd()))
		err = syscall.Sendmsg(int(s.control.Fd()), []byte{0}, rights, nil, syscall.MSG_NOSIGNAL)
	}
	if err != nil {
		p.Close()
		return nil, fmt.Errorf("cannot copy the server: %w", err)
	}
	return p, nil
}

// Close ends the frozen process. Its forks and their snapshots go on.
func (s *Snapshot) Close() { _ = s.control.Close() }
