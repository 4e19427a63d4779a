package mysql

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

const eventScheduler = "the event scheduler"

// unsupported lists the statements that the server would accept, although their effect is not simulated.
var unsupported = []struct {
	feature string
	pattern *regexp.Regexp
}{
	{"replication", regexp.MustCompile(`^(CHANGE (MASTER|REPLICATION)|START (ALL )?(SLAVE|REPLICA|GROUP_REPLICATION)S?|CLONE (LOCAL|INSTANCE))\b`)},
	{eventScheduler, regexp.MustCompile(`^(CREATE|ALTER) (OR REPLACE )?(DEFINER ?= ?\S+ )?EVENT\b`)},
	{"a plugin", regexp.MustCompile(`^(INSTALL \w|CREATE (AGGREGATE )?FUNCTION \S+ RETURNS \w+ SONAME\b)`)},
	{"a shutdown from SQL", regexp.MustCompile(`^(SHUTDOWN|RESTART)($| \w)`)},
}

var globalSetting = regexp.MustCompile("(?:GLOBAL|PERSIST|PERSIST_ONLY)[ .]`?(\\w+)`? ?:?=")

// notSimulated returns the error for the use of a feature.
func notSimulated(feature, use string) error {
	return fmt.Errorf("not simulated: %s, in %s; leave that out in the test", feature, use)
}

// refuseUnsupported returns an error if SQL has a statement that is not simulated.
func refuseUnsupported(sql string) error {
	for _, statement := range sqltext.BareMySQL(sql) {
		if feature := unsupportedFeature(statement); feature != "" {
			return notSimulated(feature, strconv.Quote(wire.OneLine(sql)))
		}
	}
	return nil
}

// unsupportedFeature takes a statement from [sqltext.BareMySQL].
func unsupportedFeature(statement string) string {
	for _, u := range unsupported {
		if u.pattern.MatchString(statement) {
			return u.feature
		}
	}
	if !strings.HasPrefix(statement, "SET ") {
		return ""
	}
	for _, setting := range globalSetting.FindAllStringSubmatch(statement, -1) {
		if name := server.SettingName(setting[1]); server.IsFixed(name) || name == "max_connections" {
			return "a change of " + name
		}
	}
	return ""
}

// refuseDynamicEvents is [refuseEvents] after a request that has run dynamic SQL. The text of such
// a request does not show what it has created.
func refuseDynamicEvents(p *server.Process, sql string) error {
	for _, statement := range sqltext.BareMySQL(sql) {
		if strings.HasPrefix(statement, "EXECUTE ") {
			return refuseEvents(p)
		}
	}
	return nil
}

// refuseEvents returns an error if the server has a scheduled event, which would never run.
func refuseEvents(p *server.Process) error {
	return p.WithClient("", func(c *server.Client) error {
		events, err := c.Query("SELECT event_name FROM information_schema.events ORDER BY 1")
		if len(events.Rows) > 0 {
			return notSimulated(eventScheduler, "the event "+strconv.Quote(events.Rows[0][0]))
		}
		return err
	})
}
