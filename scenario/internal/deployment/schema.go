package deployment

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
)

// OldSchema implements [services.Upgrade].
func (d *Deployment) OldSchema(o services.Sources) (old services.Sources, pending []services.Script, err error) {
	if d.From == nil {
		return o, nil, nil
	}
	if o.HasMigrate {
		return o, nil, errors.New("Options.Migrate is code of the working tree, so it cannot build the old schema; " +
			"use Options.Migrations, or migrate in a command with Job")
	}
	if o.Schema != "" {
		d.note("both releases get the same %s.Options.Schema", o.Package)
	}
	old = o
	if old.Scripts, pending, err = d.oldScripts(o.Scripts); err != nil || o.Migrations == "" {
		return old, pending, err
	}
	if old.Migrations, err = d.From.Locate(o.Migrations); err != nil {
		return o, nil, err
	}
	if old.Migrations == "" {
		return o, nil, fmt.Errorf("Options.Migrations: %s lacks %s; name a revision that has it", d.From.Name, o.Migrations)
	}
	changes, err := migrationsBetween(old.Migrations, o.Migrations)
	for _, path := range changes.edited {
		d.noteEdit(path)
	}
	for _, text := range changes.ignored {
		d.note("%s; the test applies it anyway", text)
	}
	d.Conflicts = append(d.Conflicts, changes.conflicts...)
	if len(changes.pending) > 0 {
		d.note("no fault strikes the files of Options.Migrations; to test your tool's recovery, run it with Command.Job")
	}
	if len(changes.pending) > 0 && !changes.hasTool {
		d.note("not checked: how your tool sends the files of Options.Migrations, because the tool is not recognized")
	}
	return old, append(pending, changes.pending...), err
}

// oldScripts returns the files of Options.Scripts for the old release. A new script beside an old script is a
// migration, so it is pending. Other new scripts belong to the test.
func (d *Deployment) oldScripts(paths []string) (old []string, pending []services.Script, _ error) {
	hasOldScript := map[string]bool{} // by directory
	for _, path := range paths {
		if found, _ := d.From.Locate(path); found != "" { // oldPath has the same error
			hasOldScript[filepath.Dir(path)] = true
		} else if hasOldScript[filepath.Dir(path)] {
			added, err := sqlnode.Sources{Scripts: []string{path}}.Read()
			if err != nil {
				return nil, nil, err
			}
			d.note("%s lacks %s, which runs at the upgrade", d.From.Name, path)
			pending = append(pending, added...)
			continue
		}
		oldPath, err := d.oldPath(path)
		if err != nil {
			return nil, nil, err
		}
		if both, err := (sqlnode.Sources{Scripts: []string{oldPath, path}}).Read(); err == nil && both[0].SQL != both[1].SQL {
			d.noteEdit(path)
		}
		old = append(old, oldPath)
	}
	return old, pending, nil
}

func (d *Deployment) noteEdit(path string) {
	d.note("%s has changed since %s, and the upgrade does not apply it again", path, d.From.Name)
}
