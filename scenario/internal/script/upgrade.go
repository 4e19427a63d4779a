package script

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/internal/previous"
)

// UpgradeFrom implements scenario.Scenario.UpgradeFrom.
func (s *Scenario) UpgradeFrom(revision string) { s.setUpgrade(Mention{revision, callerPlace()}) }

// RollingUpgradeFrom implements scenario.Scenario.RollingUpgradeFrom.
func (s *Scenario) RollingUpgradeFrom(revision string) {
	s.IsRolling = true
	s.setUpgrade(Mention{revision, callerPlace()})
}

func (s *Scenario) setUpgrade(from Mention) {
	switch {
	case from.Name == "":
		s.mistake(from.Place, `%s needs a git revision, or "latest"`, s.upgradeMethod())
	case s.OldRevision.Name != "":
		s.mistake(from.Place, "the scenario already upgrades from %s; give each release a test of its own", s.OldRevision.Name)
	}
	s.OldRevision = from
}

func (s *Scenario) upgradeMethod() string {
	if s.IsRolling {
		return "RollingUpgradeFrom"
	}
	return "UpgradeFrom"
}

// UpgradeError adds the line of [Scenario.UpgradeFrom] to an error, which may be nil.
func (s *Scenario) UpgradeError(err error) error {
	if errors.Is(err, previous.ErrNotLinked) {
		err = fmt.Errorf("%w; write the revision as a constant in the test's package, and run the service with "+
			"World.Command", err)
	}
	if err != nil {
		return fmt.Errorf("scenario: %s: %s(%q): %w", s.OldRevision.Place, s.upgradeMethod(), s.OldRevision.Name, err)
	}
	return nil
}

// CheckRevision returns an error if the build has not found the release of [Scenario.UpgradeFrom].
func (s *Scenario) CheckRevision() error {
	if s.OldRevision.Name == "" {
		return nil
	}
	_, err := previous.Find(s.OldRevision.Name)
	return s.UpgradeError(err)
}
