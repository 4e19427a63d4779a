package sqltext

import "testing"

func TestOfMySQL(t *testing.T) {
	for _, c := range []struct{ sql, brief, table string }{
		{"SELECT * FROM `app`.`t` WHERE `id` = ? # why?", "SELECT * FROM app.t WHERE id = 7", "t"},
		{`INSERT IGNORE INTO u VALUES ('it\'s?', "a""#", ?)`, `INSERT IGNORE INTO u VALUES ('it''s?', 'a"#', 7)`, "u"},
		{"UPDATE /*!50000 IGNORE */ v SET n = 1--? /* ? */;", "UPDATE IGNORE v SET n = 1--7", "v"},
	} {
		s := OfMySQL(c.sql, []string{"7"})
		if objects := s.Access().Objects; s.Brief() != c.brief || len(objects) == 0 || objects[0].Name != c.table {
			t.Errorf("%s: got %s and %v", c.sql, s.Brief(), objects)
		}
	}
}
