package migrate

import "github.com/guantong-net/guantong/fusion/state/apply"

// Subject declares how the data of earlier releases is brought up to date.
func Subject() apply.Subject {
	return apply.Subject{
		Hooks: func(on *apply.Hooks) {
			on.VersionRaised.Do(backfill)
			on.EarlierRules = replayAt
		},
	}
}
