package mysql

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
)

// The statements of Options.Migrate, of procedures and of dynamic SQL are hidden from the handler.
// So the functions in this file ask the server what those statements have done.

// isFixed reports whether SQL must leave a setting alone.
func isFixed(name string) bool { return server.IsFixed(name) || name == "max_connections" }

// hidesStatements reports whether a request can run statements that its text does not show.
func hidesStatements(sql string) bool {
	return slices.ContainsFunc(sqltext.BareMySQL(sql), func(statement string) bool {
		return strings.HasPrefix(statement, "EXECUTE ") || strings.HasPrefix(statement, "CALL ")
	})
}

// fixedSettings has the settings that SQL must leave alone.
type fixedSettings struct{ names, values []string }

func readFixedSettings(p *server.Process) (*fixedSettings, error) {
	all, err := queryAlone(p, "SHOW GLOBAL VARIABLES")
	if err != nil {
		return nil, err
	}
	fixed := new(fixedSettings)
	for _, row := range all {
		if isFixed(row[0]) {
			fixed.names = append(fixed.names, row[0])
		}
	}
	fixed.values, err = fixed.currentValues(p)
	return fixed, err
}

func (f *fixedSettings) currentValues(p *server.Process) ([]string, error) {
	rows, err := queryAlone(p, "SELECT @@global."+strings.Join(f.names, ", @@global.")+" LIMIT 1")
	return slices.Concat(rows...), err
}

// refuseChange returns an error if the server now has other values, or an extension.
// use says what has run meanwhile.
func (f *fixedSettings) refuseChange(p *server.Process, use string) error {
	values, err := f.currentValues(p)
	for i, value := range values {
		if value != f.values[i] {
			return notSimulated("a change of "+f.names[i], use)
		}
	}
	return cmp.Or(err, refuseExtensions(p, use))
}

// refuseEvents returns an error if the server has a scheduled event. A dump of MariaDB's own tables
// creates events without a statement that the gate would notice.
func refuseEvents(p *server.Process) error {
	events, err := queryAlone(p, "SELECT event_name FROM information_schema.events ORDER BY 1")
	if len(events) > 0 {
		return notSimulated("the event scheduler", "the event "+strconv.Quote(events[0][0]))
	}
	return err
}

// refuseExtensions returns an error if some statement has tried to load code or to clone a server.
func refuseExtensions(p *server.Process, use string) error {
	features := map[string]string{"Com_create_udf": "a plugin", "Com_install_component": "a plugin", "Com_clone": "replication"}
	counters, err := queryAlone(p, "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_create_udf', 'Com_install_component', 'Com_clone')")
	for _, counter := range counters {
		if counter[1] != "0" {
			return notSimulated(features[counter[0]], use)
		}
	}
	return err
}

// refuseStoredChanges returns an error if a trigger or a function would change a fixed setting. Any
// statement can run such code.
func refuseStoredChanges(p *server.Process) error {
	stored, err := queryAlone(p, `SELECT trigger_name, action_statement FROM information_schema.triggers WHERE trigger_schema <> 'sys'`)
	functions, other := queryAlone(p, `SELECT routine_name, routine_definition FROM information_schema.routines
		WHERE routine_type = 'FUNCTION' AND routine_schema <> 'sys'`)
	for _, code := range append(stored, functions...) {
		if feature := changeOfSetting(strings.Join(sqltext.BareMySQL(code[1]), "; ")); feature != "" {
			return notSimulated(feature, strconv.Quote(code[0]))
		}
	}
	return cmp.Or(err, other)
}

func queryAlone(p *server.Process, sql string) (rows [][]string, _ error) {
	err := p.WithClient("", func(c *server.Client) error {
		table, err := c.Query(sql)
		rows = table.Rows
		return err
	})
	return rows, err
}
