package classify

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
)

// mostQuoted is how many characters of a source line or a message are kept.
const mostQuoted = 120

// quote identifies a source line without its number.
type quote struct {
	code string // with single spaces, and without a comment
	// mark tells the line from equal lines in its function. It is a digest of the nearest call before it that has no
	// equal. If there are equal lines, its rank follows, as in 5fa2:2/3 for the second of three.
	mark string
}

// sourcePath returns the path of a frame's file. A file without a folder, or with a trimmed path, is looked for in the
// package under test.
func sourcePath(place runtime.Frame) string {
	if filepath.IsAbs(place.File) {
		return place.File
	}
	_, dir := gotest.Directories()
	return filepath.Join(dir, filepath.Base(place.File))
}

// quoteOf quotes the line of a frame. The code is empty if the file cannot be read.
func quoteOf(place runtime.Frame) quote {
	text, _ := os.ReadFile(sourcePath(place))
	lines := strings.Split(string(text), "\n")
	if place.Line < 1 || place.Line > len(lines) {
		return quote{}
	}
	return quote{code: codeOf(lines[place.Line-1]), mark: markOf(lines, place.Line-1)}
}

func codeOf(line string) string {
	code, _, _ := strings.Cut(line, " // ")
	return human.Shorten(strings.Join(strings.Fields(code), " "), mostQuoted)
}

// markOf returns the mark of the line with an index.
func markOf(lines []string, at int) string {
	start, end := declarationAround(lines, at)
	counts := map[string]int{}
	for _, line := range lines[start:end] {
		counts[codeOf(line)]++
	}
	own, landmark := codeOf(lines[at]), ""
	rank, sinceLandmark := 1, 1
	for _, line := range lines[start:at] {
		switch code := codeOf(line); {
		case code == own:
			rank, sinceLandmark = rank+1, sinceLandmark+1
		case counts[code] == 1 && strings.Contains(code, "(") && !strings.HasPrefix(code, "//"):
			landmark, sinceLandmark = code, 1
		}
	}
	digest := sha256.Sum256(fmt.Appendln(nil, landmark, sinceLandmark))
	if counts[own] == 1 {
		return fmt.Sprintf("%x", digest[:2])
	}
	return fmt.Sprintf("%x:%d/%d", digest[:2], rank, counts[own])
}

// declarationAround returns the indexes at which the top-level declaration with a line begins, and the next declaration.
func declarationAround(lines []string, at int) (start, end int) {
	declares := func(i int) bool { return strings.HasPrefix(lines[i], "func ") || strings.HasPrefix(lines[i], "var ") }
	start, end = at, at+1
	for start > 0 && !declares(start) {
		start--
	}
	for end < len(lines) && !declares(end) {
		end++
	}
	return start, end
}
