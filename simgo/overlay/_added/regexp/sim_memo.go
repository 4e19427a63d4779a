package regexp

import (
	"regexp/syntax"
	"slices"
	"strings"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simMemoizes runtime.simMemoizes
func runtime_simMemoizes() bool

//go:linkname runtime_simMemoize runtime.simMemoize
func runtime_simMemoize(key any, compute func() any) any

// simPattern has the arguments of compile.
type simPattern struct {
	expr    string
	mode    syntax.Flags
	longest bool
}

// simLongestMemoized is the length of the longest pattern whose program is kept.
const simLongestMemoized = 2048

func compile(expr string, mode syntax.Flags, longest bool) (*Regexp, error) {
	synchronizes := strings.Contains(expr, `\p`) || strings.Contains(expr, `\P`) // to look up a Unicode class
	if !runtime_simMemoizes() || synchronizes || len(expr) > simLongestMemoized {
		return simCompile(expr, mode, longest)
	}
	expr = strings.Clone(expr) // it may be part of a large text
	var err error
	re := runtime_simMemoize(simPattern{expr, mode, longest}, func() any {
		var re *Regexp
		re, err = simCompile(expr, mode, longest)
		return re
	}).(*Regexp)
	switch {
	case re != nil:
		return re.simDeepCopy(), nil
	case err != nil:
		return nil, err
	}
	return simCompile(expr, mode, longest) // for a new error
}

// simDeepCopy returns a copy that shares only strings. [reflect.DeepEqual] hashes the addresses of all other parts, and
// an address gets its number in the first run that hashes it.
func (re *Regexp) simDeepCopy() *Regexp {
	c := new(*re)
	c.subexpNames, c.prefixBytes = slices.Clone(re.subexpNames), slices.Clone(re.prefixBytes)

	c.prog = new(*re.prog)
	c.prog.Inst = slices.Clone(re.prog.Inst)
	for i := range c.prog.Inst {
		inst := &c.prog.Inst[i]
		inst.Rune = slices.Clone(inst.Rune)
	}
	if re.onepass == nil {
		return c
	}

	c.onepass = new(*re.onepass)
	c.onepass.Inst = slices.Clone(re.onepass.Inst)
	for i := range c.onepass.Inst {
		inst := &c.onepass.Inst[i]
		inst.Rune, inst.Next = slices.Clone(inst.Rune), slices.Clone(inst.Next)
	}
	return c
}
