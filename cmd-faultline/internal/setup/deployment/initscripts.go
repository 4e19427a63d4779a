package deployment

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// initScriptDir is where the images of databases look for the scripts that they run on a new database.
const initScriptDir = "/docker-entrypoint-initdb.d"

// initScripts sets the database and the options for its init scripts. SQL files stay files if they can. The text of
// all scripts becomes the option Schema if one is a shell script, or is for several databases.
func (d *dependency) initScripts(user, named string) {
	database := cmp.Or(named, user)
	scripts, files, needsText := d.readInitScripts(func(script string) string { return d.sentToPsql(script, user, database) })
	all := ""
	for _, sql := range scripts {
		all += fmt.Sprintf("\\connect %s\n%s;\n", database, strings.TrimRight(sql, "; \t\r\n"))
		needsText = needsText || createDatabase.MatchString(sql) || connectLine.MatchString(sql)
	}
	if created := createdDatabases(all); created != nil {
		database = d.usedDatabase(named, created)
		d.r.Note("%s: the init scripts of %s create %s; services/postgres has one database, so the test has only %s",
			d.place(d.config.Name, "volumes"), d.config.Name, strings.Join(created, ", "), database)
	}
	if d.set("Database", database); needsText {
		d.set("Schema", statementsFor(database, all))
	} else {
		d.setAsIs("Scripts", files)
	}
}

// readInitScripts returns the SQL of the init scripts, and the paths of those that are SQL files of the repository.
// needsText says that the paths lack some of the SQL. sentBy returns the SQL of a shell script, or "".
func (d *dependency) readInitScripts(sentBy func(script string) string) (scripts, files []string, needsText bool) {
	for _, name := range d.container.files.list(initScriptDir) {
		l, _ := d.container.files.find(path.Join(initScriptDir, name))
		sql := ""
		switch path.Ext(name) {
		case ".sql":
			sql, _ = d.shell.read(l.path) // it notes a private file
			switch {
			case l.kind == realFile && d.r.IsConfiguration(l.host):
				files = append(files, d.r.FromTest(l.host))
			case sql != "":
				needsText = true
			default:
				d.unused = append(d.unused, "the init script "+name)
			}
		case ".sh", ".gz", ".xz", ".zst":
			if sql = sentBy(l.path); sql == "" {
				d.unused = append(d.unused, "the init script "+name)
			}
			needsText = needsText || sql != ""
		}
		if sql != "" {
			scripts = append(scripts, sql)
		}
	}
	return scripts, files, needsText
}

var (
	createDatabase = regexp.MustCompile(`(?i)\bcreate\s+database\s+(?:if\s+not\s+exists\s+)?["\x60]?([\w-]+)`)
	connectLine    = regexp.MustCompile(`(?m)^\s*\\c(?:onnect)? +"?([\w-]+).*\n?`)
	// aboutDatabase matches the statements that make or remove a database, or grant rights to one.
	aboutDatabase = regexp.MustCompile(`(?im)^\s*((create|drop)\s+database\b[^;]*;|grant\b[^;]*\bon\s+database\b[^;]*;|select\s+'create\s+database[^\\]*\\gexec;?)`)
)

func createdDatabases(sql string) (names []string) {
	for _, match := range createDatabase.FindAllStringSubmatch(sql, -1) {
		names = append(names, match[1])
	}
	return names
}

// usedDatabase returns the database that the settings of a command name. Otherwise it returns the database that
// the image's variable names, or else the first that the scripts create.
func (d *dependency) usedDatabase(named string, created []string) string {
	candidates := created
	if named != "" && named != "postgres" { // that word is also in each URL
		candidates = slices.Concat([]string{named}, created)
	}
	for _, name := range candidates {
		if slices.ContainsFunc(d.r.Commands, func(c *Command) bool { return repo.HasWords(strings.Join(slices.Concat(c.Env, c.Args), " "), name) }) {
			return name
		}
	}
	return cmp.Or(named, created[0])
}

// statementsFor returns the part of a script for psql that runs in a database. The script begins with \connect.
func statementsFor(database, script string) (sql string) {
	parts := connectLine.Split(script, -1)
	for i, match := range connectLine.FindAllStringSubmatch(script, -1) {
		part := aboutDatabase.ReplaceAllString(parts[i+1], "")
		if match[1] != database {
			part = strings.Join(createRole.FindAllString(part, -1), "\n")
		}
		if part = strings.TrimSpace(part); strings.Trim(part, ";") != "" {
			sql += part + "\n"
		}
	}
	return sql
}

// createRole matches the statements that count for all databases.
var createRole = regexp.MustCompile(`(?im)^\s*(create|alter)\s+(user|role)\b[^;]*;`)

// sentToPsql returns the SQL that a shell script runs, or "" if the script does anything else.
func (d *dependency) sentToPsql(script, user, database string) string {
	env := maps.Clone(d.container.env)
	env["POSTGRES_USER"], env["POSTGRES_DB"] = user, database
	sh := &shell{r: d.r.scratch(), files: d.container.files}
	if path.Ext(script) != ".sh" || sh.run(call{args: []string{"bash", script}, env: env, dir: "/"}) != nil || sh.failed {
		return ""
	}
	all := ""
	for _, c := range sh.unknown {
		sql, ok := sh.psqlInput(c)
		if !ok {
			return ""
		}
		target := cmp.Or(flagValue(c.args, "dbname"), flagValue(c.args, "d"), user)
		all += fmt.Sprintf("\\connect %s\n%s;\n", target, strings.TrimRight(sql, "; \t\n"))
	}
	return all
}

// psqlInput returns the SQL of a call, and whether that is a call of psql that init understands.
func (sh *shell) psqlInput(c call) (sql string, ok bool) {
	var parts []string
	for i := 1; i < len(c.args); i++ {
		flag, value, hasValue := strings.Cut(c.args[i], "=")
		takesValue := slices.Contains(strings.Fields("-U --username -d --dbname -v --set -c --command -f --file"), flag)
		if takesValue && !hasValue && i+1 < len(c.args) {
			i++
			value = c.args[i]
		}
		switch flag {
		case "-c", "--command":
			parts = append(parts, strings.TrimRight(value, "; "))
		case "-f", "--file":
			text, err := sh.read(InDir(c.dir, value))
			if err != nil {
				return "", false
			}
			parts = append(parts, text)
		case "-v", "--set":
			takesValue = strings.HasPrefix(value, "ON_ERROR_STOP") // the SQL would use another variable
		}
		if !takesValue && flag != "-q" && flag != "--no-password" {
			return "", false
		}
	}
	sql = cmp.Or(strings.Join(parts, ";\n"), c.received)
	return sql, path.Base(c.args[0]) == "psql" && sql != ""
}
