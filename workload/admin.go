package workload

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload/internal/ops"
)

// Admin is an administrative operation, such as a snapshot, a compaction, a leadership transfer or the removal of a
// member for a while. An operator calls it alongside the faults, and repeats it while a server is away. An error of Do fails no run,
// unless it is [Unexpected]. If the test has kills or power losses, some of them aim at the operation.
// [Members] changes the members for good.
type Admin struct {
	// Name is what the history calls the operation, such as "transfer". Required.
	Name string
	// Do asks c.Node to do it. target is any server, also one that is away or that clients do not call. If Do returns an error,
	// the operator tries the other servers as c.Node. Required.
	Do func(c Call, target string) error
	// Undo reverses a membership change. It may be nil. The operator calls it a while after Do, until it succeeds,
	// and again when the faults end. It must also succeed if there is nothing to undo. Only one such change is made at a time.
	Undo func(c Call, target string) error
}

func (a Admin) addTo(t *test) error {
	switch err := kernel.CheckName(a.Name); {
	case a.Name == "":
		return errors.New("Admin.Name is empty; name the operation, such as \"snapshot\"")
	case err != nil:
		return fmt.Errorf("Admin.Name cannot be %q: %w", a.Name, err)
	case slices.ContainsFunc(t.admins, func(other ops.Admin) bool { return other.Name == a.Name }):
		return fmt.Errorf("two values of Admin are called %q; names must be unique", a.Name)
	case a.Do == nil:
		return fmt.Errorf("Admin.Do of %q is nil; it is required", a.Name)
	}
	t.admins = append(t.admins, ops.Admin{
		Name: a.Name,
		Do:   t.aimed(ops.Function{Name: a.Name, Field: fmt.Sprintf("Admin.Do of %q", a.Name), ChangesMembers: a.Undo != nil}, a.Do),
		Undo: t.aimed(ops.Function{Name: "undo-" + a.Name, Field: fmt.Sprintf("Admin.Undo of %q", a.Name), ChangesMembers: true}, a.Undo),
	})
	return nil
}

// aimed returns the operations of a function that takes the name of a server. It returns nil for nil.
func (t *test) aimed(f ops.Function, call func(Call, string) error) func(target string) ops.Operation {
	if call == nil {
		return nil
	}
	return func(target string) ops.Operation {
		return ops.Operation{Function: &f, Args: ops.Target(target), Call: t.writing(func(c Call) error { return call(c, target) })}
	}
}
