package deployment

import (
	"path"
	"slices"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// A script can ask about its base image or its network, and a dry run knows neither. This file finds the
// questions, so that the user learns which answers were assumed.

// waitsOf returns the positions of the commands in the conditions of loops. Those commands only wait.
func waitsOf(file *syntax.File) map[syntax.Pos]bool {
	positions := map[syntax.Pos]bool{}
	add := func(node syntax.Node) bool {
		if command, ok := node.(*syntax.CallExpr); ok && len(command.Args) > 0 {
			positions[command.Args[0].Pos()] = true
		}
		return true
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		if loop, ok := node.(*syntax.WhileClause); ok {
			for _, condition := range loop.Cond {
				syntax.Walk(condition, add)
			}
		}
		return true
	})
	return positions
}

// isOpenQuestion reports whether a dry run lets a command succeed without knowing its answer. Programs that the
// dry run does not know at all are named in any case.
func isOpenQuestion(args []string) bool {
	switch path.Base(args[0]) {
	case "getent", "hash", "ls", "mysqladmin", "nc", "pg_isready", "redis-cli", "type", "which":
		return true
	case "command":
		return slices.Contains(args, "-v")
	case "id": // of another user
		return len(args) > 1 && !repo.IsFlag(args[len(args)-1])
	}
	return false
}
