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

// book records what was done in a drill, so that it can be checked at the end. It is safe for concurrent use.
type book struct {
	*delivery.Ledger

	mu       sync.Mutex
	last     int
	alarms   map[fusion.ID]raised
	deaf     map[string]bool
	disputed map[string]bool // groups
	values   map[string][]float64
	denied   int
}

// raised is an alarm that was raised.
type raised struct {
	at, group string
	over      bool // ended while its site was cut off
}

func newBook() *book {
	return &book{Ledger: delivery.New(), alarms: make(map[fusion.ID]raised), deaf: make(map[string]bool), disputed: make(map[string]bool), values: make(map[string][]float64)}
}

func (b *book) note(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f()
}

func (b *book) number() (n int)         { b.note(func() { b.last++; n = b.last }); return n }
func (b *book) isDeaf(phone string)     { b.note(func() { b.deaf[phone] = true }) }
func (b *book) isDisputed(group string) { b.note(func() { b.disputed[group] = true }) }
func (b *book) refused()                { b.note(func() { b.denied++ }) }
func (b *book) add(name string, v float64) {
	b.note(func() { b.values[name] = append(b.values[name], v) })
}
func (b *book) alarm(id fusion.ID, at, group string, over bool) {
	b.note(func() { b.alarms[id] = raised{at, group, over} })
}

// account checks at every site that it has everything that was said, written and sent in its groups, and
// compares the figures with the limits.
func (p *player) account(ctx context.Context) error {
	figures := map[string]float64{
		"calls_refused": float64(p.took.denied), "phones_deaf": float64(len(p.took.deaf)), "groups_without_an_owner": float64(p.ownerless(ctx)),
	}
	if err := errors.Join(p.countEntries(ctx, figures), p.countAlarms(ctx, figures)); err != nil {
		return err
	}
	for name, q := range map[string]struct {
		of string
		at float64
	}{
		"access_ms_p50": {"access", 0.5}, "access_ms_p95": {"access", 0.95}, "write_ms_p95": {"write", 0.95}, "merge_s": {"merge_s", 1},
		"caught_up_s": {"caught_up_s", 1}, "recordings_s": {"recordings_s", 1}, "recordings_share": {"recordings_share", 1}, "restart_s": {"restart", 1},
		"whole_again_s": {"whole_again_s", 1}, "flash_ms_p50": {"flash", 0.5}, "carry_s": {"carry", 1}, "bursts_late": {"late", 1},
		"roll_called": {"roll_called", 1}, "roll_minutes": {"roll_minutes", 1}, "roll_wrong": {"roll_wrong", 1}, "entries_per_s": {"entries_per_s", 0},
		"caught_up_cpu_s": {"caught_up_cpu_s", 1},
	} {
		if values := p.took.values[q.of]; len(values) > 0 {
			figures[name] = hearing.Quantile(values, q.at)
		}
	}
	p.hold(figures)
	return nil
}

// hold records the figures, and the checks that the scenario asks for.
func (p *player) hold(figures map[string]float64) {
	limits := make(map[string]float64)
	for _, name := range slices.Sorted(maps.Keys(figures)) {
		if p.Names[name] != "" || len(p.Names) == 0 {
			p.Book.Figure(cmp.Or(p.Names[name], name), figures[name])
		}
	}
	for _, c := range p.Checks {
		v, there := figures[c.Figure]
		got := fmt.Sprintf("%.4g", v)
		if !there {
			got = "nothing: the timeline does not have it"
		}
		if c.Most != nil {
			limits[c.Figure] = *c.Most
		}
		p.Book.Check(cmp.Or(p.Names[c.Figure], c.Figure), c.String(), got, there && (c.Most == nil || v <= *c.Most) && (c.Least == nil || v >= *c.Least))
	}
	p.Book.Spread("按键到准许发言", "毫秒", p.took.values["access"], limits["access_ms_p95"])
	p.Book.Spread("本地消息确认", "毫秒", p.took.values["write"], limits["write_ms_p95"])
}

// String returns the limit as text.
func (c Check) String() string {
	switch {
	case c.Most != nil && c.Least != nil:
		return fmt.Sprintf("%g", *c.Most)
	case c.Most != nil:
		return fmt.Sprintf("≤ %g", *c.Most)
	}
	return fmt.Sprintf("≥ %g", *c.Least)
}

// countEntries compares what each site has with what was written, sent and said in its groups.
func (p *player) countEntries(ctx context.Context, figures map[string]float64) error {
	for name, kind := range map[string]delivery.Kind{"messages": delivery.Message, "photos": delivery.File, "bursts": delivery.Burst} {
		figures[name] = float64(p.took.Count(kind))
	}
	for _, name := range []string{"lost", "photos_lost", "bursts_lost", "doubled", "bursts_doubled", "still_owed", "out_of_order"} {
		figures[name] = 0
	}
	missing := make(map[string]bool) // photos
	for _, s := range p.Sites {
		here := func(e delivery.Entry) bool { return p.has(p.groupNamed(e.To), s.Name) }
		found, err := p.took.Audit(ctx, p.desk(s.Name).Admin(), delivery.Scope{Here: here})
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
		for _, x := range found.Lost {
			if x.Kind == delivery.File {
				missing[x.ID] = true
			}
			p.Book.Say("%s: %s %s %s", s.Name, x.Kind, x.ID, x.Why)
		}
		owed, _ := p.waiting(ctx, s.Name)
		for name, n := range map[string]int{
			"lost": found.Count(delivery.Message), "photos_lost": found.Count(delivery.File), "bursts_lost": found.Count(delivery.Burst),
			"doubled": len(found.Twice), "bursts_doubled": len(found.TwiceSaid), "still_owed": owed, "out_of_order": p.disorder(s.Name, found.Messages),
		} {
			figures[name] += float64(n)
		}
	}
	figures["photos_arrived"] = figures["photos"] - float64(len(missing))
	return nil
}

// disorder returns how many messages of other sites came to a site behind less urgent ones, if all of them
// were written before the links came back.
func (p *player) disorder(site string, all map[fusion.ID]state.Message) (n int) {
	var came []state.Message
	for _, e := range p.took.Entries() {
		id, err := fusion.ParseID(e.ID)
		if m, there := all[id]; err == nil && there && m.From.Site() != p.siteNumber(site) {
			came = append(came, m)
		}
	}
	slices.SortFunc(came, func(a, b state.Message) int { return cmp.Compare(a.Seq, b.Seq) })
	for i := 1; i < len(came); i++ {
		if came[i].Precedence.Above(came[i-1].Precedence) {
			n++
		}
	}
	return n
}

// countAlarms checks the alarms at the sites that didn't raise them. Alarms that ended while their site was
// cut off must not ring elsewhere.
func (p *player) countAlarms(ctx context.Context, figures map[string]float64) error {
	if len(p.took.alarms) == 0 {
		return nil
	}
	wrong, ringing := 0, 0
	for _, s := range p.Sites {
		list, err := peer.List[state.Alert](ctx, p.desk(s.Name).Admin(), "/alerts?limit=500")
		if err != nil {
			return err
		}
		states := make(map[fusion.ID]state.AlertState)
		for _, a := range list {
			states[a.ID] = a.State
		}
		for id, a := range p.took.alarms {
			if a.at == s.Name || !p.has(a.group, s.Name) {
				continue
			}
			rings := states[id] == state.AlertRaised
			if rings {
				ringing++
			}
			if _, known := states[id]; !known || rings == a.over {
				wrong++
			}
		}
	}
	figures["alarms_ringing"], figures["alarms_wrong"] = float64(ringing), float64(wrong)
	return nil
}
