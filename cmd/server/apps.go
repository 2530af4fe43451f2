package server

import (
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

// apps serves Mumble and TAK apps.
type apps struct {
	*core
	people    *people
	help      *helpCalls
	speech    *siteSpeech
	equipment *equipment
	warnings  *warningDesk
	console   *console

	mumble *mumbleGateway  // nil unless configured
	tak    *api.TAKGateway // nil unless configured
	away   awayApps
}

var appsAway = problem.Kind{
	Name: "apps_away",
	What: problem.Say("{1} 人的 {0} 应用断开后没有重连：{2}", "The {0} apps of {1} people haven't connected again: {2}"),
	Why: problem.Say("他们可能不知道自己已听不到。苹果版从不自动重连。",
		"They may not know that they hear nothing. The iPhone app never reconnects by itself."),
	Do: problem.Say("如果他们应当在线，请打电话让他们在应用里重新连接。",
		"If they should be listening, ring them, and have them connect again."),
}

// An app is reported when others would have come back, and until the desk has had time to ring.
const appAwayFrom, appAwayUntil = 3 * time.Minute, 30 * time.Minute

// awayApps keeps the last answer, since finding it reads a record for each person.
type awayApps struct {
	mu       sync.Mutex
	readAt   time.Time
	problems []problem.Problem
}

func (s *apps) problems() []problem.Problem {
	a := &s.away
	a.mu.Lock()
	defer a.mu.Unlock()
	if s.mumble != nil && time.Since(a.readAt) >= time.Minute {
		a.readAt = time.Now()
		a.problems, _ = state.Look(s.node, func(v *state.View) ([]problem.Problem, error) {
			return appsAwayIn(v, a.readAt)
		})
	}
	return a.problems
}

func appsAwayIn(v *state.View, now time.Time) ([]problem.Problem, error) {
	all, err := v.Seen()
	var names []string
	for _, x := range all {
		away := now.Sub(time.UnixMilli(int64(x.AppLeft)))
		if x.AppHere || away < appAwayFrom || away > appAwayUntil {
			continue
		}
		if u, err := v.Unit(x.Unit); err == nil && !u.Revoked {
			names = append(names, u.Label())
		}
	}
	if len(names) == 0 {
		return nil, err
	}
	const maxNames = 20
	list := strings.Join(names[:min(len(names), maxNames)], "、")
	if len(names) > maxNames {
		list += "…"
	}
	return []problem.Problem{appsAway.Of("Mumble", len(names), list)}, err
}
