package server

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/incarnation"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A copy restored from a backup may run while the original site still does. The two are rival incarnations.
// Other sites follow (exchange ops with) only one of them, and raise an alarm until an administrator chooses.

func (s *siteLinks) newIncarnationGuard() *incarnation.Guard {
	return incarnation.NewGuard(incarnation.Config{
		Record: s.node, Now: time.Now, Log: s.log,
		Elsewhere: func(site fusion.Site) bool { return slices.Contains(s.sites.LinkedElsewhere(), site) },
		Hear: func(ctx context.Context, h state.IncarnationHearing) error {
			return s.node.Write(ctx, command.PeerHeard, fusion.ID{}, h)
		},
	})
}

// copyAlarm warns that two incarnations of one site are running, such as the original and a restored copy.
type copyAlarm struct {
	status  string // its name in the status
	logText string // its message in the log
	sites   []fusion.Site
}

// copyAlarms returns every kind of copyAlarm. An alarm is raised while its list of sites isn't empty.
func (s *siteLinks) copyAlarms() []copyAlarm {
	var (
		contested []fusion.Site // sites of which we hear more than one incarnation
		reporting []fusion.Site // sites that hear another incarnation of ours
		refusing  []fusion.Site // sites that follow another incarnation of ours
	)
	if s.incarnationGuard != nil {
		contested, _ = state.Look(s.node, (*state.View).Contested)
		reports, _ := state.Look(s.node, (*state.View).RivalReports)
		for _, r := range reports {
			reporting = append(reporting, r.Site)
		}
		refusing = s.incarnationGuard.RefusedBy()
	}
	return []copyAlarm{
		{"twin_neighbour", "two incarnations of another site are running; decide with guantong site follow", contested},
		{"twin_site", "other sites hear a copy of this site; stop it, then decide with guantong site follow",
			reporting},
		{"not_followed", "other sites refuse this server, because they follow another incarnation of the site",
			refusing},
	}
}

// copyAlarmStatuses returns the names of the raised alarms about restored copies, for the status.
func (s *siteLinks) copyAlarmStatuses() (names []string) {
	if s.rehearsal {
		return []string{"rehearsal"}
	}
	for _, a := range s.copyAlarms() {
		if len(a.sites) > 0 {
			names = append(names, a.status)
		}
	}
	return names
}

// logCopyAlarms logs each alarm when it begins, changes or ends.
func (s *siteLinks) logCopyAlarms(ctx context.Context) {
	logged := make(map[string][]fusion.Site)
	for range jobs.Every(ctx, time.Second) {
		for _, a := range s.copyAlarms() {
			switch {
			case slices.Equal(a.sites, logged[a.status]): // unchanged
			case len(a.sites) > 0:
				s.log.ErrorContext(ctx, a.logText, "alarm", a.status, "sites", a.sites)
			default:
				s.log.InfoContext(ctx, "an alarm about two incarnations is over", "alarm", a.status)
			}
			logged[a.status] = a.sites
		}
	}
}

func (s *siteLinks) copyMetrics(gauge func(name, help string, f func() float64)) {
	gauge("rehearsal", "1 if this server is a rehearsal of a restore.", func() float64 {
		if s.rehearsal {
			return 1
		}
		return 0
	})
	gauge("incarnation_conflicts", "Sites with an alarm about two incarnations, theirs or ours.", func() (n float64) {
		for _, a := range s.copyAlarms() {
			n += float64(len(a.sites))
		}
		return n
	})
}
