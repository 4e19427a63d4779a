package gofs

import (
	"errors"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

// FS is one run's file system, as package os sees it.
type FS struct {
	// OnAssertion, if set, is called with each write of a program to [simgo.AssertionsFile].
	OnAssertion func(line []byte)
	// HideCertificates hides the root certificates of the real machine. They vouch for no simulated server, and each
	// process would parse them again.
	HideCertificates bool

	sim     *kernel.Sim
	disks   *simdisk.Disks
	volumes map[*kernel.Node]*simdisk.Volume
	missing map[*kernel.Node][]string
	system  system

	shown, dir string   // see Show
	hidden     []string // see Hidden
	revealed   bool     // see Reveal

	instant, instantIsKnown bool // see InstantChoice
	instantOps              int
}

// Install makes package os use the disks of a run, for the goroutines of simulated programs. It
// replaces an earlier run's installation.
func Install(sim *kernel.Sim, disks *simdisk.Disks) (*FS, error) {
	if sim == nil || disks == nil {
		return nil, errors.New("gofs: Install needs a simulator and its disks, not nil; make them with kernel.New and simdisk.New")
	}
	s := &FS{sim: sim, disks: disks, volumes: map[*kernel.Node]*simdisk.Volume{}, missing: map[*kernel.Node][]string{}}
	if err := s.start(); err != nil {
		return nil, err
	}
	return s, nil
}

// SetCrashProfile says what power losses leave on a machine that runs programs. With
// [simdisk.Ordered], the default, its disk has a journal, as on most machines. With any
// other profile it has none, and keeps only what POSIX promises.
func (s *FS) SetCrashProfile(n *kernel.Node, p simdisk.Profile) error {
	v, err := s.volume(n)
	if err != nil {
		return err
	}
	if err := v.SetCrashProfile(p); err != nil {
		return err
	}
	v.SetJournaled(p == simdisk.Ordered)
	return nil
}

// volume returns the disk of a machine that runs programs.
func (s *FS) volume(n *kernel.Node) (*simdisk.Volume, error) {
	if v := s.volumes[n]; v != nil {
		return v, nil
	}
	v := s.disks.Volume(n)
	if v == nil {
		var err error
		if v, err = s.disks.Attach(n); err != nil {
			return nil, err
		}
	}
	v.SetJournaled(true)
	s.volumes[n] = v
	return v, v.SetCrashProfile(simdisk.Ordered)
}

// maxMissing is how many missing paths of a node are remembered.
const maxMissing = 100

// Missing returns the first 100 paths that the programs of a node have looked for and not found.
func (s *FS) Missing(n *kernel.Node) []string { return slices.Clone(s.missing[n]) }

func (s *FS) noteMissing(n *kernel.Node, path string) {
	if list := s.missing[n]; len(list) < maxMissing && !slices.Contains(list, path) {
		s.missing[n] = append(list, strings.Clone(path)) // the path may be in the memory of the program
	}
}

// LimitOpenFiles lowers RLIMIT_NOFILE on a node, so that its program can open spare more
// descriptors than it has now. Further calls fail with EMFILE. The limit outlasts restarts, and the
// program cannot raise it. It lasts until end is called; hits counts the calls that have failed.
func (s *FS) LimitOpenFiles(n *kernel.Node, spare int) (hits func() uint64, end func()) {
	return s.system.limitFiles(n, spare)
}

// Show lets programs read the real files below root, at the same paths, and makes dir their working
// directory. Both paths are absolute. Programs can write, rename and remove those files. Such changes go to
// their disks, and the real files stay as they are.
func (s *FS) Show(root, dir string) { s.shown, s.dir = root, dir }

// Hidden returns the first 100 paths at which programs have looked without seeing what the real machine has there.
// It knows such paths only after [FS.Show].
func (s *FS) Hidden() []string { return slices.Clone(s.hidden) }

// Reveal lets programs read all files of the real machine. Their run then depends on that machine.
func (s *FS) Reveal() { s.revealed = true }
