package scenario

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/peer"
)

// tally records what was done in a drill, so that it can be checked at the end. It is safe for concurrent
// use.
type tally struct {
	*delivery.Ledger // the messages, photos and bursts that a server has acknowledged

	mu         sync.Mutex
	lastNumber int // makes the text of each message unique
	alarms     map[fusion.ID]raisedAlarm
	deaf       map[string]bool      // people whose telephone didn't hear a burst
	disputed   map[string]bool      // groups whose home site was in doubt
	values     map[string][]float64 // measurements, by the name of their series
	denied     int                  // failed attempts to talk
}

type raisedAlarm struct {
	site, group string
	ended       bool // ended while its site was cut off
}

func newTally() *tally {
	return &tally{Ledger: delivery.New(), alarms: make(map[fusion.ID]raisedAlarm), deaf: make(map[string]bool),
		disputed: make(map[string]bool), values: make(map[string][]float64)}
}

func (b *tally) locked(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

func (b *tally) nextNumber() (n int)       { b.locked(func() { b.lastNumber++; n = b.lastNumber }); return n }
func (b *tally) markDeaf(phone string)     { b.locked(func() { b.deaf[phone] = true }) }
func (b *tally) markDisputed(group string) { b.locked(func() { b.disputed[group] = true }) }
func (b *tally) countDenied()              { b.locked(func() { b.denied++ }) }
func (b *tally) add(name string, v float64) {
	b.locked(func() { b.values[name] = append(b.values[name], v) })
}
func (b *tally) addAlarm(id fusion.ID, site, group string, ended bool) {
	b.locked(func() { b.alarms[id] = raisedAlarm{site, group, ended} })
}

// evaluate checks at every site that it has everything that was said, written and sent in its groups, and
// compares the figures with the limits.
func (p *player) evaluate(ctx context.Context) error {
	figures := map[string]float64{
		"calls_refused": float64(p.tally.denied), "phones_deaf": float64(len(p.tally.deaf)),
		"groups_without_an_owner": float64(p.ownerless(ctx)),
	}
	if err := errors.Join(p.countEntries(ctx, figures), p.countAlarms(ctx, figures)); err != nil {
		return err
	}
	// Each of these figures is a quantile of a series of measurements.
	for name, q := range map[string]struct {
		series   string
		quantile float64 // 1: the largest value; 0: the smallest
	}{
		"access_ms_p50": {"access", 0.5}, "access_ms_p95": {"access", 0.95}, "write_ms_p95": {"write", 0.95}, "merge_s": {"merge_s", 1},
		"caught_up_s": {"caught_up_s", 1}, "recordings_s": {"recordings_s", 1}, "recordings_share": {"recordings_share", 1}, "restart_s": {"restart", 1},
		"whole_again_s": {"whole_again_s", 1}, "flash_ms_p50": {"flash", 0.5}, "carry_s": {"carry", 1}, "bursts_late": {"late", 1},
		"roll_called": {"roll_called", 1}, "roll_minutes": {"roll_minutes", 1}, "roll_wrong": {"roll_wrong", 1}, "entries_per_s": {"entries_per_s", 0},
		"caught_up_cpu_s": {"caught_up_cpu_s", 1},
	} {
		if values := p.tally.values[q.series]; len(values) > 0 {
			figures[name] = hearing.Quantile(values, q.quantile)
		}
	}
	p.reportFigures(figures)
	return nil
}

// reportFigures records the figures, and the checks that the scenario asks for.
// p.Book collects the drill's results. p.Names selects and renames the figures; if empty, all are recorded.
func (p *player) reportFigures(figures map[string]float64) {
	limits := make(map[string]float64)
	for _, name := range slices.Sorted(maps.Keys(figures)) {
		if p.Names[name] != "" || len(p.Names) == 0 {
			p.Book.Figure(cmp.Or(p.Names[name], name), figures[name])
		}
	}
	for _, c := range p.Checks {
		v, ok := figures[c.Figure]
		got := fmt.Sprintf("%.4g", v)
		if !ok {
			got = "nothing: the timeline does not have it"
		}
		if c.Most != nil {
			limits[c.Figure] = *c.Most
		}
		lowEnough := c.Most == nil || v <= *c.Most
		highEnough := c.Least == nil || v >= *c.Least
		p.Book.Check(cmp.Or(p.Names[c.Figure], c.Figure), c.String(), got, ok && lowEnough && highEnough)
	}
	// Charts, in ms: from key to grant, and until a message is acknowledged at its own site.
	p.Book.Spread("按键到准许发言", "毫秒", p.tally.values["access"], limits["access_ms_p95"])
	p.Book.Spread("本地消息确认", "毫秒", p.tally.values["write"], limits["write_ms_p95"])
}

// String returns the limit as text.
func (c Check) String() string {
	switch {
	case c.Most != nil && c.Least != nil: // both are set only for an exact value
		return fmt.Sprintf("%g", *c.Most)
	case c.Most != nil:
		return fmt.Sprintf("≤ %g", *c.Most)
	}
	return fmt.Sprintf("≥ %g", *c.Least)
}

// countEntries compares what each site has with what was written, sent and said in its groups.
func (p *player) countEntries(ctx context.Context, figures map[string]float64) error {
	for name, kind := range map[string]delivery.Kind{"messages": delivery.Message, "photos": delivery.File, "bursts": delivery.Burst} {
		figures[name] = float64(p.tally.Count(kind))
	}
	for _, name := range []string{"lost", "photos_lost", "bursts_lost", "doubled", "bursts_doubled", "still_owed", "out_of_order"} {
		figures[name] = 0
	}
	missing := make(map[string]bool) // IDs of photos that some site lacks
	for _, s := range p.Sites {
		here := func(e delivery.Entry) bool { return p.groupIsAt(p.groupNamed(e.To), s.Name) }
		found, err := p.tally.Audit(ctx, p.firstNode(s.Name).Admin(), delivery.Scope{Here: here})
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
		for _, x := range found.Lost {
			if x.Kind == delivery.File {
				missing[x.ID] = true
			}
			p.Book.Say("%s: %s %s %s", s.Name, x.Kind, x.ID, x.Why)
		}
		owed, _ := p.waiting(ctx, s.Name) // what it has yet to deliver to other sites
		for name, n := range map[string]int{
			"lost": found.Count(delivery.Message), "photos_lost": found.Count(delivery.File), "bursts_lost": found.Count(delivery.Burst),
			"doubled": len(found.Twice), "bursts_doubled": len(found.TwiceSaid), "still_owed": owed,
			"out_of_order": p.countOutOfOrder(s.Name, found.Messages),
		} {
			figures[name] += float64(n)
		}
	}
	figures["photos_arrived"] = figures["photos"] - float64(len(missing))
	return nil
}

// countOutOfOrder returns how many messages of other sites reached a site right after a less urgent one.
// The figure is meaningful only if all of them were written before the links came back.
func (p *player) countOutOfOrder(site string, all map[fusion.ID]state.Message) (n int) {
	var arrived []state.Message
	for _, e := range p.tally.Entries() {
		id, err := fusion.ParseID(e.ID)
		if m, ok := all[id]; err == nil && ok && m.From.Site() != p.siteNumber(site) {
			arrived = append(arrived, m)
		}
	}
	slices.SortFunc(arrived, func(a, b state.Message) int { return cmp.Compare(a.Seq, b.Seq) })
	for i := 1; i < len(arrived); i++ {
		if arrived[i].Precedence.Above(arrived[i-1].Precedence) {
			n++
		}
	}
	return n
}

// countAlarms checks the alarms at the sites that didn't raise them. Alarms that ended while their site was
// cut off must not ring elsewhere.
func (p *player) countAlarms(ctx context.Context, figures map[string]float64) error {
	if len(p.tally.alarms) == 0 {
		return nil
	}
	wrong, ringing := 0, 0
	for _, s := range p.Sites {
		list, err := peer.List[state.Alert](ctx, p.firstNode(s.Name).Admin(), "/alerts?limit=500")
		if err != nil {
			return err
		}
		states := make(map[fusion.ID]state.AlertState)
		for _, a := range list {
			states[a.ID] = a.State
		}
		for id, a := range p.tally.alarms {
			if a.site == s.Name || !p.groupIsAt(a.group, s.Name) {
				continue
			}
			rings := states[id] == state.AlertRaised
			if rings {
				ringing++
			}
			shouldRing := !a.ended
			if _, known := states[id]; !known || rings != shouldRing {
				wrong++
			}
		}
	}
	figures["alarms_ringing"], figures["alarms_wrong"] = float64(ringing), float64(wrong)
	return nil
}
