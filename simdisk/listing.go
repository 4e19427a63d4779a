package simdisk

// Content is what a regular file holds.
type Content struct {
	Path string // where the file is now
	Size int64  // length in bytes

	x *inode
}

// Contents returns the regular files of the volume, sorted by path. It is for reports: it costs no
// time, no fault applies, and nothing is recorded.
func (v *Volume) Contents() []Content {
	var out []Content
	v.d.eachFile(func(x *inode) {
		if x.target == "" && !x.preinstalled {
			out = append(out, Content{x.path(), x.data.size, x})
		}
	})
	return out
}

// Bytes returns what a read would give, with unsynced writes and with damage, but without the hole at
// the end of the file. It returns false if that is more than limit bytes.
func (c Content) Bytes(limit int64) ([]byte, bool) {
	var end int64
	if pieces := c.x.data.pieces; len(pieces) > 0 {
		end = pieces[len(pieces)-1].end()
	}
	for _, r := range c.x.rot {
		end = max(end, r.off+1)
	}
	if end = min(end, c.Size); end > limit {
		return nil, false
	}
	b := make([]byte, end)
	c.x.data.read(b, 0)
	c.x.decay(b, 0)
	return b, true
}
