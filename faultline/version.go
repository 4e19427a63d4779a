package faultline

import "fmt"

// Version is the version of this module and of all of faultline's modules.
const Version = "v0.1.0"

// checkVersions returns an error if the module internal has another version than this module. That happens when
// somebody upgrades simgo or the command alone, because both require internal. These modules share private
// protocols, so they work only at one version.
func checkVersions(own, internal string) error {
	if own == internal {
		return nil
	}
	return fmt.Errorf("faultline: the module faultline is at %s, but simgo or cmd-faultline has raised the module internal to %s; "+
		"these modules must have one version: run go get github.com/hmdsefi/faultline/faultline@%[2]s", own, internal)
}
