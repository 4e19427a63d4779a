package repo

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Write writes a file, and prepares to undo that.
func (m *Module) Write(name string, text []byte) error {
	if err := m.Keep(name); err != nil {
		return err
	}
	return os.WriteFile(name, text, 0o644)
}

// Keep prepares to restore a file that the go command changes.
func (m *Module) Keep(name string) error {
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		m.undo = append(m.undo, func() error { return os.RemoveAll(name) })
		return nil
	}
	if err == nil {
		m.undo = append(m.undo, func() error { return os.WriteFile(name, text, 0o644) })
	}
	return err
}

// Create writes a file that does not exist, and makes its directories.
func (m *Module) Create(name string, text []byte) error {
	if err := m.Mkdir(filepath.Dir(name)); err != nil {
		return err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	m.undo = append(m.undo, func() error { return os.RemoveAll(name) }) // it may be gone already
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}

// Mkdir makes a directory and its parents, and prepares to undo that.
func (m *Module) Mkdir(dir string) error {
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	if err := m.Mkdir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	m.undo = append(m.undo, func() error { return os.Remove(dir) })
	return nil
}
