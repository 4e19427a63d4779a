package mysql

import (
	"fmt"
	"strings"
	"testing"
)

func TestRefuseUnsupported(t *testing.T) {
	for sql, want := range map[string]string{
		"DO 1; change\nreplication source to source_host = 'a'":            "replication",
		"/*!50106 CREATE*/ /*!50117 DEFINER=`a`@`%`*/ /*!50106 EVENT e */": "the event scheduler",
		"SET a = 1, @@global.event_scheduler=ON":                           "a change of event_scheduler",
		"INSTALL PLUGIN a SONAME 'a.so'":                                   "a plugin",
		"# why\nSHUTDOWN":                                                  "a shutdown",
		"SELECT '; SHUTDOWN' -- ; SHUTDOWN":                                "<nil>",
		"CREATE TABLE event (restart INT)":                                 "<nil>",
		"SET GLOBAL `event_scheduler` = ON":                                "a change of event_scheduler",
		"BEGIN DO 1; restart: LOOP DO 1; install : LOOP DO 1; clone: LOOP": "<nil>",
		"SET GLOBAL sql_mode = ''":                                         "<nil>",
	} {
		if got := fmt.Sprint(refuseUnsupported(sql)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", sql, got, want)
		}
	}
}
