package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site that is upgraded from release 0.4 keeps that release's rules until the upgrade is confirmed, since nodes of
// both releases apply the same log. The files previous*.go have what that needs. Delete them with the next release:
// the compiler then shows each place that uses them.

// The cluster versions of the releases.
const (
	Version02 = 9
	Version03 = 10
	// PreviousVersion is that of release 0.4, and the oldest whose rules this program has.
	PreviousVersion = 11

	VersionOfLongTexts = 6 // the first that shows texts of more than MaxText octets
)

// IsUpgraded reports whether the site has left the previous release's rules behind.
func IsUpgraded(r kv.Source) bool { return VersionOf(r) > PreviousVersion }

// Upgraded reports whether the commands and fields that this release has added may be proposed.
func (v *View) Upgraded() (bool, error) { return kv.Ask(v.r, IsUpgraded) }

// Upgraded is View.Upgraded, and false for a record that can't be read.
func Upgraded(r Record) bool {
	upgraded, _ := Look(r, (*View).Upgraded)
	return upgraded
}

// AssumedRelease returns the release that rules take another site to run. A site that hasn't told its release counts
// as current once our upgrade is confirmed. Before that, and between a field terminal and its site, it counts as
// old.
func AssumedRelease(r kv.Source, s fusion.Site) Release {
	x := releaseOf(r, s)
	if x.Version >= Version03 || s.Terminal() || !IsUpgraded(r) {
		return x
	}
	if self, _ := kv.Get[Site](r, table.Site.Key()); !self.Number.Terminal() {
		x.Version = ClusterVersion
	}
	return x
}

// AssumedRelease returns the release that rules take another site to run.
func (v *View) AssumedRelease(s fusion.Site) (Release, error) {
	return kv.Ask(v.r, func(r kv.Source) Release { return AssumedRelease(r, s) })
}

// These report whether a site is taken to run release 0.2 or 0.3, or an earlier one.
func MayRun02(r kv.Source, s fusion.Site) bool { return AssumedRelease(r, s).Version <= Version02 }
func MayRun03(r kv.Source, s fusion.Site) bool { return AssumedRelease(r, s).Version <= Version03 }

// Unshown counts what was sent to a site whose release may keep it without showing it.
type Unshown struct {
	Messages int `json:"messages,omitempty"` // with a long text
	Reports  int `json:"reports,omitempty"`  // incident reports
	Warnings int `json:"warnings,omitempty"` // messages of warnings
}

// ShowsLongTexts reports whether the site is known to show texts of more than MaxText octets.
func (r Release) ShowsLongTexts() bool { return r.Version >= VersionOfLongTexts }

// ShowsWarnings reports whether the site is known to show warnings and incident reports.
func (r Release) ShowsWarnings() bool { return r.Version >= Version02 }

// Unshown counts what a site was sent and isn't known to show.
func (v *View) Unshown(s fusion.Site) (Unshown, error) {
	n, _, err := kv.Find[Unshown](v.r, UnshownKey(s))
	release, err2 := v.AssumedRelease(s)
	if release.ShowsLongTexts() {
		n.Messages = 0
	}
	if release.ShowsWarnings() {
		n.Reports, n.Warnings = 0, 0
	}
	return n, cmp.Or(err, err2)
}

func UnshownKey(s fusion.Site) kv.Key { return table.Release.Named("u").Site(s) }
