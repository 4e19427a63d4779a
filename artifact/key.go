package artifact

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math/big"
	"path/filepath"
	"strings"
)

// Key identifies the run that an artifact belongs to.
type Key struct {
	Package string // import path of the test's package
	Test    string // full name of the test, slashes and all
	Seed    uint64 // seed of the run
	Variant string // distinguishes runs of the same seed, see [Report]
}

// Dir returns the directory of the key's artifact below the root: <package>/<test>/<seed>, each one
// element, with "-" and the variant after the seed if there is one. The elements are encoded by
// [SafeName].
func (k Key) Dir() string {
	run := Hex64(k.Seed).String()
	if k.Variant != "" {
		run += "-" + SafeName(k.Variant)
	}
	return filepath.Join(TestDir(k.Package, k.Test), run)
}

// String names the run, for people.
func (k Key) String() string {
	text := fmt.Sprintf("%s of %s, seed %v", k.Test, k.Package, Hex64(k.Seed))
	if k.Variant != "" {
		text += ", variant " + k.Variant
	}
	return text
}

const maxElement = 100

// SafeName encodes any text as a portable file name. Letters, digits, '.', '-', '_' and ',' stay,
// '/' becomes '+', and other bytes become '=' and two hexadecimal digits. A name with capital
// letters ends in '~' and a hexadecimal mask of their positions, for file systems that ignore case.
// Leading and trailing dots, a leading '-' and names that Windows reserves are escaped too. A long
// name is cut, and ends in "~~" and a prefix of its SHA-256.
func SafeName(name string) string {
	if name == "" {
		return "="
	}
	var b strings.Builder
	for i := range len(name) {
		c := name[i]
		edge := i == 0 && (c == '.' || c == '-') || i == len(name)-1 && c == '.'
		switch {
		case c == '/':
			b.WriteByte('+')
		case plain(c) && !edge && !(i == 0 && reserved(name)):
			b.WriteByte(c)
		default:
			fmt.Fprintf(&b, "=%02x", c)
		}
	}
	b.WriteString(capitals(name))
	if b.Len() <= maxElement {
		return b.String()
	}
	sum := sha256.Sum256([]byte(name))
	head := strings.TrimRight(b.String()[:60], ".=")
	return fmt.Sprintf("%s~~%x", head, sum[:8])
}

func plain(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || strings.IndexByte(".-_,", c) >= 0
}

// capitals returns the places of the capital letters, the first letter being
// the lowest bit of the last digit.
func capitals(name string) string {
	var mask big.Int
	letters := 0
	for _, c := range name {
		switch {
		case c >= 'A' && c <= 'Z':
			mask.SetBit(&mask, letters, 1)
			letters++
		case c >= 'a' && c <= 'z':
			letters++
		}
	}
	if mask.Sign() == 0 {
		return ""
	}
	return "~" + mask.Text(16)
}

// reserved reports whether Windows takes the name for a device.
func reserved(name string) bool {
	stem, _, _ := strings.Cut(strings.ToLower(name), ".")
	switch stem {
	case "con", "prn", "aux", "nul":
		return true
	}
	return len(stem) == 4 && (stem[:3] == "com" || stem[:3] == "lpt") && stem[3] >= '0' && stem[3] <= '9'
}

// PinDir returns the directory of the pinned failures of a test, relative to
// the directory of its package: testdata/faultline/<test>. [SafeName] encodes
// the test's name if it has characters other than letters, digits and '_', as
// a subtest's name does.
func PinDir(test string) string {
	simple := test != ""
	for i := range len(test) {
		c := test[i]
		simple = simple && plain(c) && strings.IndexByte(".-,", c) < 0
	}
	if !simple {
		test = SafeName(test)
	}
	return filepath.Join("testdata", "faultline", test)
}

const maxPinCheck = 40 // bytes of a check in the name of a pin

// PinName returns the name of the pinned failure of a check in the run of a seed, without .json,
// such as "one-leader-0000000000000007": the check's letters and digits in lower case, and the
// seed.
func PinName(check string, seed uint64) string {
	var b strings.Builder
	for _, c := range strings.ToLower(check) {
		if b.Len() >= maxPinCheck {
			break
		}
		switch {
		case c >= 'a' && c <= 'z' || c >= '0' && c <= '9':
			b.WriteRune(c)
		case b.Len() > 0 && !strings.HasSuffix(b.String(), "-"):
			b.WriteByte('-')
		}
	}
	return fmt.Sprintf("%s-%016x", cmp.Or(strings.Trim(b.String(), "-"), "seed"), seed)
}
