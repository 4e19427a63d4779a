package firsttest

import (
	"bytes"
	_ "embed"
	"fmt"
	"go/format"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
)

// firstTest is the template of the test. It also defines the parts that the survey's template uses.
//
//go:embed first_test.go.tmpl
var firstTest string

// WriteTest writes the first test, and returns its text.
func (w *Writer) WriteTest() (string, error) { return w.WriteTemplate(TestFile, firstTest) }

// WriteTemplate writes a Go file into the directory of the test, and returns its text. The template gets the
// deployment, and can use the parts that the template of the first test defines.
func (w *Writer) WriteTemplate(name, text string) (string, error) {
	parts := template.Must(template.New("parts").Funcs(template.FuncMap{"quote": strconv.Quote}).Parse(firstTest))
	var filled bytes.Buffer
	if err := template.Must(parts.New(name).Parse(text)).Execute(&filled, w.view()); err != nil {
		return "", err
	}
	source, err := format.Source(filled.Bytes())
	if err != nil {
		return "", fmt.Errorf("the generated test is no Go code: %w", err)
	}
	return string(source), w.Write(filepath.Join(w.TestDir, name), source)
}

// view is a deployment with the methods that templates call.
type view struct{ *deployment.Deployment }

func (w *Writer) view() view { return view{w.Deployment} }

// UsesHTTP reports whether the test has an HTTP client.
func (v view) UsesHTTP() bool {
	return v.IsPlaceholder() || slices.ContainsFunc(v.Commands, func(c *deployment.Command) bool { return c.HasClient() && c.HTTP })
}

// KnowsPaths reports whether every HTTP client has paths that have succeeded.
func (v view) KnowsPaths() bool {
	return !v.IsPlaceholder() && !slices.ContainsFunc(v.Commands, func(c *deployment.Command) bool { return c.HTTP && c.Paths == nil })
}

// UsesTCP reports whether the test has a client that only connects.
func (v view) UsesTCP() bool {
	return slices.ContainsFunc(v.Commands, func(c *deployment.Command) bool { return c.HasClient() && !c.HTTP })
}

// EditsFiles reports whether a command has a file that its image edits.
func (v view) EditsFiles() bool {
	return slices.ContainsFunc(v.Commands, func(c *deployment.Command) bool {
		return slices.ContainsFunc(c.Files, deployment.File.IsEdited)
	})
}

// MailUsesTLS reports whether the commands need the certificate of services/smtp.
func (v view) MailUsesTLS() bool {
	return slices.ContainsFunc(v.Services, func(s *deployment.Service) bool { return s.Package == "smtp" && strings.Contains(s.Options, "TLS:") })
}

// firstServer returns the first HTTP server, or a placeholder.
func (v view) firstServer() *deployment.Command {
	for _, c := range v.Commands {
		if c.HasClient() && c.HTTP {
			return c
		}
	}
	return &deployment.Command{Name: "app", Port: 8080}
}

// FirstURL returns the address of that server.
func (v view) FirstURL() string {
	c := v.firstServer()
	return fmt.Sprintf("http://%s:%d", c.Name, c.Port)
}

// DoubtAboutURL says why the API may have another port than [view.FirstURL], or returns "".
func (v view) DoubtAboutURL() string {
	c := v.firstServer()
	if c.Unseen {
		return "the port is a guess"
	}
	var others []string
	for _, p := range c.OtherPorts {
		if p.HTTP {
			others = append(others, fmt.Sprint("or port ", p.Number))
		}
	}
	return strings.Join(others, ", ")
}

var notInIdentifier = regexp.MustCompile(`[^A-Za-z0-9]+(.?)`)

// Variable returns the variable that holds a command in the test, or "" if no other command waits for it.
func (v view) Variable(c *deployment.Command) string {
	if !slices.ContainsFunc(v.Commands, func(other *deployment.Command) bool { return slices.Contains(other.After, c) }) {
		return ""
	}
	identifier := func(c *deployment.Command) string {
		return notInIdentifier.ReplaceAllStringFunc(c.Name, func(s string) string { return strings.ToUpper(s[len(s)-1:]) }) + "Cmd"
	}
	isAmbiguous := slices.ContainsFunc(v.Commands, func(other *deployment.Command) bool { return other != c && identifier(other) == identifier(c) })
	if isAmbiguous || !token.IsIdentifier(identifier(c)) {
		return fmt.Sprint("command", slices.Index(v.Commands, c))
	}
	return identifier(c)
}

// sameContainer returns the commands that have the variables and the files of a command, if those take more
// than a few lines.
func (v view) sameContainer(c *deployment.Command) (same []*deployment.Command) {
	text := func(c *deployment.Command) string {
		return fmt.Sprintf("%q %q %q %v", c.Env, c.WorkDir, c.Files, c.Forwards)
	}
	for _, other := range v.Commands {
		if len(c.Env)+len(c.Files) > 3 && text(other) == text(c) {
			same = append(same, other)
		}
	}
	return same
}

// Shared returns the function that configures a command and others with the same variables and files, or "".
func (v view) Shared(c *deployment.Command) string {
	switch same := v.sameContainer(c); {
	case len(same) < 2:
		return ""
	case same[0] == v.Commands[0]:
		return "configure"
	default:
		return fmt.Sprint("configure", slices.Index(v.Commands, same[0]))
	}
}

// DeclaresShared reports whether a command is the first that uses its [view.Shared] function.
func (v view) DeclaresShared(c *deployment.Command) bool {
	return v.Shared(c) != "" && v.sameContainer(c)[0] == c
}

// Depth returns the greatest depth of a command.
func (v view) Depth() (depth int) {
	for _, c := range v.Commands {
		depth = max(depth, c.Depth())
	}
	return depth
}
