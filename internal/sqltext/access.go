package sqltext

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// tableName matches the name of a table, and captures it without its schema and its quotes.
const tableName = `(?:ONLY )?(?:"?\w+"?\.)?["'\[]?(\w+)["'\]]?`

var (
	insertsInto = regexp.MustCompile(`(?i)\b(?:INSERT(?: OR \w+| IGNORE)?|REPLACE) INTO ` + tableName)
	updates     = regexp.MustCompile(`(?i)\bUPDATE (?:OR \w+ |IGNORE )?` + tableName + `(?: AS)?(?: \S+)? SET `)
	deletesFrom = regexp.MustCompile(`(?i)\bDELETE FROM ` + tableName)
	selectsFrom = regexp.MustCompile(`(?i)\bFROM ` + tableName)
	readsTable  = regexp.MustCompile(`(?i)\b(?:FROM|JOIN) ` + tableName + `(?:[ ,;)]|$)`)
	whereClause = regexp.MustCompile(`(?i)\bWHERE\b.*`)
	equalTo     = regexp.MustCompile(`[^<>!]= ?('[^']*'|\d+\b)`)
	literal     = regexp.MustCompile(`('[^']*'|\b\d+\b)`)
)

// maxObjects is how many values of a statement stand for its rows.
const maxObjects = 32

// Access returns what the statement does to the table that it changes, or to the tables that it reads. The
// values that it inserts or looks for stand for its rows in the first table.
func (s Statement) Access() (access fact.Access) {
	sql := s.sql
	for _, verb := range []*regexp.Regexp{insertsInto, updates, deletesFrom, selectsFrom} {
		table := verb.FindStringSubmatch(sql)
		if table == nil {
			continue
		}
		values := equalTo.FindAllStringSubmatch(s.fill(whereClause.FindString(sql)), maxObjects)
		if verb == insertsInto {
			values = literal.FindAllStringSubmatch(s.fill(sql), maxObjects)
		}
		for _, m := range values {
			access.Objects = append(access.Objects, fact.Object{Name: table[1], Part: strings.Trim(m[1], "'")})
		}
		if len(values) == 0 {
			access.Objects = []fact.Object{{Name: table[1]}}
		}
		if access.Changes = verb != selectsFrom; !access.Changes {
			access.Objects = withOtherTables(access.Objects, sql)
		}
		break
	}
	return access
}

// withOtherTables adds the tables of a query's joins and subqueries.
func withOtherTables(objects []fact.Object, query string) []fact.Object {
	for _, table := range readsTable.FindAllStringSubmatch(query, maxObjects) {
		if !slices.ContainsFunc(objects, func(o fact.Object) bool { return o.Name == table[1] }) {
			objects = append(objects, fact.Object{Name: table[1]})
		}
	}
	return objects
}
