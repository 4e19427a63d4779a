package sqltext

import (
	"slices"
	"testing"
)

func TestScanner(t *testing.T) {
	for _, c := range []struct {
		dialect Dialect
		sql     string
		want    []Token // without Code
	}{
		{Basic, "'a''b' $$;$$ /* /* */ */ -- c\n' /*", []Token{{String, "'a''b'"}, {Comment, "/* /* */"}, {Comment, "-- c"}}},
		{PostgreSQL, `E'\';' 'a\' "b;" 1`, []Token{{String, `E'\';'`}, {String, `'a\'`}, {Name, `"b;"`}}},
		{PostgreSQL, "$1 $x$;$$;$x$ é$$ $$;", []Token{{String, "$x$;$$;$x$"}, {Word, "é$$"}, {String, "$$;"}}},
		{PostgreSQL, "/* /* */ */ \\set a;\n\\.", []Token{{Comment, "/* /* */ */"}, {Command, `\set a;`}}},
		{MySQL, "\"a\\\"\" `b``` 1--1 # c\n'd", []Token{{String, `"a\""`}, {Name, "`b```"}, {Comment, "# c"}, {String, "'d"}}},
		{MySQL, "/*!50003 a */ */", []Token{{Marker, "/*!50003"}, {Marker, "*/"}}},
		{SQLite, `? ?2 :id "?" @`, []Token{{Parameter, "?"}, {Parameter, "?2"}, {Parameter, ":id"}, {Name, `"?"`}}},
	} {
		var got []Token
		all := Rewrite(c.dialect, c.sql, func(token Token) string {
			if token.Kind != Code {
				got = append(got, token)
			}
			return token.Text
		})
		if !slices.Equal(got, c.want) || all != c.sql {
			t.Errorf("%q: got %v from %q, want %v", c.sql, got, all, c.want)
		}
	}
}
