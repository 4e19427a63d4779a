// Package actions reports findings to GitHub Actions: as annotations of source lines, and in the
// summary of the job. GitHub's documentation of workflow commands describes both formats.
package actions

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"unicode"

	"github.com/hmdsefi/faultline/human"
)

// Job is a job of a workflow.
type Job struct {
	Workspace   string // the directory of the repository
	SummaryFile string // may be empty
}

// Current returns the job that this process runs in, or nil outside of GitHub Actions.
func Current() *Job {
	if variable("GITHUB_ACTIONS") != "true" {
		return nil
	}
	return &Job{
		Workspace:   variable("GITHUB_WORKSPACE"),
		SummaryFile: variable("GITHUB_STEP_SUMMARY"),
	}
}

// variable reads the environment unseen by go test. These variables change with each step of a
// job, so go test would otherwise never reuse a result, and each replay would ask for them.
func variable(name string) string {
	value, _ := syscall.Getenv(name)
	return value
}

// Finding is something that a reviewer must see. Its texts are plain text.
type Finding struct {
	Kind    string // such as "lost update"
	Test    string
	Title   string // one line
	Details string // may be empty
	File    string // an absolute path; may be empty
	Line    int
}

// Relative returns the path of a file in the repository, or "" if the file is elsewhere.
func (j *Job) Relative(file string) string {
	root, _ := filepath.Abs(j.Workspace) // after an error, Rel fails too
	name, err := filepath.Rel(root, file)
	if err != nil || !filepath.IsLocal(name) {
		return ""
	}
	return filepath.ToSlash(name)
}

func escapeMessage(text string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", "##[", `##\[`).Replace(text)
}

func escapeProperty(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(escapeMessage(text))
}

// commandStart matches the start of a line that is a command. A carriage return ends a line too.
var commandStart = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?m)((?:^|\r)[\s\v\x{85}\pZ]*)::`) })

// WithoutCommands returns a text in which the runner of a job finds no command. The text must begin a line.
// bracket replaces the bracket of the older syntax, which counts anywhere in a line.
func WithoutCommands(text, bracket string) string {
	return strings.ReplaceAll(commandStart().ReplaceAllString(text, `$1\::`), "##[", "##"+bracket)
}

// Defuse returns a text for the log of a test, in which neither a terminal nor the runner of a job finds a command.
// Line breaks and tabs stay. All output that can have the words of a user or a program must pass through it.
func Defuse(text string) string {
	text = betweenBreaks().ReplaceAllStringFunc(text, human.Visible)
	if Current() == nil {
		return text
	}
	return WithoutCommands(text, `\[`)
}

var betweenBreaks = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[^\n\t]+`) })

// Annotate writes the commands that mark the line of each finding. w is the job's output.
func (j *Job) Annotate(w io.Writer, findings []Finding) {
	for _, f := range findings {
		place := ""
		if file := j.Relative(f.File); file != "" {
			place = fmt.Sprintf("file=%s,line=%d,", escapeProperty(file), f.Line)
		}
		title := escapeProperty(f.Kind + " in " + f.Test)
		_, _ = fmt.Fprintf(w, "::error %stitle=%s::%s\n", place, title, escapeMessage(f.Title))
	}
}

// GitHub drops the whole summary of a step if it exceeds 1 MiB, so the details are limited.
const (
	mostDetailed   = 20             // findings
	longestDetails = 6000           // characters
	largestSummary = 1<<20 - 64<<10 // bytes; other tests may append at the same time
)

// Summarize appends a section to the job's summary. The footer is plain text, and may be empty.
func (j *Job) Summarize(heading string, findings []Finding, footer string) error {
	if j.SummaryFile == "" {
		return nil
	}
	file, err := os.OpenFile(j.SummaryFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	// The tests of other packages append to the same file, so this must be a single write.
	text := j.markdown(heading, findings, footer)
	if info.Size()+int64(len(text)) > largestSummary {
		text = j.markdown(heading+" (the summary is full, so see the log)", nil, "")
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

func (j *Job) markdown(heading string, findings []Finding, footer string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n### %s\n\n", inline(heading))
	if len(findings) > 0 {
		b.WriteString("| | kind | location | what happens |\n|--:|---|---|---|\n")
	}
	for i, f := range findings {
		place := ""
		if file := j.Relative(f.File); file != "" {
			place = code(fmt.Sprint(file, ":", f.Line))
		}
		fmt.Fprintf(&b, "| %d | %s | %s | %s |\n", i+1, inline(f.Kind), place, code(f.Title))
	}
	for i, f := range findings[:min(len(findings), mostDetailed)] {
		if f.Details != "" {
			fmt.Fprintf(&b, "\n<details><summary>%d. %s</summary>\n\n%s\n</details>\n",
				i+1, inline(f.Kind+" in "+f.Test), block(human.Shorten(f.Details, longestDetails)))
		}
	}
	if footer != "" {
		b.WriteString("\n" + block(footer))
	}
	return b.String()
}

// inline escapes a text for both Markdown and HTML.
func inline(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(" /,.:;-()", r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, "&#%d;", r)
		}
	}
	return b.String()
}

// code keeps GitHub from turning addresses and names in a text into links.
func code(text string) string { return "<code>" + inline(text) + "</code>" }

// block returns a code block whose fence the text cannot close.
func block(text string) string {
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + "text\n" + strings.TrimRight(text, "\n") + "\n" + fence + "\n"
}
