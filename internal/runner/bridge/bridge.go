// Package bridge lets our SQL services reach the parts of a faultline.World, without a name in the public API.
package bridge

import "github.com/hmdsefi/faultline/internal/runner/world"

// Parts returns the parts of a *faultline.World. Package faultline sets it when it is initialized.
var Parts func(public any) *world.World
