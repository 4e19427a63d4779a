package timeline

import (
	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline/internal/index"
)

// FindingsPage returns index.html: all findings of a test in one file that loads nothing. Each
// finding has its source lines, its story, its diagram and its requests. What was tried follows.
func FindingsPage(findings *artifact.Findings) []byte { return index.Page(findings) }
