package simdisk

// Content is what a regular file holds.
type Content struct {
	Path string // where the file is now
	Size int64  // length in bytes

	x *inode
}

// Contents returns the regular files of the volume under each of their names. It is for reports: it costs no
// time, no fault applies, and nothing is recorded.
func (v *Volume) Contents() []Content { return v.d.root.list(nil, "") }

func (x *inode) list(out []Content, dir string) []Content {
	for _, name := range sortedNames(x.cur) {
		switch c := x.cur[name]; {
		case c.isDir():
			out = c.list(out, dir+name+"/")
		case c.target == "" && !c.preinstalled:
			out = append(out, Content{dir + name, c.data.size, c})
		}
	}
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
	for _, r := range c.x.rot { // not decay, which would count the damage as read
		if r.off < end && !c.x.covered(r.off) {
			b[r.off] ^= r.mask
		}
	}
	return b, true
}
