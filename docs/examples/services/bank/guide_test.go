package main

import (
	"testing"

	"github.com/hmdsefi/faultline/docs/examples/services/internal/guidetest"
)

func TestGuide(t *testing.T) { guidetest.Follow(t, "BANK_BUG=") }
