package sweep

import (
	"os"
	"slices"
	"strings"
)

const checkDeterminism = "FAULTLINE_CHECK_DETERMINISM"

// inherited are the FAULTLINE_ variables that tests get from the environment of a sweep or a
// worker. The others say what to run and where to report it, which the sweep decides.
var inherited = []string{
	"FAULTLINE_ARCH", "FAULTLINE_CACHE", checkDeterminism, "FAULTLINE_IMAGE", "FAULTLINE_LAUNCHER", "FAULTLINE_PROGRAMS", "FAULTLINE_TIMEOUT",
}

func isIgnored(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	return strings.HasPrefix(name, "FAULTLINE_") && !slices.Contains(inherited, name)
}

// environment is that of this process, without the variables that tests do not get.
func environment() []string { return slices.DeleteFunc(os.Environ(), isIgnored) }

// IgnoredVariables returns the names of the variables that are set, but that tests do not get.
func IgnoredVariables() []string {
	var names []string
	for _, variable := range os.Environ() {
		if name, value, _ := strings.Cut(variable, "="); value != "" && isIgnored(variable) {
			names = append(names, name)
		}
	}
	return names
}

// twiceIf returns the variable that makes a test run each seed twice, or nothing.
func twiceIf(wanted bool) []string {
	if !wanted {
		return nil
	}
	return []string{checkDeterminism + "=1"}
}

// determinismCheckIsOff reports whether the user wants no passing seed to run twice.
func determinismCheckIsOff() bool {
	return slices.Contains([]string{"0", "false", "off", "no"}, os.Getenv(checkDeterminism))
}
