package draw

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
)

// Paragraphs is safe text that keeps its line breaks.
func Paragraphs(s string) string {
	var out []string
	for _, line := range strings.Split(s, "\n") {
		out = append(out, Safe(line))
	}
	return strings.Join(out, "\n")
}

// Policy returns a Content-Security-Policy that allows a page's own script and style, and nothing else.
func Policy(script, style string) string {
	const format = "default-src 'none'; script-src '%s'; style-src '%s'; base-uri 'none'; form-action 'none'"
	return fmt.Sprintf(format, hashOf(script), hashOf(style))
}

func hashOf(s string) string {
	sum := sha256.Sum256([]byte(s))
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}
