package accepted

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
)

// testFunction matches the start of a test, a fuzz test or an example.
var testFunction = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)[\pL\pN_]*)\(`)
})

// DeclaredTests returns the names of the test functions in a directory, whatever build constraints their files have. An
// entry for another name belongs to a test that was renamed or removed.
func DeclaredTests(dir string) (map[string]bool, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	for _, file := range files {
		if name := file.Name(); !strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, ".") || file.IsDir() {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err != nil {
			return nil, err
		}
		for _, m := range testFunction().FindAllSubmatch(text, -1) {
			names[string(m[1])] = true
		}
	}
	return names, nil
}
