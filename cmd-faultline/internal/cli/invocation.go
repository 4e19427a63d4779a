package cli

import (
	"cmp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/hmdsefi/faultline/artifact"
)

// invocationOf returns how the test of an artifact was run. Older artifacts have only a shell command, and no
// other file reads that text. The result has no arguments if the command runs no test.
func invocationOf(r artifact.Replay) *artifact.Invocation {
	if r.Invocation != nil {
		return r.Invocation
	}
	in := &artifact.Invocation{Dir: r.Dir}
	for _, words := range callsIn(r.Command) {
		if len(words) == 2 && words[0] == "cd" && in.Dir == "" {
			in.Dir = words[1]
		}
		for i, word := range words {
			if begins(words[i:], "go", "test") || begins(words[i:], "faultline", "test") {
				in.Args = words[i:]
				return in
			}
			if strings.Contains(word, "=") {
				in.Env = append(in.Env, word)
			}
		}
	}
	return in
}

func begins(words []string, first ...string) bool {
	return len(words) >= len(first) && slices.Equal(words[:len(first)], first)
}

// longestCommand limits the text that is parsed, because the parser's stack grows with it.
const longestCommand = 64 << 10

// callsIn returns the words of each call in a shell command, with its assignments. It returns nil if the command is more
// than one list of calls with literal words.
func callsIn(command string) (calls [][]string) {
	if len(command) > longestCommand {
		return nil
	}
	file, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(command), "")
	if err != nil || len(file.Stmts) != 1 {
		return nil
	}
	var found []*syntax.CallExpr
	for node := range syntax.Preorder(file) {
		switch node := node.(type) {
		case *syntax.CallExpr:
			found = append(found, node)
		case *syntax.Lit:
			if strings.Contains(node.Value, "{") { // it may stand for very many words
				return nil
			}
		case *syntax.File, *syntax.Stmt, *syntax.BinaryCmd, *syntax.Assign, *syntax.Word, *syntax.SglQuoted:
		default:
			return nil
		}
	}
	for _, call := range found {
		var words []*syntax.Word
		for _, a := range call.Assigns {
			name := []syntax.WordPart{&syntax.Lit{Value: a.Name.Value + "="}}
			words = append(words, &syntax.Word{Parts: append(name, cmp.Or(a.Value, &syntax.Word{}).Parts...)})
		}
		fields, err := expand.Fields(nil, append(words, call.Args...)...)
		if err != nil {
			return nil
		}
		calls = append(calls, fields)
	}
	return calls
}
