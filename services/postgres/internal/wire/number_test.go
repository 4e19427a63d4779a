package wire

import (
	"encoding/hex"
	"testing"
)

func TestNumbersAreNumbers(t *testing.T) {
	for want, c := range map[string]struct {
		oid int64
		hex string
	}{
		"0":         {oidNumeric, "0000000000000000"},
		"20":        {oidNumeric, "00010000000000000014"},
		"20000":     {oidNumeric, "00010001000000000002"},
		"-10002.50": {oidNumeric, "0003000140000002000100021388"},
		"0.00005":   {oidNumeric, "0001fffe000000051388"},
		"NaN":       {oidNumeric, "00000000c0000000"},
		"0.1":       {oidFloat4, "3dcccccd"},
		"-1.5":      {oidFloat8, "bff8000000000000"},
	} {
		value, _ := hex.DecodeString(c.hex)
		if got := showValue(value, true, c.oid); got != want {
			t.Errorf("%s is %s, want %s", c.hex, got, want)
		}
		if got := showValue([]byte(want), false, c.oid); got != want {
			t.Errorf("the text %s is %s", want, got)
		}
	}
}
