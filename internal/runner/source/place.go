package source

import (
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
)

// Complete returns a location whose lines have their files, numbers and functions.
func Complete(l finding.Location) finding.Location {
	l.Via = slices.Clone(l.Via)
	lines := []*finding.Line{&l.At, &l.Other}
	for i := range l.Via {
		lines = append(lines, &l.Via[i])
	}
	for _, line := range lines {
		if line.Place == "" {
			*line = finding.Line{}
			continue
		}
		switch found := PathOf(line.Place); {
		case found == "":
			line.File = ""
		case line.File == "" || line.File == found: // otherwise it has found another file with the same name
			line.File, line.Number, line.Function = found, NumberIn(line.Place), FunctionAt(line.Place, PathOf)
		}
		if filepath.IsAbs(line.Place) {
			line.Place = filepath.Base(line.Place)
		}
	}
	return l
}

// PathOf returns the path of a place's file, or "". The places of a stack trace have whole paths.
func PathOf(place string) string {
	if filepath.IsAbs(place) {
		return FileIn(place)
	}
	return UsersFileOf(place)
}

// NumberIn returns the line of a place, or 0.
func NumberIn(place string) int {
	number, _ := strconv.Atoi(place[min(len(FileIn(place))+1, len(place)):]) // no file has line 0
	return number
}

// FileIn returns a place without its line.
func FileIn(place string) string { return place[:max(strings.LastIndex(place, ":"), 0)] }

// declaration matches the first line of a function or a method.
var declaration = regexp.MustCompile(`^func (?:\([^)]*\) )?([^(\[]+)`)

// FunctionAt returns the name of the function around a place, as a call site has it, or "".
func FunctionAt(place string, fileOf func(place string) string) string {
	for _, line := range slices.Backward(LinesUpTo(place, fileOf)) {
		if m := declaration.FindStringSubmatch(line); m != nil {
			return m[1]
		}
	}
	return ""
}

// LinesUpTo returns the lines of a file up to a place such as store.go:17, or nil if they cannot be read.
func LinesUpTo(place string, fileOf func(place string) string) []string {
	m := lineNumber.FindStringSubmatch(place)
	if m == nil {
		return nil
	}
	number, _ := strconv.Atoi(m[1]) // no file has line 0
	text, err := os.ReadFile(fileOf(place))
	lines := strings.Split(string(text), "\n")
	if err != nil || number < 1 || number > len(lines) {
		return nil
	}
	return lines[:number]
}

var lineNumber = regexp.MustCompile(`\S+\.go:(\d+)$`)

// EnclosingFunction returns the place at which the innermost function around a place begins, which can be a literal.
// It returns the place's file if its source cannot be read.
func EnclosingFunction(place string, fileOf func(place string) string) string {
	lines := LinesUpTo(place, fileOf)
	depth := func(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
	shallowest := math.MaxInt
	for i, line := range slices.Backward(lines) {
		if strings.TrimSpace(line) == "" || depth(line) >= shallowest {
			continue
		}
		shallowest = depth(line)
		if strings.HasPrefix(line, "func ") || i < len(lines)-1 && strings.Contains(line, "func(") {
			return FileIn(place) + ":" + strconv.Itoa(i+1)
		}
	}
	return FileIn(place)
}
