// Package waldirfsync is a log made of segment files whose names are not made
// durable.
//
// etcd wrote each new segment of its write-ahead log under a temporary name,
// synced it, and gave it its final name. The records that followed were synced
// and acknowledged. The directory was not: a power failure could take back the
// rename, and with it every record in the segment. Reported as
// https://github.com/etcd-io/etcd/issues/6368.
//
// Here one server keeps a log in segments of two records, and a client puts
// records into it. What to look at in the story: the put that is said to be
// lost was acknowledged, then the power went, and what the disk kept is the
// file's content without its name.
package waldirfsync

import (
	"fmt"

	"github.com/hmdsefi/faultline/docs/examples/bugs"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
)

const perSegment = 2 // records in a segment

// log is the program of the server.
type log struct {
	*bugs.Server
	node  *faultline.Node
	fixed bool // sync the directory after the rename

	records []string // recovered or acknowledged
	last    int      // number of the newest segment
	file    *simdisk.File
	used    int // records in file
}

func newLog(n *faultline.Node, fixed bool) *log {
	l := &log{node: n, fixed: fixed}
	l.Server = bugs.NewServer(n, l.recover, l.handle)
	return l
}

func (l *log) handle(p *kernel.Proc, from string, r bugs.Request) error {
	if err := l.append(l.node.Disk().In(p), r.Body.(string)); err != nil {
		return err
	}
	l.node.Send(from, bugs.Reply{ID: r.ID})
	l.node.Point("acknowledged")
	return nil
}

// recover reads all segments, each up to its first unfinished record, and
// begins a new one: a segment is never added to by a later incarnation.
func (l *log) recover(disk *simdisk.Volume) (err error) {
	if l.records, l.last, err = bugs.ReadSeries(disk, "segment"); err != nil {
		return err
	}
	if err := l.cut(disk); err != nil {
		return err
	}
	return disk.SyncDir(".")
}

// cut begins a new segment.
func (l *log) cut(disk *simdisk.Volume) error {
	f, err := disk.Create("segment.tmp")
	if err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	l.last++
	l.file, l.used = f, 0
	return disk.Rename("segment.tmp", fmt.Sprintf("segment-%06d", l.last))
}

func (l *log) append(disk *simdisk.Volume, record string) error {
	if l.used == perSegment {
		if err := l.cut(disk); err != nil {
			return err
		}
		if l.fixed {
			if err := disk.SyncDir("."); err != nil {
				return err
			}
		}
	}
	if _, err := l.file.Append([]byte(record + "\n")); err != nil {
		return err
	}
	if err := l.file.Sync(); err != nil {
		return err
	}
	l.used++
	l.records = append(l.records, record)
	return nil
}
