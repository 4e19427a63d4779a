package artifact

import (
	"fmt"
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
	if info, err := os.Lstat(root); err == nil && !belongsTo(info, user) {
		root += "-" + strconv.Itoa(user)
	}
	return root
}

// MakeRoot creates a root directory for artifacts, unless it exists. It closes the [DefaultRoot] to other users, because
// artifacts have the logs and the files of programs.
func MakeRoot(root string) error {
	full, _ := filepath.Abs(root)
	if usual, _ := filepath.Abs(DefaultRoot()); full != usual {
		return os.MkdirAll(root, 0o755)
	}
	if err := os.MkdirAll(root, 0o700); err != nil {
		return err
	}
	if info, err := os.Lstat(root); err == nil && !belongsTo(info, os.Getuid()) {
		return fmt.Errorf("%s belongs to another user", root)
	}
	return os.Chmod(root, 0o700) // earlier releases have left it open
}
