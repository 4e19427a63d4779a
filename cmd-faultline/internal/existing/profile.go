package existing

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/google/pprof/profile"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// mergeProfiles replaces the file of -cpuprofile with the sum of the profiles of the searches. go test has profiled
// only the coordinator.
func (b *Binary) mergeProfiles(r *Request) error {
	names, _ := fs.Glob(os.DirFS(b.file("")), protocol.ProfileFile) // the pattern is valid
	var profiles []*profile.Profile
	for _, name := range names {
		data, err := os.ReadFile(b.file(name))
		if err != nil {
			return err
		}
		if p, err := profile.ParseData(data); err == nil { // a process that ends early leaves no profile
			profiles = append(profiles, p)
		}
	}
	path := r.flagValue("cpuprofile")
	if len(profiles) == 0 || path == "" {
		return nil
	}
	sum, err := profile.Merge(profiles)
	if err != nil {
		return fmt.Errorf("cannot merge the CPU profiles for %s: %w", path, err)
	}
	var data bytes.Buffer
	if err := sum.Write(&data); err != nil {
		return err
	}
	if !filepath.IsAbs(path) {
		path = filepath.Join(r.flagValue("outputdir"), path)
	}
	return os.WriteFile(path, data.Bytes(), 0o600)
}
