package protocol

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/schematest"
)

func TestSchema(t *testing.T) { schematest.Compare(t, "results", Result{}) }
