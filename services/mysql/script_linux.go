package mysql

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// scriptError is the failure of a statement in a script.
type scriptError struct {
	place     string // the source and the line
	statement string
	err       error
}

func (e *scriptError) Error() string { return e.place + ": " + e.err.Error() }

func (e *scriptError) Unwrap() error { return e.err }

// execAlone runs SQL in a session of its own.
func execAlone(p *server.Process, sql string) error {
	return p.WithClient("", func(c *server.Client) error { return c.Exec(sql) })
}

// applyScript runs a script in a session of its own.
func applyScript(p *server.Process, database string, script sqlnode.Script) error {
	if script.IsForClient { // the mysql client reads lines, whereas a migration tool sends a file as it is
		script.SQL = strings.ReplaceAll(script.SQL, "\r\n", "\n")
	}
	return p.WithClient(database, func(c *server.Client) error { return runScript(p, c, script) })
}

// runScript runs the statements of a script until one fails. Its error is a [*scriptError].
func runScript(p *server.Process, c *server.Client, script sqlnode.Script) error {
	for _, s := range splittersOf(script) {
		if err := runStatements(p, c, script, s); err != nil {
			return err
		}
	}
	return nil
}

// runStatements runs the statements that a splitter finds in a script.
func runStatements(p *server.Process, c *server.Client, script sqlnode.Script, s *splitter) error {
	for {
		s.NoBackslashEscapes = c.NoBackslashEscapes()
		begin, end, ok := s.next()
		if !ok {
			return nil
		}
		err := runStatement(p, c, script.SQL[begin:end])
		// Migration tools need no DELIMITER around a trigger or a procedure. The server knows where its body ends.
		for isIncomplete(err) {
			_, further, ok := s.next()
			if !ok {
				break
			}
			end = further
			err = runStatement(p, c, script.SQL[begin:end])
		}
		if err != nil {
			line := strings.Count(script.SQL[:begin], "\n") + lineOf(err)
			return &scriptError{fmt.Sprintf("%s:%d", script.Source, line), script.SQL[begin:end], err}
		}
	}
}

// accountPart matches the user or the host of an account, with any quotes or none.
const accountPart = "[`'\"]?([^`'\"\\s*]+)[`'\"]?"

var (
	// definer matches the owner of a view, a trigger or a routine.
	definer = regexp.MustCompile(`(?i)\bDEFINER\s*=\s*` + accountPart + "@" + accountPart)
	// clientCommand matches the commands of the mysql client that scripts use and the splitter does not know.
	clientCommand = regexp.MustCompile(`^(?i:(source|system|connect|charset|tee|warnings|exit|quit)\b|\\.)`)
)

func runStatement(p *server.Process, c *server.Client, sql string) error {
	if command := clientCommand.FindString(sql); command != "" {
		return fmt.Errorf("%s is a command of the mysql client, which is not simulated; "+
			"remove it, and list any file that it reads in Options.Scripts", command)
	}
	if err := refuseUnsupported(sql); err != nil {
		return err
	}
	if account := definer.FindStringSubmatch(sql); account != nil { // a dump does not create its accounts
		if err := execAlone(p, server.CreateUser(account[1], account[2])); err != nil {
			return err
		}
	}
	err := c.Exec(sql)
	if refusal, ok := errors.AsType[*wire.Error](err); ok && refusal.Number == wire.DatabaseExists {
		return recreateDatabase(c, sql, refusal)
	}
	if err == nil && mayIgnoreOptions(sql) {
		return applyIgnoredOptions(c, sql)
	}
	return explainRefusal(err, quoteSQL(sql))
}

// optionalDatabase matches a statement that the server skips if its database exists, although it has options for it.
var optionalDatabase = regexp.MustCompile(`^CREATE (DATABASE|SCHEMA) IF NOT EXISTS .*\b(CHARACTER SET|CHARSET|COLLATE)\b`)

func mayIgnoreOptions(sql string) bool {
	return slices.ContainsFunc(sqltext.BareMySQL(sql), optionalDatabase.MatchString)
}

// applyIgnoredOptions repeats such a statement if only the database that faultline has created was in its way.
func applyIgnoredOptions(c *server.Client, create string) error {
	warnings, err := c.Query("SHOW WARNINGS")
	if err != nil {
		return err
	}
	for _, row := range warnings.Rows { // a level, a code and a message
		if row[1] == strconv.Itoa(wire.DatabaseExists) {
			note := &wire.Error{Number: wire.DatabaseExists, Message: row[2]}
			if err := recreateDatabase(c, create, note); !errors.Is(err, note) {
				return err
			}
		}
	}
	return nil
}

// recreateDatabase lets a script create its own database, which faultline has created before. That
// database must still be empty.
func recreateDatabase(c *server.Client, create string, refusal *wire.Error) error {
	current, err := c.Query(`SELECT DATABASE() FROM DUAL
		WHERE NOT EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE())
		AND NOT EXISTS (SELECT 1 FROM information_schema.routines WHERE routine_schema = DATABASE())`)
	if err != nil || len(current.Rows) == 0 || !strings.Contains(refusal.Message, "'"+current.Rows[0][0]+"'") {
		return refusal
	}
	name := wire.QuoteName(current.Rows[0][0])
	return c.Exec("DROP DATABASE "+name, create, "USE "+name)
}

var syntaxErrorPlace = regexp.MustCompile(`(?s) near '(.*)' at line (\d+)$`)

// placeOf returns the text at which a syntax error lies, and its line within the statement.
func placeOf(err error) (near string, line int, ok bool) {
	refusal, ok := errors.AsType[*wire.Error](err)
	if !ok || refusal.Number != wire.SyntaxError {
		return "", 0, false
	}
	place := syntaxErrorPlace.FindStringSubmatch(refusal.Message)
	if place == nil {
		return "", 0, false
	}
	line, _ = strconv.Atoi(place[2])
	return place[1], line, true
}

// isIncomplete reports whether the server's parser has reached the end of a statement too early.
func isIncomplete(err error) bool {
	near, _, ok := placeOf(err)
	return ok && near == ""
}

// lineOf returns the line of an error within its statement.
func lineOf(err error) int {
	_, line, _ := placeOf(err)
	return max(line, 1)
}
