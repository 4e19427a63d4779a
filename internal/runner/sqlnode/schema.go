package sqlnode

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/internal/textfile"
)

// Script is SQL that builds a part of the schema.
type Script = services.Script

// Sources are the options from which a schema comes.
type Sources services.Sources

// InOldRelease returns the sources of the release that a run begins with, and the migrations that its upgrade applies.
func (o Sources) InOldRelease(u services.Upgrade) (_ Sources, pending []Script, _ error) {
	old, pending, err := u.OldSchema(services.Sources(o))
	return Sources(old), pending, err
}

// Read returns the scripts of Options.Schema, Options.Scripts and Options.Migrations, in order.
//
//faultline:allow environment the schema is read outside the simulation
func (o Sources) Read() ([]Script, error) {
	var list []Script
	if o.Schema != "" {
		sql, err := textfile.Decode("Options.Schema", []byte(o.Schema)) // it may be an embedded file
		if err != nil {
			return nil, err
		}
		list = append(list, Script{Source: "Options.Schema", SQL: sql})
	}
	for _, path := range o.Scripts {
		sql, err := textfile.Read(path, textfile.MaxData)
		switch {
		case textfile.IsTooLarge(err):
			return nil, fmt.Errorf("Options.Scripts: %w", err)
		case err != nil:
			return nil, fmt.Errorf("Options.Scripts: %w; name a file, relative to the test's package", err)
		}
		list = append(list, Script{Source: path, SQL: sql, IsForClient: true})
	}
	if o.Migrations == "" {
		return list, nil
	}
	schema, err := local.ReadSchema(o.Migrations)
	if errors.Is(err, local.ErrGoMigration) {
		return nil, fmt.Errorf("Options.Migrations: %w; call your tool in Options.Migrate, or run it in a command with Job", err)
	} else if err != nil {
		return nil, fmt.Errorf("Options.Migrations: %w; name a directory, relative to the test's package, or use Options.Migrate", err)
	}
	for _, m := range schema.Migrations {
		list = append(list, Script{Source: m.Path, SQL: m.SQL})
	}
	return list, nil
}
