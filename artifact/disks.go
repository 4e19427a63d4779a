package artifact

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
)

const disksFormat = "faultline/disks"

// DiskFile is a regular file of a node, as a program would have read it at the end of the run.
type DiskFile struct {
	Node    string `json:"node"`              // name of the node
	Path    string `json:"path"`              // without a leading slash
	Size    int64  `json:"size"`              // in bytes
	Data    []byte `json:"data,omitempty"`    // the content without the zeros at its end
	Omitted bool   `json:"omitted,omitempty"` // the content was too large to keep
}

// EncodeDisks returns the content of [DisksFile].
func EncodeDisks(files []DiskFile) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed) // the level is valid, and a buffer takes everything
	_, _ = w.Write(encodeRows(disksFormat, files))
	_ = w.Close()
	return b.Bytes()
}

// Disks returns the files of all nodes at the end of a failed run. It returns none if the
// artifact has no [DisksFile].
func (a *Artifact) Disks() ([]DiskFile, error) {
	name := a.names.disks
	if !a.lists(name) {
		return nil, nil
	}
	data, err := a.File(name)
	if err != nil {
		return nil, err
	}
	if data, err = gunzip(data); err != nil {
		return nil, fmt.Errorf("%s: %w; get the file again in whole", a.path(name), err)
	}
	files, err := parseRows[DiskFile](data, disksFormat, a.path(name))
	if err != nil {
		return nil, err
	}
	for i, f := range files {
		if !fs.ValidPath(f.Path) || f.Size < int64(len(f.Data)) {
			return nil, fmt.Errorf("%s:%d: the path %q or the size %d is not valid; get the file again in whole", a.path(name), i+2, f.Path, f.Size)
		}
	}
	return files, nil
}

func gunzip(data []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	data, err = io.ReadAll(io.LimitReader(r, MaxFile+1))
	if err == nil && len(data) > MaxFile {
		err = tooLarge(MaxFile)
	}
	return data, err
}
