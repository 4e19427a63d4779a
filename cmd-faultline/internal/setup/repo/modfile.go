package repo

import (
	"encoding/json"
)

// ModFile is a go.mod or go.work file as the go command prints it.
type ModFile struct {
	Module  struct{ Path string }
	Go      string
	Require []Version
	Replace []struct{ Old, New Version }
	Use     []struct{ DiskPath string }
}

// Version is a module at a version, or a directory that replaces a module.
type Version struct{ Path, Version string }

// ReadModFile reads a go.mod or go.work file. kind is "mod" or "work".
func (m *Module) ReadModFile(kind, name string) (file ModFile, err error) {
	text, err := m.Run(m.Root, "go", kind, "edit", "-json", name)
	if err != nil {
		return file, err
	}
	return file, json.Unmarshal([]byte(text), &file)
}
