package server

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/silentphone"
)

// warningDesk receives warnings, and sends them and call lists.
type warningDesk struct {
	*core
	clock     *nodeClock
	nodes     *siteNodes
	storage   *storage
	people    *people
	help      *helpCalls
	speech    *siteSpeech
	telephony *telephony
	equipment *equipment

	askClocksAbove func()
	pushTo         func(context.Context, fusion.Number, silentphone.Thing)
	problemsSentAt func(mobile string) time.Time

	sender   *notify.Sender  // sends warnings and call lists
	gateways warningGateways // receive and send warnings
}

// openWarningSender creates the sender of warnings. It needs the gateways.
func (s *warningDesk) openWarningSender(context.Context) error {
	s.sender = notify.New(s.cfg.Warnings, notify.Deps{
		Node: s.cfg.Node, Record: s.node, Means: s.gateways.means, Leads: s.node.InCharge, Alive: s.nodes.alive,
		Listening: s.people.getsTexts, Registered: s.telephony.sip.Registered, Store: s.storage.files.Take,
		NewID: newID, Now: time.Now, Jumps: s.node.Jumps, Log: s.log,
		OtherClocks: s.clock.board.Times, ClocksAbove: s.clock.board.Above, AskClocks: s.askClocksAbove,
		Raise: s.help.alarms.RaiseOf,
		Push: func(ctx context.Context, unit fusion.Number, notice fusion.ID, text, exercise string) {
			s.pushTo(ctx, unit, silentphone.Thing{ID: notice, Kind: silentphone.Notice, Text: text, Exercise: exercise})
		},
	})
	s.sender.SetTexters(s.equipment.texters())
	return nil
}

// noticeMetrics registers the metrics for the progress of open warnings and call lists.
func (s *warningDesk) noticeMetrics(reg prometheus.Registerer) {
	open := prometheus.NewDesc("guantong_notices_open", "Warnings and call lists that haven't ended.", nil, nil)
	people := prometheus.NewDesc("guantong_notice_recipients",
		"This site's recipients of open warnings and call lists, by state.", []string{"state"}, nil)
	attempts := prometheus.NewDesc("guantong_notice_attempts_total",
		"Texts, calls, announcements and publications of this node.", []string{"means", "outcome"}, nil)
	reg.MustRegister(prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		stats := s.sender.Stats()
		out <- prometheus.MustNewConstMetric(open, prometheus.GaugeValue, float64(stats.Open))
		tally := stats.People
		counts := map[string]int{"listed": tally.Listed, "delivered": tally.Delivered, "confirmed": tally.Confirmed,
			"to_call": tally.ToCall,
			"overdue": tally.Overdue, "unreachable": tally.Unreachable}
		for name, n := range counts {
			out <- prometheus.MustNewConstMetric(people, prometheus.GaugeValue, float64(n), name)
		}
		for key, n := range stats.Attempts {
			out <- prometheus.MustNewConstMetric(attempts, prometheus.CounterValue, float64(n), string(key.Means),
				string(key.Outcome))
		}
	}))
}

var warningHeld = problem.Kind{
	Name: "warning_held", Urgent: true,
	What: problem.Say("预警“{0}”尚未发出：无法判断它是否已过期", "The warning “{0}” isn't sent: it may have expired"),
	Why: problem.Say("它的时间与本站所知的时间不符，又未能核对发布方的时钟。本站还没有人收到它。",
		"Its times don't fit the clocks, and the issuer's couldn't be checked. Nobody here has got it."),
	Do: problem.Say("立即向上级核实。仍然有效的，在预警页面更新并填写结束时间；已过期的，停止它。",
		"Ask the site above at once. If it still applies, update it with a new end. Otherwise stop it."),
}

func (s *warningDesk) heldWarningProblems() (list []problem.Problem) {
	for _, title := range s.sender.HeldWarnings() {
		list = append(list, warningHeld.Of(title))
	}
	return list
}
