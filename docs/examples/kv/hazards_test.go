package kv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// hazard is a mistake that makes two runs of a seed differ, as an edit of the store. The
// line with the comment "hazard" is to blame.
type hazard struct {
	name     string
	file     string
	old, new string
	imports  string // packages that the edit needs
	global   string // declaration that it needs
}

var hazards = []hazard{
	{name: "MapOrder", file: "replicate.go",
		old: "	for _, peer := range s.peers {\n",
		new: "	for peer := range s.next { // hazard\n"},
	{name: "Clock", file: "replicate.go", imports: "time",
		old: "	e.Term = s.log.Term\n",
		new: "	e.Term = s.log.Term\n	e.Time = time.Now().UnixNano() // hazard\n"},
	{name: "GlobalRand", file: "server.go", imports: "math/rand/v2",
		old: "		patience += time.Duration(s.node.Rand().Int64N(int64(electionTimeout)))\n",
		new: "		patience += time.Duration(rand.Int64N(int64(electionTimeout))) // hazard\n"},
	{name: "PackageCounter", file: "election.go", imports: "time", global: "var elections int",
		old: "	s.waitForLeader()\n	s.persist",
		new: "	elections++ // hazard\n	s.expire.Reset(electionTimeout + time.Duration(elections)*time.Millisecond)\n	s.persist"},
	{name: "Goroutines", file: "replicate.go",
		old: "	for _, peer := range s.peers {\n",
		new: "	ready := make(chan string, len(s.peers))\n	for _, peer := range s.peers {\n		go func() { ready <- peer }() // hazard\n	}\n	for range s.peers {\n		peer := <-ready\n"},
	{name: "Select", file: "election.go",
		old: "		for _, peer := range s.peers {\n",
		new: "		first, second := make(chan string, 1), make(chan string, 1)\n		first <- s.peers[0]\n		second <- s.peers[1]\n		for range s.peers {\n			var peer string\n			select { // hazard\n			case peer = <-first:\n			case peer = <-second:\n			}\n"},
	{name: "Address", file: "election.go", imports: "fmt",
		old: `	s.node.Log("leads", kernel.Int("term", int64(s.log.Term)))` + "\n",
		new: `	s.node.Log("leads", kernel.Int("term", int64(s.log.Term)), kernel.Str("log", fmt.Sprintf("%p", s.log))) // hazard` + "\n"},
	{name: "HashSeed", file: "replicate.go", imports: "hash/maphash",
		old: "	answer, ok := s.store.apply(e)\n",
		new: "	answer, ok := s.store.apply(e)\n	var h maphash.Hash\n	h.WriteString(e.Client)\n	answer.Leader = s.peers[h.Sum64()%2] // hazard\n"},
	{name: "Cache", file: "store.go", global: "var known = map[string]int{}",
		old: "	answer := reply{Seq: e.Seq}\n",
		new: "	known[e.Client]++ // hazard\n	answer := reply{Seq: e.Seq, NotLeader: known[e.Client] > 40}\n"},
	{name: "FirstKey", file: "replicate.go",
		old: "		s.node.Send(from, reply{Seq: m.Seq, NotLeader: true, Leader: s.leads})\n",
		new: "		other := s.leads\n		for name := range map[string]int{\"n1\": 1, \"n2\": 2, \"n3\": 3} { // hazard\n			other = name\n			break\n		}\n		s.node.Send(from, reply{Seq: m.Seq, NotLeader: true, Leader: other})\n"},
	{name: "JitterHelper", file: "election.go", imports: "time",
		global: "func jitter() time.Duration {\n	return time.Duration(time.Now().UnixNano() % 1e6) // hazard\n}",
		old:    "	s.beat.Reset(heartbeatEvery)\n",
		new:    "	s.beat.Reset(heartbeatEvery + jitter())\n"},
	{name: "QuietLeader", file: "election.go", imports: "time", global: "var _ = time.Now",
		old: "	free := s.log.Vote == \"\" || s.log.Vote == from\n",
		new: "	free := s.log.Vote == \"\" || s.log.Vote == from\n	if time.Now().Nanosecond()%5 == 0 { // hazard\n		free = false\n	}\n"},
	{name: "ClientRetry", file: "client.go", imports: "math/rand/v2",
		old: "			s.server = s.load.Servers[s.Rand().IntN(len(s.load.Servers))]\n",
		new: "			s.server = s.load.Servers[rand.IntN(len(s.load.Servers))] // hazard\n"},
	{name: "DiskPadding", file: "log.go", imports: "math/rand/v2",
		old: "	_, err := l.file.Write(records)\n",
		new: "	if rand.IntN(4) == 0 { // hazard\n		p.Sleep(time.Millisecond)\n	}\n	_, err := l.file.Write(records)\n"},
	{name: "VotesOrder", file: "election.go",
		old: "		s.next[peer], s.match[peer] = last+1, 0\n	}\n",
		new: "		s.next[peer], s.match[peer] = last+1, 0\n	}\n	var backup string\n	for name := range s.match { // hazard\n		backup = name\n	}\n	s.node.Log(\"backup\", kernel.Str(\"name\", backup))\n"},
}

// TestHazardsAreNamed plants each hazard in a copy of the store, and checks which line the
// report of the difference names first.
func TestHazardsAreNamed(t *testing.T) {
	if os.Getenv("KV_HAZARDS") == "" {
		t.Skip("builds many copies of the store, which takes a minute; KV_HAZARDS=1 runs it")
	}
	root := t.TempDir()
	copies(t, root)
	cmd := exec.Command("go", "test", "-count=1", "-p=2", "-run=^TestKV$", "./...")
	cmd.Dir = filepath.Join(root, "copies")
	cmd.Env = append(os.Environ(), "GOWORK="+filepath.Join(root, "go.work"), "GOFLAGS=", "FAULTLINE_SEEDS=1", "FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off")
	out, _ := cmd.CombinedOutput() // it fails: that is what it is for
	named := 0
	for _, h := range hazards {
		want := h.place(t, filepath.Join(root, "copies", strings.ToLower(h.name)))
		report := section(string(out), strings.ToLower(h.name))
		got := regexp.MustCompile(`suspects, the likeliest first:\n\s*([^:\s]+:\d+): `).FindStringSubmatch(report)
		if got != nil && got[1] == want {
			named++
			continue
		}
		t.Logf("%s: want %s to be named first:\n%s", h.name, want, report)
	}
	t.Logf("the right line is named first for %d of %d hazards", named, len(hazards))
	if named*10 < len(hazards)*8 {
		t.Errorf("the right line is named first for %d of %d hazards only, want 80 %%", named, len(hazards))
	}
}

// section returns what go test has printed of a package.
func section(out, pkg string) string {
	start := 0
	for _, end := range regexp.MustCompile(`(?m)^(FAIL|ok)\s+example\.org/copies/(\w+)\s.*$`).FindAllStringSubmatchIndex(out, -1) {
		if out[end[4]:end[5]] == pkg {
			return out[start:end[1]]
		}
		start = end[1]
	}
	return out
}

// copies writes a module with a copy of the store for each hazard, and a workspace in which
// it finds the modules of this repository.
func copies(t *testing.T, root string) {
	t.Helper()
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range hazards {
		dir := filepath.Join(root, "copies", strings.ToLower(h.name))
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") && name != "kv_test.go" {
				continue
			}
			data, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			write(t, filepath.Join(dir, name), h.edit(t, name, string(data)))
		}
	}
	write(t, filepath.Join(root, "copies", "go.mod"), "module example.org/copies\n\ngo 1.26.0\n")
	top, err := filepath.Abs(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	work, err := os.ReadFile(filepath.Join(top, "go.work"))
	if err != nil {
		t.Skip("outside of the workspace, the copies would not find the modules")
	}
	text := strings.ReplaceAll(string(work), "./", top+string(filepath.Separator))
	write(t, filepath.Join(root, "go.work"), strings.Replace(text, "use (\n", "use (\n\t./copies\n", 1))
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// edit plants the hazard if it belongs to the file.
func (h hazard) edit(t *testing.T, name, text string) string {
	t.Helper()
	if name != h.file {
		return text
	}
	if strings.Count(text, h.old) != 1 {
		t.Fatalf("%s: %q is %d times in %s, want once", h.name, h.old, strings.Count(text, h.old), name)
	}
	text = strings.Replace(text, h.old, h.new, 1)
	for _, path := range strings.Fields(h.imports) {
		if line := fmt.Sprintf("%q\n", path); !strings.Contains(text, line) {
			text = strings.Replace(text, "package kv\n", "package kv\n\nimport "+line, 1)
		}
	}
	return text + "\n" + h.global + "\n"
}

// place returns the line that is to blame.
func (h hazard) place(t *testing.T, dir string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, h.file))
	if err != nil {
		t.Fatal(err)
	}
	before, _, ok := strings.Cut(string(data), "// hazard\n")
	if !ok {
		t.Fatalf("%s has no line to blame", h.name)
	}
	return fmt.Sprintf("%s:%d", h.file, strings.Count(before, "\n")+1)
}
