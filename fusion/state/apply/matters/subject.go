package matters

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Subject declares the commands, the event and the op of matters.
func Subject() apply.Subject {
	// A node without a quorum or with a full disk still carries these out, as it does for alerts.
	deed := func(audit string, run func(*apply.Change, *matter.Book, *matter.Matter, matter.Deed) error) apply.OnCommand[matter.Deed] {
		return apply.OnCommand[matter.Deed]{Run: onMatter(run), Audit: audit, IsNew: true, Class: apply.Holdable,
			Reserve: apply.AlertReserveUse}
	}
	return apply.Subject{
		Commands: apply.Commands{
			command.MatterTake: deed("matter.take", take),
			command.MatterPass: deed("matter.pass", pass),
			command.MatterEnd:  deed("matter.end", end),
			command.MatterSafe: deed("matter.safe", saySafe),
		},
		Events: apply.Events{"matter": apply.EventOf[matter.Matter]},
		// A thin link takes the op only from a neighbour. Until it arrives, the other site's matter stays as it is.
		Ops:       apply.Ops{op.MatterTold: apply.OnOp[toldOp]{FromSite: takeTold, Claim: toldClaim}},
		Retention: apply.RetainBy(apply.MessageAge, retain, endedBefore),
		Hooks: func(on *apply.Hooks) {
			on.Finishing.Do(followEvents)
			on.AlertEndedAgain.Do(keepSecondResult)
			on.VersionRaised.Do(adopt)
		},
	}
}

// keepsMatters is false at a field terminal, which has no dispatcher, and until an upgrade is confirmed.
func keepsMatters(c *apply.Change) bool { return state.IsUpgraded(c) && !c.IsTerminal() }

func bookOf(c *apply.Change) *matter.Book {
	return matter.NewBook(c.Overlay, c.View(), c.Self(), c.At())
}

// closeBook stores the matters that have changed, emits their events, and tells other sites.
func closeBook(c *apply.Change, b *matter.Book) []matter.Change {
	changes := b.Close()
	for _, x := range changes {
		if x.Gone {
			c.EmitDeleted("matter", x.After.ID.String())
		} else {
			c.Emit("matter", x.After.ID.String(), x.After)
			tellOtherSites(c, x)
			tellNewHandler(c, x)
		}
	}
	return changes
}

// followEvents runs at the end of each command, and brings the matters up to date with the command's events.
func followEvents(c *apply.Change, events []state.Event) {
	isRelevant := func(e state.Event) bool {
		return matter.Concerns(e.Type) || e.Type == "handover" || isReadFarAway(c, e)
	}
	if !keepsMatters(c) || (!slices.ContainsFunc(events, isRelevant) && !matter.IsBehind(c)) {
		return
	}
	b := bookOf(c)
	for _, e := range events {
		if h, is := e.Data.(state.Handover); is {
			handOver(c, b, h)
		}
		if isReadFarAway(c, e) {
			noteTakersReading(c, b, e.Data.(state.Receipt))
		}
		b.Follow(e)
	}
	for _, x := range closeBook(c, b) {
		takeCarriers(c, x)
		sendWords(c, x.After)
	}
	// Passing an SOS or a report to a site above changes no matter, but more must follow it there.
	for _, e := range events {
		if r, is := e.Data.(state.Report); is {
			tellHandlerOfSigned(c, r)
		}
		if a, is := e.Data.(state.Alert); is && len(a.Calls) > 0 && a.State != state.AlertCleared {
			m, _ := matter.Find(c.View(), a.ID)
			sendWords(c, m)
		}
	}
}

// takeCarriers takes our carriers, the alerts that the system raised for parts that nobody came for, when a dispatcher
// has just taken the last such part. So the sites above learn who is handling the matter.
func takeCarriers(c *apply.Change, x matter.Change) {
	untaken := func(p matter.Part) bool { return p.Kind.RisksLife() && !p.Over && p.TakenBy == "" && !p.IsOwnCarrier() }
	byOurUser := matter.IsLocal(c.Cmd.By) && c.Cmd.By != "system"
	tookLast := slices.ContainsFunc(x.Before.Parts, untaken) && !slices.ContainsFunc(x.After.Parts, untaken)
	if !byOurUser || !tookLast || x.After.TakenBy == "" {
		return
	}
	b := bookOf(c)
	for _, p := range x.After.Parts {
		if p.IsOwnCarrier() && p.Sounds() {
			b.Follow(state.Event{Type: "alert", Data: c.TakeAlert(p.ID)})
		}
	}
	closeBook(c, b)
}

// handOver passes the matters of a position's former occupant to the next one.
func handOver(c *apply.Change, b *matter.Book, h state.Handover) {
	if h.To == "" || h.To == h.From {
		return // the matters are passed on when the next person sits down
	}
	positions := kv.List[state.Position](c, table.Position.Key())
	for _, m := range matter.Open(c) {
		takerIsSeated := slices.ContainsFunc(positions, func(p state.Position) bool { return p.Occupant == m.TakenBy })
		belongsHere := m.TakenBy == h.From || m.Position == h.Position
		if m.TakenBy == "" || takerIsSeated || !belongsHere { // a taker who has only changed positions keeps the matter
			continue
		}
		if !b.HasRoom() {
			// "There were too many open matters to pass all on at the hand-over. Take the others over in the queue."
			c.NoteCut("", "交接班时未结事项过多，未能全部移交。其余事项请在待办中接手。")
			return
		}
		b.Pass(b.Matter(matter.Deed{Matter: m.ID}), h.To)
	}
}

// keepSecondResult keeps the result of a dispatcher who clears an alert that somebody else has just cleared.
func keepSecondResult(c *apply.Change, x state.AlertChange) {
	author, _ := kv.Get[state.User](c, table.User.Named(c.Cmd.By))
	if !keepsMatters(c) || !author.Dispatches() || x.Result == "" || state.CheckText(x.Result) != nil {
		return
	}
	b := bookOf(c)
	if m := b.Matter(matter.Deed{Part: x.ID}); m != nil {
		addResult(c, m, x.Result, false)
		closeBook(c, b)
	}
}

// adopt runs when an upgrade is confirmed. It makes matters of all that waits, since the previous release kept none.
func adopt(c *apply.Change, from, _ uint32) {
	if from <= state.PreviousVersion && keepsMatters(c) {
		b := bookOf(c)
		b.FallBehind()
		closeBook(c, b)
	}
}

func retain(c *apply.Change, until state.Millis, limit *int) {
	c.EachUntil(table.MatterEnded, int64(until-1), limit, nil, func(k kv.Key) {
		m, _ := matter.Get(c, k.LastID())
		matter.Delete(c.Overlay, m)
		c.EmitDeleted("matter", m.ID.String())
	})
}

func endedBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.MatterEnded, int64(until-1), limit, nil)
}

func toldClaim(_ toldOp, o apply.Crossing) op.Claim { return o.IfFromNeighbour(op.News) }
