package reports

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// While a county is down, its townships report to the city. The county's later report would open a second incident
// there. So a report names its sources: the threads (series of reports about one incident) from below that it rests
// on. The city joins them into one incident.

// maxSources limits the threads that a report names.
const maxSources = 16

// sourcesOf lists the threads of sites below in a report's incident. Release 0.4 can't read a report that has any.
func sourcesOf(c *apply.Change, r state.Report) (sources []state.ReportSource) {
	if !state.IsUpgraded(c) || apply.MayRun04(c, r.To) {
		return nil
	}
	for _, former := range r.Former {
		if apply.MayRun04(c, former) {
			return nil
		}
	}
	for _, x := range state.ReportsOf(c, r.Incident) {
		source := state.ReportSource{Site: x.Site, Thread: x.Thread}
		if x.Incoming && x.Site != 0 && len(sources) < maxSources && !slices.Contains(sources, source) {
			sources = append(sources, source)
		}
	}
	return sources
}

// sourcesBelow keeps the sources that are below the sender, since a site is believed only about those.
func sourcesBelow(c *apply.Change, sources []state.ReportSource, sender fusion.Site) []state.ReportSource {
	return slices.DeleteFunc(sources[:min(len(sources), maxSources)], func(x state.ReportSource) bool {
		return !slices.Contains(state.SitesAbove(c, x.Site), sender)
	})
}

// joinSources gives a report and the threads that it rests on one incident, whichever comes first.
func joinSources(c *apply.Change, report fusion.ID) {
	r, _ := kv.Get[state.Report](c, state.ReportKey(report))
	for _, source := range r.Sources {
		earlier := kv.IDAt(c, sourceKey(source))
		if earlier.IsZero() {
			c.Set(sourceKey(source), r.Incident[:])
			continue
		}
		// A merge is refused if they are one already, or if a dispatcher has closed the earlier one.
		if c.Roomy() && mergeReports(c, state.ReportMerging{Incident: r.Incident, Into: earlier}) == nil {
			r.Incident = earlier
		}
	}
}

func sourceKey(x state.ReportSource) kv.Key {
	return reportThreadKey(state.Report{Site: x.Site, Thread: x.Thread})
}

// threadKeysOf lists the keys that lead to a report's incident: that of its own thread, and those of its sources.
func threadKeysOf(c *apply.Change, r state.Report) (keys []kv.Key) {
	if r.Incoming {
		keys = append(keys, reportThreadKey(r))
	}
	for _, source := range r.Sources {
		keys = append(keys, sourceKey(source))
	}
	return slices.DeleteFunc(keys, func(k kv.Key) bool { return kv.IDAt(c, k) != r.Incident })
}
