package postgres

import (
	"slices"
	"syscall"

	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// provide is called before a session begins. It starts a local server for its first session. It creates the database
// postgres when a session first asks for it, because every reset would pay for a database that few tests use.
func (h *handler) provide(user, database string) error {
	if h.server == nil {
		if err := h.startLocal(user, database); err != nil {
			return err
		}
	}
	if database != "postgres" || database == h.opt.database() || h.hasDefault {
		return nil
	}
	h.hasDefault, h.work = true, h.work+databaseWork
	h.closeInspector()
	defer h.closeInspector()
	if err := h.connectInspector("template1"); err != nil {
		return err
	}
	if _, err := h.inspect(wire.Script("SET default_transaction_read_only = off")); err != nil {
		return err
	}
	_, _ = h.inspect(wire.Script("CREATE DATABASE postgres TEMPLATE template0")) // it may exist; otherwise the session gets the error
	return nil
}

// closeInspector ends the inspector's session. The next query begins a new session.
func (h *handler) closeInspector() {
	for h.inspector != nil && h.inspector.State != server.Exited {
		h.inspector.Run(h.turn(syscall.SIGTERM))
	}
	h.inspector = nil
}

// passBarrier lets all other backends handle the signals of a statement such as DROP DATABASE.
func (s *session) passBarrier() {
	db := s.db
	db.atBarrier = s
	for _, other := range slices.Clone(db.sessions) {
		if other != s {
			other.run(0) // the signals wake it once more, and it then sends its output
		}
	}
	db.closeInspector()
	db.atBarrier = nil
}
