package existing

import (
	"context"
	"path/filepath"
	"slices"
)

// Binary says how to build and run the test binary of a request without the go command in between.
type Binary struct {
	Flags []string // of the go command
	Work  string   // GOWORK of the go command
	Env   []string // of the binary
	Args  []string // of the binary
}

// Prepare writes to dir what the test binary of a request needs, for a caller that runs the binary
// itself. The request names one package, from the current directory.
func Prepare(ctx context.Context, r *Request, dir, version string) (*Binary, error) {
	work, err := writeWorkspace(ctx, dir, version)
	if err != nil {
		return nil, err
	}
	overlay, err := writeOverlay(ctx, dir, r)
	if err != nil {
		return nil, err
	}
	b := &Binary{
		Flags: slices.Concat([]string{"-mod=readonly"}, r.build(), []string{"-overlay=" + overlay}),
		Work:  work,
		Env:   r.settings(filepath.Join(dir, "outcomes.jsonl")).Environment(),
	}
	if slices.Contains(r.Flags, "-short") {
		b.Args = append(b.Args, "-test.short")
	}
	if len(r.Args) > 0 {
		b.Args = append(b.Args, r.Args[1:]...)
	}
	return b, nil
}
