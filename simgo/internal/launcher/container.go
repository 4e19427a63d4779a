package launcher

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// emptyImage is an image without files, which the launcher creates. Podman looks for localhost/ locally.
const emptyImage = "localhost/faultline-empty:1"

// engineTimeout is how long an engine may take to answer. It is a watchdog for an engine that is starting.
const engineTimeout = time.Minute

// rootless matches what docker info and podman info print if root in a container is the user.
var rootless = regexp.MustCompile(`(?m)^\s*rootless(: true)?\s*$`)

// inLima matches what docker info prints of a virtual machine of Colima or Lima. That of Finch shares more.
var inLima = regexp.MustCompile(`(?m)^\s*Name: (colima|lima-)`)

// findEngine returns the first of the engines that is running.
func findEngine(names []string) (*Launcher, error) {
	why := "ordinary Go programs run in a Linux container here, and " + strings.Join(names[:min(len(names), 2)], " or ") + " is not in PATH; " +
		"install Docker or Podman, or set " + Variable + " to a command such as lima"
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			continue
		}
		info, err := ask(name, nil, "info")
		if err != nil {
			why = fmt.Sprintf("ordinary Go programs run in a Linux container here, and %s does not respond; start it, and run the test again\n%v", name, err)
			continue
		}
		l := &Launcher{command: []string{name}, image: cmp.Or(os.Getenv(ImageVariable), emptyImage), lima: nameOf(name) != "finch" && inLima.Match(info)}
		if os.Getuid() >= 0 && !rootless.Match(info) {
			l.user = fmt.Sprintf("%d:%d", os.Getuid(), os.Getgid())
		}
		return l, l.provideImage()
	}
	return nil, &UnavailableError{why}
}

// provideImage creates the empty image if it is missing. It never pulls an image.
func (l *Launcher) provideImage() error {
	engine := l.command[0]
	if _, err := ask(engine, nil, "image", "inspect", "--", l.image); err == nil {
		return nil
	}
	if l.image != emptyImage {
		return &UnavailableError{fmt.Sprintf("%s has no image %q (%s); build or pull it first", engine, l.image, ImageVariable)}
	}
	emptyArchive := make([]byte, 1024) // in the tar format
	if _, err := ask(engine, emptyArchive, "import", "-", emptyImage); err != nil {
		return &UnavailableError{fmt.Sprintf("%s cannot create an empty image; set %s to any Linux image that it has\n%v", engine, ImageVariable, err)}
	}
	return nil
}

// ask runs a command of an engine and returns its output.
func ask(engine string, input []byte, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), engineTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, engine, args...)
	var problems bytes.Buffer
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &problems
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w: %s", engine, args[0], err, bytes.TrimSpace(problems.Bytes()))
	}
	return out, nil
}

// inContainer returns the command that runs a process in a container without a network. The root is
// read-only, so that a file outside the mounts is an error and does not vanish with the container.
func (l *Launcher) inContainer(p process) (*exec.Cmd, error) {
	args := []string{"run", "--rm", "--interactive", "--pull=never", "--network=none", "--read-only", "--log-driver=none", "--shm-size=1g",
		"--security-opt=label=disable", "--label=faultline", "--workdir=" + p.dir, "--entrypoint=" + p.args[0]}
	if p.traces {
		args = append(args, "--cap-add=SYS_PTRACE")
	}
	if l.user != "" {
		args = append(args, "--user="+l.user)
	}
	for _, m := range p.mounts {
		source, target := "source="+m.host, "target="+m.guest
		if engine := nameOf(l.command[0]); engine != "nerdctl" && engine != "finch" {
			source, target = csvField(source), csvField(target)
		} else if strings.Contains(m.host, ",") { // they split at commas, and know no quotes
			return nil, fmt.Errorf("%s cannot share %s, because the path has a comma; rename the directory, or use docker or podman", engine, m.host)
		}
		args = append(args, "--mount=type=bind,"+source+","+target)
	}
	for _, pair := range p.inherited { // only the name, because other users can read a command line
		name, _, _ := strings.Cut(pair, "=")
		args = append(args, "--env="+name)
	}
	for _, pair := range p.settings {
		args = append(args, "--env="+pair)
	}
	cmd := exec.Command(l.command[0], append(append(args, l.image), p.args[1:]...)...)
	cmd.Env = append(os.Environ(), p.inherited...)
	return cmd, nil
}

// addUser gives the user an entry in /etc/passwd of an image that has programs. PostgreSQL does not
// start without one.
func (l *Launcher) addUser(p *process, temp string) error {
	if l.image == emptyImage || l.user == "" || strings.HasPrefix(l.user, "0:") {
		return nil
	}
	file := filepath.Join(temp, "passwd")
	p.mounts = append(p.mounts, mount{file, "/etc/passwd"})
	return os.WriteFile(file, []byte("root:x:0:0::/root:/bin/sh\nuser:x:"+l.user+"::/:/bin/sh\n"), 0o644)
}

// copyZones copies the time zones of the Go installation into dir, because the image has none. An engine may not
// be allowed to share the installation. Nodes can read a file of that name.
func copyZones(dir string) (path string, ok bool) {
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return "", false
	}
	zones := filepath.Join("lib", "time")
	err = os.CopyFS(filepath.Join(dir, zones), os.DirFS(filepath.Join(strings.TrimSpace(string(goroot)), zones)))
	return filepath.Join(dir, zones, "zoneinfo.zip"), err == nil
}

// csvField quotes a part of --mount if that is necessary. The command docker may be nerdctl by another name.
func csvField(s string) string {
	if !strings.ContainsAny(s, ",\"\n") {
		return s
	}
	return `"` + strings.ReplaceAll(s, `"`, `""`) + `"`
}
