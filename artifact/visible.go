package artifact

import "github.com/hmdsefi/faultline/human"

// Visible escapes everything in s that a terminal would act on or that would reorder text: control
// characters, invalid UTF-8, and Unicode formatting characters, including bidirectional controls.
// It also escapes noncharacters such as U+FFFF, which XML does not allow.
func Visible(s string) string { return human.Visible(s) }
