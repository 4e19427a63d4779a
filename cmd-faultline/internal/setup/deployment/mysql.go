package deployment

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// mysql sets the options of a MySQL or MariaDB server.
func (d *dependency) mysql() {
	for _, name := range []string{"PASSWORD", "ROOT_PASSWORD", "RANDOM_ROOT_PASSWORD", "ROOT_HOST", "ALLOW_EMPTY_PASSWORD", "ALLOW_EMPTY_ROOT_PASSWORD"} {
		d.mysqlEnv(name) // every login is accepted
	}
	d.set("User", d.mysqlEnv("USER"))
	scripts, files, needsText := d.readInitScripts(d.sentToMySQL)
	database := d.mysqlEnv("DATABASE")
	if created := createdDatabases(strings.Join(scripts, "\n")); database == "" && created != nil {
		database = d.usedDatabase("", created)
	}
	database = cmp.Or(database, "app")
	d.set("Database", database)
	d.mysqlSettings()
	if needsText {
		d.set("Schema", strings.Join(scripts, "\n;\n"+useDatabase(database)))
	} else {
		d.setAsIs("Scripts", files)
	}
}

func useDatabase(name string) string { return "USE `" + strings.ReplaceAll(name, "`", "``") + "`;\n" }

// mysqlEnv returns the value of a variable, with the prefix of either image.
func (d *dependency) mysqlEnv(name string) string { return d.env("MARIADB_"+name, "MYSQL_"+name) }

// visibleSettings change what a program sees, and both servers have them.
var visibleSettings = strings.Fields(`auto_increment_increment auto_increment_offset autocommit character_set_server
	collation_server innodb_lock_wait_timeout innodb_rollback_on_timeout lock_wait_timeout lower_case_table_names
	max_allowed_packet max_connections sql_mode transaction_isolation wait_timeout`)

// mysqlSettings takes the visible settings from the server's arguments.
func (d *dependency) mysqlSettings() {
	settings := map[string]string{}
	for _, arg := range slices.Concat(d.container.entrypoint, d.container.cmd) {
		flag, value, hasValue := strings.Cut(arg, "=")
		switch name := strings.ReplaceAll(strings.TrimPrefix(flag, "--"), "-", "_"); {
		case hasValue && slices.Contains(visibleSettings, name):
			settings[name] = d.r.Conceal(d.config.Name+"'s "+name, value)
		case arg != "mysqld" && arg != "mariadbd":
			d.unused = append(d.unused, strconv.Quote(d.r.Quote(arg)))
		}
	}
	if len(settings) > 0 {
		d.setAsIs("Settings", settings)
	}
	for _, file := range d.container.files {
		if strings.HasPrefix(file.path, "/etc/my") {
			d.unused = append(d.unused, "the options in "+file.path)
		}
	}
}

// sentToMySQL returns the SQL that a shell script runs, or "" if the script does anything else.
func (d *dependency) sentToMySQL(script string) string {
	sh := &shell{r: d.r.scratch(), files: d.container.files}
	if path.Ext(script) != ".sh" || sh.run(call{args: []string{"bash", script}, env: d.container.env, dir: "/"}) != nil || sh.failed {
		return ""
	}
	var all []string
	for _, c := range sh.unknown {
		sql, ok := mysqlInput(c)
		if !ok {
			return ""
		}
		all = append(all, sql)
	}
	return strings.Join(all, "\n;\n")
}

var loginFlag = regexp.MustCompile(`^(-u|-p|--user=|--password=)`)

// mysqlInput returns the SQL of a call, and whether that is a call of the client that init understands.
func mysqlInput(c call) (sql string, ok bool) {
	sql, use := c.received, ""
	for i := 1; i < len(c.args); i++ {
		switch arg := c.args[i]; {
		case arg == "-u":
			i++
		case arg == "-e" && i+1 < len(c.args):
			i++
			sql = c.args[i]
		case !strings.HasPrefix(arg, "-"):
			use = useDatabase(arg)
		case !loginFlag.MatchString(arg):
			return "", false
		}
	}
	program := path.Base(c.args[0])
	return use + sql, sql != "" && (program == "mysql" || program == "mariadb")
}
