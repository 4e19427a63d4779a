//go:build amd64 || arm64

package gofs

import (
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// generated are the devices, and the files of /etc and /proc that programs and metrics libraries read.
var generated = map[string]fixedFile{
	"/dev/null":    deviceFile(nullDevice),
	"/dev/zero":    deviceFile(zeroDevice),
	"/dev/full":    deviceFile(fullDevice),
	"/dev/random":  deviceFile(randomDevice),
	"/dev/urandom": deviceFile(randomDevice),
	"/dev/fd":      link(constant("/proc/self/fd")),
	"/dev/stdin":   link(constant("/proc/self/fd/0")),
	"/dev/stdout":  link(constant("/proc/self/fd/1")),
	"/dev/stderr":  link(constant("/proc/self/fd/2")),

	simgo.AssertionsFile: deviceFile(assertionDevice),

	"/etc/hostname":    text((*process).hostname),
	"/etc/hosts":       text((*process).hosts),
	"/etc/machine-id":  text(func(p *process) string { return strings.ReplaceAll(p.uuid("machine-id", 0), "-", "") }),
	"/etc/os-release":  text(constant("NAME=faultline\nID=faultline\nPRETTY_NAME=\"faultline\"\n")),
	"/etc/resolv.conf": text(constant("nameserver 127.0.0.1\n")),

	"/proc":                           directory(),
	"/proc/cpuinfo":                   text(cpuInfo),
	"/proc/loadavg":                   text(func(p *process) string { return fmt.Sprintf("0.00 0.00 0.00 1/1 %d\n", p.of.ID) }),
	"/proc/meminfo":                   text(memoryInfo),
	"/proc/mounts":                    text(constant(mounts)),
	"/proc/stat":                      text((*process).machineStat),
	"/proc/uptime":                    text(func(p *process) string { return fmt.Sprintf("%.2f 0.00\n", p.of.Node.Monotonic().Seconds()) }),
	"/proc/version":                   text(constant("Linux version " + linux.Release + " #1 faultline\n")),
	"/proc/self":                      link(func(p *process) string { return strconv.Itoa(p.of.ID) }),
	"/proc/self/cgroup":               text(constant("0::/\n")),
	"/proc/self/cmdline":              text(func(*process) string { return strings.Join(os.Args, "\x00") + "\x00" }),
	"/proc/self/comm":                 text((*process).hostname),
	"/proc/self/cwd":                  link((*process).workingDir),
	"/proc/self/exe":                  link((*process).executable),
	"/proc/self/fd":                   directory(),
	"/proc/self/io":                   text((*process).ioCounters),
	"/proc/self/limits":               text((*process).limits),
	"/proc/self/maps":                 text(constant("")), // real addresses differ between runs
	"/proc/self/mountinfo":            text(constant("1 0 0:1 / / rw,noatime - ext4 /dev/root rw\n")),
	"/proc/self/mounts":               text(constant(mounts)),
	"/proc/self/net":                  directory(),
	"/proc/self/net/netstat":          text(constant("IpExt: InOctets OutOctets\nIpExt: 0 0\n")),
	"/proc/self/stat":                 text((*process).processStat),
	"/proc/self/statm":                text(constant(fmt.Sprintf("%d %d 0 0 0 0 0\n", virtualMemory/pageSize, linux.ResidentMemory/pageSize))),
	"/proc/self/status":               text((*process).status),
	"/proc/sys":                       directory(),
	"/proc/sys/fs":                    directory(),
	"/proc/sys/fs/file-max":           text(constant("9223372036854775807\n")),
	"/proc/sys/fs/pipe-max-size":      text(constant("1048576\n")),
	"/proc/sys/kernel":                directory(),
	"/proc/sys/kernel/hostname":       text((*process).hostname),
	"/proc/sys/kernel/osrelease":      text(constant(linux.Release + "\n")),
	"/proc/sys/kernel/random":         directory(),
	"/proc/sys/kernel/random/boot_id": text(func(p *process) string { return p.uuid("boot-id", p.volume.Stats().Crashes) }),
	"/proc/sys/net":                   directory(),
	"/proc/sys/net/core":              directory(),
	"/proc/sys/net/core/somaxconn":    text(constant("4096\n")),
}

const (
	mounts        = "/dev/root / ext4 rw,noatime 0 0\n"
	virtualMemory = 1 << 30
)

func deviceFile(d device) fixedFile {
	return fixedFile{mode: fs.ModeDevice | fs.ModeCharDevice | 0o666, device: d}
}
func directory() fixedFile { return fixedFile{mode: fs.ModeDir | 0o555} }

func text(generate func(*process) string) fixedFile {
	return fixedFile{mode: 0o644, generate: generate}
}

func link(target func(*process) string) fixedFile {
	return fixedFile{mode: fs.ModeSymlink | 0o777, generate: target}
}

func constant(s string) func(*process) string { return func(*process) string { return s } }

func (p *process) hostname() string { return p.of.Node.Name() + "\n" }

func (p *process) hosts() string {
	hosts := "127.0.0.1\tlocalhost\n::1\tlocalhost\n"
	if address := p.kernel.Address; address != nil {
		hosts += address(p.of.Node).String() + "\t" + p.hostname()
	}
	return hosts
}

// uuid returns a line with identifier n of a kind, which the seed chooses.
func (p *process) uuid(kind string, n uint64) string {
	s := p.of.Node.Stream(kind)
	h := fmt.Sprintf("%016x%016x", s.At(2*n), s.At(2*n+1))
	return fmt.Sprintf("%s-%s-4%s-8%s-%s\n", h[:8], h[8:12], h[13:16], h[17:20], h[20:])
}

func cpuInfo(*process) (info string) {
	for i := range runtime.NumCPU() {
		info += fmt.Sprintf("processor\t: %d\nvendor_id\t: faultline\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\n"+
			"physical id\t: 0\ncore id\t\t: %[1]d\ncpu cores\t: %d\n\n", i, runtime.NumCPU())
	}
	return info
}

func memoryInfo(*process) string {
	const total = linux.TotalMemory >> 10
	return fmt.Sprintf("MemTotal: %d kB\nMemFree: %d kB\nMemAvailable: %[2]d kB\nBuffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n", total, total/2)
}

// machineStat is /proc/stat. The processors have been idle.
func (p *process) machineStat() string {
	const line = "cpu%s 0 0 0 %d 0 0 0 0 0 0\n"
	idle := int(p.of.Node.Monotonic() / linux.Tick)
	stat := fmt.Sprintf(line, " ", idle*runtime.NumCPU())
	for i := range runtime.NumCPU() {
		stat += fmt.Sprintf(line, strconv.Itoa(i), idle)
	}
	return stat + fmt.Sprintf("ctxt 0\nbtime %d\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n", p.bootTime().Unix())
}

// processStat is /proc/self/stat, with its 52 fields.
func (p *process) processStat() string {
	return fmt.Sprintf("%d (%s) R 1 %[1]d %[1]d 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 %[3]d %d %d%s\n", p.of.ID, p.of.Node.Name(),
		p.of.Started/linux.Tick, virtualMemory, linux.ResidentMemory/pageSize, strings.Repeat(" 0", 28))
}

func (p *process) status() string {
	uid, gid := p.of.User()
	return fmt.Sprintf("Name:\t%sState:\tR (running)\nTgid:\t%d\nPid:\t%[2]d\nPPid:\t1\nTracerPid:\t0\nUid:\t%d\t%[3]d\t%[3]d\t%[3]d\nGid:\t%d\t%[4]d\t%[4]d\t%[4]d\n"+
		"VmSize:\t%d kB\nVmHWM:\t%d kB\nVmRSS:\t%[6]d kB\nThreads:\t1\n", p.hostname(), p.of.ID, uid, gid, virtualMemory>>10, linux.ResidentMemory>>10)
}

func (p *process) ioCounters() string {
	s := p.volume.Stats()
	return fmt.Sprintf("rchar: %d\nwchar: %d\nsyscr: %d\nsyscw: %d\nread_bytes: %[1]d\nwrite_bytes: %[2]d\ncancelled_write_bytes: 0\n", //nolint:misspell // Linux's name
		s.BytesRead, s.BytesWritten, s.Reads, s.Writes)
}

func (p *process) limits() string {
	const line = "%-25s %-20s %-20s %-10s\n"
	number := func(n uint64) string {
		if n == 1<<64-1 {
			return "unlimited"
		}
		return strconv.FormatUint(n, 10)
	}
	files, space := p.of.Limit(syscall.RLIMIT_NOFILE), p.of.Limit(syscall.RLIMIT_AS)
	return fmt.Sprintf(line, "Limit", "Soft Limit", "Hard Limit", "Units") +
		fmt.Sprintf(line, "Max open files", number(files.Cur), number(files.Max), "files") +
		fmt.Sprintf(line, "Max address space", number(space.Cur), number(space.Max), "bytes")
}
