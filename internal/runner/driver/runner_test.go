package driver

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

func TestSetupErrorFormsNoWorkflowCommand(t *testing.T) {
	t.Setenv("GITHUB_ACTIONS", "true")
	cause := errors.New("the end of the log: ##[error]planted")
	rn := &runner{State: new(State)}
	rn.Options.Execute = func(run.Config, time.Time) *run.Result { return &run.Result{SetupErr: cause} }
	if err := rn.executeUntil(run.Config{}, time.Time{}).SetupErr; !errors.Is(err, cause) || strings.Contains(err.Error(), "##[") {
		t.Errorf("the error is %q", err)
	}
}
