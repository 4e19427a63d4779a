package postgres

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/internal/runner/bridge"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode"
	"github.com/hmdsefi/faultline/internal/runner/world/upgrade"
	"github.com/hmdsefi/faultline/services/postgres/internal/server"
	"github.com/hmdsefi/faultline/services/postgres/internal/wire"
)

// migrate applies migrations to the running server. It returns nil if the server refuses none.
func (h *handler) migrate(scripts []sqlnode.Script) *upgrade.Problem {
	for _, s := range scripts {
		failed, err := h.apply(script(s))
		if refusal, ok := errors.AsType[*wire.Error](err); ok && refusal.Code == server.RefusedByGate { // it is no bug of the release
			h.fail(fmt.Errorf("%s: %s", script(s).place(failed, 0), refusal.Message))
			break
		} else if ok {
			return &upgrade.Problem{
				Node:      h.node.Name(),
				Error:     refusal.Message,
				Statement: script(s).place(failed, refusal.Position) + ": " + failed.sql,
				Refusal:   refusal.Message,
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
		bridge.Parts(s.db.world).Upgrade.NoteFailedStatement(s.conn.Remote(), s.statements.Current(), err.Message)
	}
}
