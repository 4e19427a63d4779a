package postgres

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// migrate applies migrations to the running server. It returns nil if the server refuses none.
func (h *handler) migrate(scripts []sqlnode.Script) *services.Refusal {
	for _, s := range scripts {
		failed, err := h.apply(script(s))
		if refusal, ok := errors.AsType[*wire.Error](err); ok && refusal.Code == server.RefusedByGate { // it is no bug of the release
			h.fail(fmt.Errorf("%s: %s", script(s).place(failed, 0), refusal.Message))
			break
		} else if ok {
			return &services.Refusal{
				Node:      h.node.Name(),
				Error:     refusal.Message,
				Statement: script(s).place(failed, refusal.Position) + ": " + failed.sql,
			}
		} else if err != nil {
			h.fail(fmt.Errorf("cannot apply %s; migrate in a command with Job: %w", s.Source, err))
			break
		}
	}
	return nil
}

// inFailedTransaction is the SQLSTATE of each statement after the first error in a transaction.
const inFailedTransaction = "25P02"

// noteRefusal tells an upgrade that the server has refused the current statement.
func (s *session) noteRefusal(err *wire.Error) {
	if err.Code != inFailedTransaction {
		world.PartsOf(s.db.world).Services.Upgrade.NoteFailedStatement(s.conn.Remote(), s.statements.Current(), err.Message)
	}
}
