package health

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/doctor"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// unreachableEvery is how often the whole address book is checked, which may have 50,000 people.
const unreachableEvery = time.Minute

// Readiness judges whether a call for help would reach a human, and a warning everybody.
type Readiness struct {
	Node
	Texters    func() []notify.Texter
	Presence   *presence.Board
	HasConsole func(unit fusion.Number) bool
	Warnings   *notify.Sender

	unreachable atomic.Int64
}

// dutyRoom says how a call for help would reach a human here, and whether a dispatcher has a console open.
func (r *Readiness) dutyRoom() (d doctor.DutyRoom, staffed bool, _ error) {
	for _, t := range r.Texters() {
		number, _ := t.Address(notify.Person{Mobiles: r.Config.Problems.Mobiles}, "")
		d.DutyMobile = d.DutyMobile || number != ""
	}
	users, err1 := state.Look(r.Record, (*state.View).Users)
	positions, err2 := state.Look(r.Record, (*state.View).Positions)
	place, err3 := state.Look(r.Record, (*state.View).Place)
	for _, u := range users {
		if !u.Disabled && identity.RightsOf(u.Roles).Has(identity.TalkAnywhere) {
			d.Dispatcher, staffed = true, staffed || r.HasConsole(u.Unit)
		}
	}
	d.Position, d.SiteAbove = len(positions) > 0, place.Parent != 0
	d.DutyPhone = slices.ContainsFunc(positions, func(p state.Position) bool { return r.hasRegistered(p.DutyPhone) })
	d.DutyPhoneOnline = slices.ContainsFunc(positions, func(p state.Position) bool {
		return p.DutyPhone != 0 && r.Presence.Of(p.DutyPhone).Online
	})
	return d, staffed, cmp.Or(err1, err2, err3)
}

func (r *Readiness) hasRegistered(phone fusion.Number) bool {
	last, _ := state.Find(r.Record, (*state.View).SeenOf, phone)
	now := r.Presence.Of(phone)
	return phone != 0 && (now.Online || !now.Since.IsZero() || last.At != 0)
}

// countUnreachable counts the people whom nothing reaches.
func (r *Readiness) countUnreachable() int {
	n, _ := state.Look(r.Record, r.Warnings.WithoutMeans) // the status tells of a record that can't be read
	return n
}

// Run keeps the count for the list of problems. The leader counts for the site.
func (r *Readiness) Run(ctx context.Context) error {
	for range jobs.Every(ctx, unreachableEvery) {
		n := 0
		if r.Record.Leads() && !r.Rehearsal {
			n = r.countUnreachable()
		}
		r.unreachable.Store(int64(n))
	}
	return nil
}

// Problems names the ways in which the site would fail its people. The node in charge reports them.
func (r *Readiness) Problems() []problem.Problem {
	d, _, err := r.dutyRoom()
	open, openErr := state.Look(r.Record, (*state.View).OpenAlerts)
	if cmp.Or(err, openErr) != nil || !r.Record.InCharge() {
		return nil
	}
	return slices.Concat(doctor.Readiness(d, int(r.unreachable.Load())), r.unseenDutyPhones(), doctor.UntakenHelp(open))
}

// unseenDutyPhones leaves out trial sites, which come with a duty telephone that few people connect.
func (r *Readiness) unseenDutyPhones() (list []problem.Problem) {
	if site, err := state.Look(r.Record, (*state.View).Site); err != nil || site.Trial {
		return nil
	}
	positions, _ := state.Look(r.Record, (*state.View).Positions) // the status tells of a record that can't be read
	for _, p := range positions {
		if p.DutyPhone != 0 && !r.hasRegistered(p.DutyPhone) {
			list = append(list, doctor.UnseenDutyPhone(p))
		}
	}
	return list
}

// probes gives the checkup a failed line for each way in which the site would fail its people.
func (r *Readiness) probes() (probes []checkup.Probe) {
	if d, _, err := r.dutyRoom(); err == nil && !d.CanTakeSOS() {
		probes = append(probes, checkup.Known(checkup.NewThing(checkup.DutyRoom, ""), checkup.NobodyOnDuty, ""))
	}
	if n := r.countUnreachable(); n > 0 {
		probes = append(probes, checkup.Known(checkup.NewThing(checkup.AddressBook, ""), checkup.NoMeans,
			strconv.Itoa(n)))
	}
	return probes
}
