package main

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// layers lists the packages of a folder from the bottom up. A package may import only the packages before it.
var layers = map[string][]string{
	"scenario/internal": {
		"shared", "feed", "state", "judge", "curl",
		"deployment", "system", "script", "findings", "breach", "model", "subscriber", "client", "reference", "learn",
		"trial", "plan", "play", "streams", "upgrade", "strategy", "engine", "planted",
	},
}

// checkLayers holds a file to the place of its package in those lists.
func checkLayers(s source, r *report) {
	folder, name := path.Dir(path.Dir(s.name)), path.Base(path.Dir(s.name))
	order, hasLayers := layers[folder]
	if !hasLayers {
		return
	}
	own := slices.Index(order, name)
	if own < 0 {
		r.at(s.fset, s.file.Package, "layers", "%s has no layer: add it to scripts/houserules/layers.go", name)
		return
	}
	for _, spec := range s.file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value) // The parser has checked it.
		if other, ok := strings.CutPrefix(imported, workspace.Prefix+folder+"/"); ok && slices.Index(order, other) > own {
			r.at(s.fset, spec.Pos(), "layers", "%s may not import %s, which is a higher layer: move what they share down", name, other)
		}
	}
}
