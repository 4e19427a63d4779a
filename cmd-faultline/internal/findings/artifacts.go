package findings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const artifactsSuffix = "-artifacts"

// ArtifactsDir returns the directory for the artifacts of a findings file. Each finding has a
// subdirectory there, named after its number.
func ArtifactsDir(path string) string { return strings.TrimSuffix(path, ".db") + artifactsSuffix }

// locate returns where the artifact of a finding is now. The file stores where it was written, but
// both may have moved since, even to another system. So an artifact beside the file comes first.
func (f *File) locate(id int64, stored string) string {
	slashed := strings.ReplaceAll(stored, `\`, "/")
	end := strings.LastIndex(slashed, fmt.Sprintf("%s/%d/", artifactsSuffix, id))
	if end < 0 {
		return stored
	}
	relative := filepath.FromSlash(slashed[strings.LastIndexByte(slashed[:end], '/')+1:])
	beside, err := filepath.Abs(filepath.Join(filepath.Dir(f.path), relative))
	if err != nil {
		return stored
	}
	if _, err := os.Stat(beside); err != nil {
		return stored
	}
	return beside
}
