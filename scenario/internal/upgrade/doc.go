// Package upgrade tests the upgrade from an old release to the working tree. A [Runner] learns which requests the old
// release has, plans plain, rolling and interrupted upgrades, and reduces a failed upgrade to its fewest steps.
package upgrade
