package sqlnode

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/upgrade"
)

// InOldRelease returns the sources with the files of the release that a run begins with. pending are the migrations
// that the upgrade applies.
func (o Sources) InOldRelease(d *upgrade.Deployment) (old Sources, pending []Script, err error) {
	if d.From == nil {
		return o, nil, nil
	}
	if o.HasMigrate {
		return o, nil, errors.New("Options.Migrate is code of the working tree, so it cannot build the old schema; " +
			"use Options.Migrations, or migrate in a command with Job")
	}
	if o.Schema != "" {
		d.Note("both releases get the same %s.Options.Schema", o.Package)
	}
	old = o
	if old.Scripts, pending, err = oldScripts(d, o.Scripts); err != nil || o.Migrations == "" {
		return old, pending, err
	}
	if old.Migrations, err = d.From.Locate(o.Migrations); err != nil {
		return o, nil, err
	}
	if old.Migrations == "" {
		return o, nil, fmt.Errorf("Options.Migrations: %s lacks %s; name a revision that has it", d.From.Name, o.Migrations)
	}
	added, edited, err := migrationsBetween(old.Migrations, o.Migrations)
	for _, path := range edited {
		noteEdit(d, path)
	}
	if len(added) > 0 {
		d.Note("no fault strikes the files of Options.Migrations; to test your tool's recovery, run it with Command.Job")
	}
	return old, append(pending, added...), err
}

// oldScripts returns the files of Options.Scripts for the old release. A new script beside an old script is a
// migration, so it is pending. Other new scripts belong to the test.
func oldScripts(d *upgrade.Deployment, paths []string) (old []string, pending []Script, _ error) {
	hasOldScript := map[string]bool{} // by directory
	for _, path := range paths {
		if found, _ := d.From.Locate(path); found != "" { // OldPath has the same error
			hasOldScript[filepath.Dir(path)] = true
		} else if hasOldScript[filepath.Dir(path)] {
			added, err := Sources{Scripts: []string{path}}.Read()
			if err != nil {
				return nil, nil, err
			}
			d.Note("%s lacks %s, which runs at the upgrade", d.From.Name, path)
			pending = append(pending, added...)
			continue
		}
		oldPath, err := d.OldPath(path)
		if err != nil {
			return nil, nil, err
		}
		if both, err := (Sources{Scripts: []string{oldPath, path}}).Read(); err == nil && both[0].SQL != both[1].SQL {
			noteEdit(d, path)
		}
		old = append(old, oldPath)
	}
	return old, pending, nil
}

func noteEdit(d *upgrade.Deployment, path string) {
	d.Note("%s has changed since %s, and the upgrade does not apply it again", path, d.From.Name)
}

// These match two kinds of Flyway's migrations.
var repeatable, baseline = regexp.MustCompile(`^R__`), regexp.MustCompile(`^B\d[\d._]*(__|\.)`)

// migrationsBetween returns the migrations that a tool would apply to a database of the old directory, and the paths
// of the applied migrations that were edited since.
func migrationsBetween(oldDir, dir string) (pending []Script, edited []string, _ error) {
	applied, oldErr := Sources{Migrations: oldDir}.Read()
	all, err := Sources{Migrations: dir}.Read()
	if err := errors.Join(oldErr, err); err != nil {
		return nil, nil, err
	}
	areSameFile := func(old, s Script) bool {
		name, _ := filepath.Rel(oldDir, old.Source) // it is below that directory
		return filepath.Join(dir, name) == s.Source
	}
	for _, s := range all {
		i := slices.IndexFunc(applied, func(old Script) bool { return areSameFile(old, s) })
		isApplied := slices.ContainsFunc(applied, func(old Script) bool {
			isRenamed := func() bool { return !slices.ContainsFunc(all, func(s Script) bool { return areSameFile(old, s) }) }
			return old.SQL == s.SQL && (areSameFile(old, s) || isRenamed())
		})
		switch name := filepath.Base(s.Source); {
		case isApplied:
		case s.Source == filepath.Clean(dir), i < 0 && baseline.MatchString(name):
			return nil, nil, fmt.Errorf("Options.Migrations: %s is a whole schema, and does not say how to upgrade the "+
				"old one; name a directory of migrations, or migrate in a command with Job", s.Source)
		case i < 0, repeatable.MatchString(name):
			pending = append(pending, s)
		default:
			edited = append(edited, s.Source)
		}
	}
	return pending, edited, nil
}
