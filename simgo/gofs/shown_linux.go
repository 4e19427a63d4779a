//go:build amd64 || arm64

package gofs

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
)

// The files of FS.Show are the lower layer of an overlay, and the disk is the upper layer. A program reads a real file
// in place. Before it changes that file in any way, the file is copied up to the disk, and the real file is hidden from
// then on. A directory is copied without its entries, unless it is renamed.

// nodePath is an absolute path on a node.
type nodePath struct {
	node *kernel.Node
	path string
}

// shows reports whether a path is below the directory of [FS.Show].
func (p *process) shows(name string) bool {
	return p.fs.revealed || p.fs.shown != "" && within(name, p.fs.shown)
}

// isCopied reports whether the disk has taken the place of the real machine at a path.
func (p *process) isCopied(name string) bool {
	for at := name; len(p.copied) > 0 && at != "/"; at = path.Dir(at) {
		if mode, ok := p.copied[nodePath{p.of.Node, at}]; ok {
			return at == name || !mode.IsDir()
		}
	}
	return false
}

// lookShown returns the shown file at a clean path, or nil. A link that leads out of the shown directory appears as
// its target, because the program could not follow it.
func (p *process) lookShown(name string) *fixedFile {
	if !p.shows(name) || p.isCopied(name) {
		return nil
	}
	info, err := os.Lstat(name)
	if err != nil {
		return nil
	}
	isLink := info.Mode().Type() == fs.ModeSymlink
	if isLink {
		link := &fixedFile{path: name, mode: info.Mode(), size: info.Size(), modified: info.ModTime(), shown: true}
		link.target, _ = os.Readlink(name)
		if info, err = os.Stat(name); err != nil || p.showsAt(link.absoluteTarget(), info) {
			return link
		}
	}
	f := machineFile(name, info)
	if f != nil {
		f.shown, f.leadsOut = true, isLink
	}
	return f
}

// showsAt reports whether a real file is at a path in the shown directory.
func (p *process) showsAt(name string, file fs.FileInfo) bool {
	info, err := os.Stat(name)
	return err == nil && within(path.Clean(name), p.fs.shown) && os.SameFile(info, file)
}

// throughLayers resolves the links and dots of an absolute path, which can lead back and forth between the layers.
// It stops at the first element that neither layer has, and leaves the rest as it is.
func (c call) throughLayers(name string, follow bool) (string, syscall.Errno) {
	const maxLinks = 40
	for dir, links := "/", 0; ; {
		elem, rest, more := strings.Cut(name, "/")
		at := path.Join(dir, elem)
		if !more && !follow {
			return at, 0
		}
		switch info, target := c.lookInLayers(at); {
		case target != "":
			if links++; links > maxLinks {
				return "", syscall.ELOOP
			}
			if path.IsAbs(target) {
				dir = "/"
			}
			name = target + name[len(elem):]
		case !more:
			return at, 0
		case info == nil && within(at, c.fs.shown):
			noteInput("stat", path.Join(at, rest))
			return "", c.missing(at)
		case info == nil:
			return at + "/" + rest, 0
		case !info.IsDir():
			return "", syscall.ENOTDIR
		default:
			dir, name = at, rest
		}
	}
}

// lookInLayers describes what is at a resolved path, and says where it leads if it is a link. info may be nil.
func (p *process) lookInLayers(name string) (info fs.FileInfo, target string) {
	at := cmp.Or(name[1:], ".")
	if info, err := p.volume.Lstat(at); err == nil {
		if info.Mode()&fs.ModeSymlink != 0 {
			target, _ = p.volume.Readlink(at) // a link that exists can be read
		}
		return info, target
	}
	if !within(name, p.fs.shown) {
		return nil, ""
	}
	f := p.lookShown(name)
	if f == nil {
		return nil, ""
	}
	if f.target != "" {
		noteInput("stat", name)
	}
	return f, f.target
}

// copyUp puts the shown file at a resolved path on the disk, with the directories above it. It ignores other paths.
func (p *process) copyUp(name string) syscall.Errno {
	f := p.lookShown(name)
	if f == nil || name == "/" {
		return 0
	}
	if errno := p.copyUp(path.Dir(name)); errno != 0 {
		return errno
	}
	content := []byte(f.target)
	if f.mode.IsRegular() {
		if errno := f.loadMachine(); errno != 0 {
			return errno
		}
		content = f.content
	}
	p.volume.PreinstallCopy(name[1:], f, inodeOf(f), content)
	p.hide(name, f.mode)
	return p.reopen(name)
}

// hide hides the real file at a path. The entries of a directory stay visible.
func (p *process) hide(name string, mode fs.FileMode) {
	if p.copied == nil {
		p.copied = map[nodePath]fs.FileMode{}
	}
	p.copied[nodePath{p.of.Node, strings.Clone(name)}] = mode
}

// hasShownEntries reports whether a directory has entries that are not on the disk.
func (p *process) hasShownEntries(dir string) bool {
	isShown := func(entry string) bool { return p.lookShown(path.Join(dir, entry)) != nil }
	return p.shows(dir) && slices.ContainsFunc(machineNames(dir), isShown)
}

// reopen leads the descriptors of a shown file, and the working directory, to its copy.
func (p *process) reopen(name string) syscall.Errno {
	files := []*file{p.dir}
	for fd := range p.of.Descriptors() {
		if f, ok := p.of.Lookup(fd).File.(*file); ok {
			files = append(files, f)
		}
	}
	for _, f := range files {
		if f == nil || f.fixed == nil || f.fixed.path != name {
			continue
		}
		disk, err := p.volume.Open(name[1:])
		if err != nil {
			return errnoOf(err)
		}
		f.disk, f.fixed = disk, nil
	}
	return 0
}

// copyUpTree is copyUp for a file, or for a directory with all that is below it.
func (p *process) copyUpTree(name string) syscall.Errno {
	if errno := p.copyUp(name); errno != 0 || !p.copied[nodePath{p.of.Node, name}].IsDir() {
		return errno
	}
	for _, entry := range slices.Sorted(slices.Values(machineNames(name))) {
		if errno := p.copyUpTree(path.Join(name, entry)); errno != 0 {
			return errno
		}
	}
	return 0
}

// copyUp puts an open file on the disk if it is a shown file.
func (f *file) copyUp() syscall.Errno {
	if f.fixed == nil || !f.fixed.shown {
		return 0
	}
	return f.process.copyUp(f.fixed.path)
}
