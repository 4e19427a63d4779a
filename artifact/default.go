package artifact

import (
	"os"
	"path/filepath"
	"strconv"
)

// DefaultRoot returns the default root directory for artifacts: "faultline" in the
// temporary directory. If another user owns that directory, the name is "faultline-"
// followed by the current user's ID.
func DefaultRoot() string { return defaultRoot(os.TempDir(), os.Getuid()) }

func defaultRoot(temp string, user int) string {
	root := filepath.Join(temp, "faultline")
	if info, err := os.Stat(root); err == nil && !belongsTo(info, user) {
		root += "-" + strconv.Itoa(user)
	}
	return root
}
