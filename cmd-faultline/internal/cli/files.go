package cli

import (
	"errors"
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

func filesCommand(s *session) *cobra.Command {
	var choice runChoice
	var output string
	c := &cobra.Command{
		Use: "files DIR NODE", Short: "list or extract the files of a node as they were at the failure",
		Args: exactly(2, "the artifact directory and the name of a node"),
		RunE: func(_ *cobra.Command, args []string) error {
			a, err := choice.read(args[0], false)
			if err != nil {
				return err
			}
			return s.files(a, args[1], output)
		},
	}
	c.Flags().StringVarP(&output, "output", "o", "", "extract the files into the new directory `PATH`")
	choice.flags(c)
	return c
}

func (s *session) files(a *failedRun, node, output string) error {
	files, err := filesOf(a.Artifact, node)
	if err != nil {
		return err
	}
	if output != "" {
		if err := extract(files, output); err != nil {
			return err
		}
	}
	out := s.lines()
	if note := a.note(); note != "" {
		out.print(s.paint(dim, note))
	}
	for _, f := range files {
		line := fmt.Sprintf("%10d  /%s", f.Size, artifact.Visible(f.Path))
		if f.Omitted {
			line += " (too large; the artifact does not have its content)"
		}
		out.print(line)
	}
	return out.Flush()
}

// filesOf returns the files of a node. It is an error if there are none.
func filesOf(a *artifact.Artifact, node string) ([]artifact.DiskFile, error) {
	all, err := a.Disks()
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no files of nodes; if the nodes had files at a failure, 'faultline replay' records them", a.Dir)
	}
	var files []artifact.DiskFile
	var nodes []string
	for _, f := range all {
		if nodes = append(nodes, f.Node); f.Node == node {
			files = append(files, f)
		}
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("%s has no files of the node %q; name one of %s", a.Dir, node, human.List(slices.Compact(nodes), 20))
	}
	return files, nil
}

// extract writes files into a new directory. After an error the directory is gone.
func extract(files []artifact.DiskFile, dir string) (err error) {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return fmt.Errorf("%w; give --output a new name in a directory that exists", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	for _, f := range files {
		if !f.Omitted && err == nil {
			err = extractFile(root, f)
		}
	}
	return errors.Join(err, root.Close())
}

func extractFile(root *os.Root, f artifact.DiskFile) error {
	if err := root.MkdirAll(path.Dir(f.Path), 0o755); err != nil {
		return err
	}
	out, err := root.Create(f.Path)
	if err != nil {
		return err
	}
	_, err = out.Write(f.Data)
	return errors.Join(err, out.Truncate(f.Size), out.Close())
}
