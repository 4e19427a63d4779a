package deployment

import (
	goversion "go/version"
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

const (
	natsServer = "github.com/nats-io/nats-server/v2"
	// testedNATS is the version that harness-nats runs.
	testedNATS     = testedNATSLine + ".4"
	testedNATSLine = "v2.14"
)

// nats returns the command for a service with the image of NATS. The real server runs, because it is written in Go.
func (f *composeFile) nats(s types.ServiceConfig) *Command {
	image := &container{image: *newImage(s.Image), name: s.Name}
	f.configure(image, s)
	c := &Command{Dir: natsServer + "@" + f.r.natsVersion(s.Image), Args: image.cmd, Env: assignments(image.env), Port: NATSPort}
	if len(c.Args) > 0 && path.Base(c.Args[0]) == "nats-server" {
		c.Args = c.Args[1:]
	}
	f.r.addImageFiles(c, s.Name, &shell{r: f.r, files: image.files})
	return c
}

// NATSWithJetStream returns the command for a NATS server that no compose file describes.
func NATSWithJetStream(name string, aliases []string) *Command {
	return &Command{
		Name:     name,
		Dir:      natsServer + "@" + testedNATS,
		Replicas: 1,
		Args:     []string{"--jetstream"},
		Aliases:  aliases,
		Port:     NATSPort,
	}
}

var imageVersion = regexp.MustCompile(`:v?(2\.\d+(\.\d+)?)[^/]*$`)

// natsVersion returns the version of the server for an image such as nats:2.10-alpine.
func (r *reader) natsVersion(image string) string {
	match := imageVersion.FindStringSubmatch(image)
	if match == nil || "v"+match[1] == testedNATS || "v"+match[1] == testedNATSLine {
		return testedNATS
	}
	answer, err := r.Run(os.TempDir(), "go", "list", "-m", "-f", "{{.Version}} go{{.GoVersion}}", natsServer+"@v"+match[1])
	found, needs, _ := strings.Cut(answer, " ")
	if toolchain, _ := r.Run(r.Root, "go", "env", "GOVERSION"); err != nil || goversion.Compare(needs, toolchain) > 0 {
		r.Note("took NATS %s for the image %s, because this Go cannot get or build that version", testedNATS, image)
		return testedNATS
	}
	return found
}
