package mysql

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/sqltext"
	"github.com/hmdsefi/faultline/services/mysql/internal/server"
	"github.com/hmdsefi/faultline/services/mysql/internal/wire"
)

// unsupported lists the statements that the server would accept, although their effect is not simulated.
// The text of a request does not show dynamic SQL, so the gate also watches for these features.
var unsupported = []struct {
	feature string
	pattern *regexp.Regexp
}{
	{"replication", regexp.MustCompile(`^(CHANGE (MASTER|REPLICATION)|START (ALL )?(SLAVE|REPLICA|GROUP_REPLICATION)S?|CLONE (LOCAL|INSTANCE))\b`)},
	{"the event scheduler", regexp.MustCompile(`^(CREATE|ALTER) (OR REPLACE )?(DEFINER ?= ?\S+ )?EVENT\b`)},
	{"a plugin", regexp.MustCompile(`^(INSTALL \w|CREATE (AGGREGATE )?FUNCTION \S+ RETURNS \w+ SONAME\b)`)},
	{"a shutdown from SQL", regexp.MustCompile(`^(SHUTDOWN|RESTART)($| \w)`)},
}

var globalSetting = regexp.MustCompile("(?:GLOBAL|PERSIST|PERSIST_ONLY)[ .]`?(\\w+)`? ?:?=")

// notSimulated returns the error for the use of a feature.
func notSimulated(feature, use string) error {
	return explainRefusal(&server.UnsupportedError{Feature: feature, Fix: server.LeaveOut}, use)
}

// refuseUnsupported returns an error if SQL has a statement that is not simulated.
func refuseUnsupported(sql string) error {
	for _, statement := range sqltext.BareMySQL(sql) {
		if feature := unsupportedFeature(statement); feature != "" {
			return notSimulated(feature, quoteSQL(sql))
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
	if !strings.HasPrefix(statement, "SET ") && !strings.HasPrefix(statement, "CREATE ") {
		return ""
	}
	return changeOfSetting(statement)
}

// changeOfSetting names a fixed setting that a statement changes, also in the body of a trigger. It
// returns "" if there is no such setting.
func changeOfSetting(statement string) string {
	_, statement, _ = strings.Cut(" "+statement, " SET ")
	for _, setting := range globalSetting.FindAllStringSubmatch(statement, -1) {
		if name := server.SettingName(setting[1]); isFixed(name) {
			return "a change of " + name
		}
	}
	return ""
}

// explainRefusal says which use has made the gate refuse a feature. Other errors stay as they are.
func explainRefusal(err error, use string) error {
	if refusal, ok := errors.AsType[*server.UnsupportedError](err); ok {
		return fmt.Errorf("not simulated: %s, in %s; %s", refusal.Feature, use, refusal.Fix)
	}
	return err
}

// quoteSQL returns SQL as an error shows it.
func quoteSQL(sql string) string { return strconv.Quote(wire.OneLine(sql)) }
