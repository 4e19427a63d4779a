package fault

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// sitePattern is a parsed [Trigger.Site]. It matches the innermost lines of a stack.
type sitePattern []linePattern

// linePattern matches one line. The zero value matches all.
type linePattern struct {
	function  string
	offset    int
	hasOffset bool
	file      string
	line      int
}

const (
	anySite  = "*"
	calledBy = " < "
)

// The two ways to name a line.
var (
	inFunction = regexp.MustCompile(`^([^\s+:.]+)(?:\+(\d{1,9}))?$`)
	inFile     = regexp.MustCompile(`^(.+\.go):(\d{1,9})$`)
)

func parseSite(text string) (pattern sitePattern, err error) {
	if text == "" {
		return nil, nil
	}
	for part := range strings.SplitSeq(text, "<") {
		part = strings.TrimSpace(part)
		var l linePattern
		switch function, file := inFunction.FindStringSubmatch(part), inFile.FindStringSubmatch(part); {
		case part == anySite:
		case function != nil:
			l.function, l.hasOffset = function[1], function[2] != ""
			l.offset, _ = strconv.Atoi(function[2])
		case file != nil:
			l.file = "/" + strings.TrimPrefix(file[1], "/")
			l.line, _ = strconv.Atoi(file[2])
		default:
			return nil, fmt.Errorf(`%q names no line; write it like "save", "save+3" or "store.go:139"`, part)
		}
		pattern = append(pattern, l)
	}
	return pattern, nil
}

func (p sitePattern) matches(stack []kernel.Frame) bool {
	for i, l := range p {
		if i == len(stack) || !l.matches(stack[i]) {
			return false
		}
	}
	return true
}

func (l linePattern) matches(f kernel.Frame) bool {
	if l.file != "" {
		return l.line == f.Line && strings.HasSuffix("/"+f.File, l.file)
	}
	return l.function == "" || l.function == f.Function && (!l.hasOffset || l.offset == f.Offset)
}

// spellSite returns a [Trigger.Site] for a stack. It has only the callers and the offsets that set the stack apart
// from the others, so that few edits of the program change what it matches.
func spellSite(stack []kernel.Frame, others [][]kernel.Frame) string {
	parts, depth := make([]string, len(stack)), 1
	for i, f := range stack {
		parts[i] = f.Function
	}
	for _, other := range others {
		for i := range min(len(stack), len(other)) {
			sameFunction := stack[i].Function == other[i].Function
			if sameFunction && stack[i].Offset == other[i].Offset {
				continue
			}
			if sameFunction {
				parts[i] = fmt.Sprint(stack[i].Function, "+", stack[i].Offset)
			}
			depth = max(depth, i+1)
			break
		}
	}
	return strings.Join(parts[:depth], calledBy)
}
