package dutyroom

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// Matters takes, passes on and ends matters. A matter is named by its ID, or by that of one of its parts.
type Matters struct {
	Commit   *dispatch.Committer
	Viewer   *dispatch.Viewer
	Alerts   *dispatch.Alerts
	Receipts *dispatch.Receipts
	Now      func() time.Time
}

// SeesMatter reports whether a matter is shown: to dispatchers, and to the person whom it is about.
func SeesMatter(vis *dispatch.Visibility, m matter.Matter) bool {
	return vis.SeesAll() || (m.Unit != 0 && vis.IsOwn(m.Unit))
}

// look reads the matters as the queue shows them.
func look[T any](
	ms *Matters, by *dispatch.Actor, read func(*state.View, *dispatch.Visibility) (T, error),
) (T, error) {
	return dispatch.Look(ms.Viewer, by, func(v *state.View, vis *dispatch.Visibility) (none T, err error) {
		if v, err = matter.Current(v, state.MillisOf(ms.Now()), nil); err != nil {
			return none, err
		}
		return read(v, vis)
	})
}

// Get returns a matter that the actor may see.
func (ms *Matters) Get(_ context.Context, by *dispatch.Actor, id fusion.ID) (wire.Matter, error) {
	return look(ms, by, func(v *state.View, vis *dispatch.Visibility) (wire.Matter, error) {
		m, err := matter.Find(v, id)
		if err == nil && !SeesMatter(vis, m) {
			return wire.Matter{}, fusion.E(fusion.NotFound, "matter_unknown", "no matter %s", id)
		}
		return withNames(v, m), err
	})
}

// Own lists the open matters about the actor: the real one, and that of the present exercise.
func (ms *Matters) Own(by *dispatch.Actor) ([]wire.Matter, error) {
	return look(ms, by, func(v *state.View, _ *dispatch.Visibility) ([]wire.Matter, error) {
		site, err := v.Site()
		if err != nil {
			return nil, err
		}
		return kv.Ask(v.Reader(), func(r kv.Source) (list []wire.Matter) {
			for _, exercise := range slices.Compact([]string{"", site.Exercise}) {
				about := matter.AboutPerson(by.Unit.Number, "", "", fusion.ID{}, exercise)
				if m, open := matter.OpenAbout(r, about); open && m.Kind.RisksLife() {
					list = append(list, withNames(v, m))
				}
			}
			return list
		})
	})
}

// Ended lists the matters that have ended, the latest first. If before isn't zero, it continues after that one.
func (ms *Matters) Ended(by *dispatch.Actor, before fusion.ID, limit int) ([]wire.Matter, error) {
	return look(ms, by, func(v *state.View, _ *dispatch.Visibility) ([]wire.Matter, error) {
		return kv.Ask(v.Reader(), func(r kv.Source) (list []wire.Matter) {
			later, there := matter.Get(r, before)
			if there || before.IsZero() { // otherwise retention has come that far
				for _, m := range matter.EndedBefore(r, later, limit) {
					list = append(list, withNames(v, m))
				}
			}
			return list
		})
	})
}

func withNames(v *state.View, m matter.Matter) wire.Matter {
	x := wire.Matter{Matter: m, Names: map[string]string{}}
	if m.TakenBy != "" {
		x.Names[m.TakenBy] = matter.NameOf(v, m.FarNames, m.TakenBy)
	}
	for _, r := range m.Results {
		x.Names[r.By] = matter.NameOf(v, m.FarNames, r.By)
	}
	return x
}

// Take takes a matter, with all that has come in it up to a count of news. If somebody else was first, it stays theirs.
func (ms *Matters) Take(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.MatterTaking,
) (wire.Matter, error) {
	m, err := ms.Get(ctx, by, id)
	if err != nil || m.State == matter.Ended {
		return m, err
	}
	news := cmp.Or(q.News, m.News)
	if !state.Upgraded(ms.Commit.Record) {
		return ms.takeUnstored(ctx, by, request, m, news)
	}
	// The matter's own command comes first, since reading its last part may end it.
	err = ms.Commit.Propose(ctx, by, request, command.MatterTake, m.Deed(news))
	return ms.after(ctx, by, m, errors.Join(err, ms.takeParts(ctx, by, request, m.Parts, news)))
}

// takeParts takes each part by its own command, so that its sender is told as usual. A failed part doesn't keep the
// others waiting.
func (ms *Matters) takeParts(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, parts []matter.Part, news int,
) (failed error) {
	for _, p := range parts {
		if p.N > news || !p.Unread {
			continue
		}
		err := ms.takePart(ctx, by, request.Derive(p.ID.String()), p)
		if fault := fusion.FaultOf(err); err != nil && fault != fusion.Conflict && fault != fusion.NotFound {
			failed = cmp.Or(failed, err) // those two mean that the part has changed meanwhile
		}
	}
	return failed
}

func (ms *Matters) takePart(ctx context.Context, by *dispatch.Actor, id fusion.ID, p matter.Part) (err error) {
	switch {
	case p.Object == matter.AlertObject:
		_, err = ms.Alerts.Take(ctx, by, id, state.AlertChange{ID: p.ID})
	case p.Object == matter.ReportObject:
		err = ms.Commit.Propose(ctx, by, id, command.ReportReceive, state.ReportReceiving{ID: p.ID})
	case p.Kind == matter.Plea || p.Kind == matter.Text || ms.isForDutyRoom(p):
		err = ms.Receipts.ReadAtDesk(ctx, by, id, p.ID)
	case p.Kind == matter.Support:
		status, _ := state.Find(ms.Commit.Record, (*state.View).PersonStatus, p.Unit)
		err = ms.Commit.Propose(ctx, by, id, command.SupportHandle, state.SupportHandling{Unit: p.Unit, At: status.At})
	}
	return err
}

func (ms *Matters) isForDutyRoom(p matter.Part) bool {
	m, _ := state.Find(ms.Commit.Record, (*state.View).Message, p.ID)
	return m.DutyRoom
}

// after returns a matter as a deed has left it. One that needed only reading is gone then.
func (ms *Matters) after(ctx context.Context, by *dispatch.Actor, m wire.Matter, err error) (wire.Matter, error) {
	if err != nil {
		return wire.Matter{}, err
	}
	now, err := ms.Get(ctx, by, m.ID)
	if fusion.FaultOf(err) == fusion.NotFound {
		m.State, m.Ended = matter.Ended, state.MillisOf(ms.Now())
		return m, nil
	}
	return now, err
}

// Pass passes a matter to another dispatcher, or to the actor.
func (ms *Matters) Pass(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.MatterPassing,
) (wire.Matter, error) {
	m, err := ms.Get(ctx, by, id)
	if err != nil {
		return m, err
	}
	deed := m.Deed(0)
	deed.To = cmp.Or(q.To, by.User.Name)
	return ms.after(ctx, by, m, ms.Commit.Propose(ctx, by, request, command.MatterPass, deed))
}

// End ends a matter with a result, unless something has come that the actor hasn't seen.
func (ms *Matters) End(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.MatterEnding,
) (wire.Matter, error) {
	m, err := ms.Get(ctx, by, id)
	if err = cmp.Or(err, state.CheckText(q.Result), m.CheckSeen(q.News)); err != nil {
		return wire.Matter{}, err
	}
	if err := ms.takeParts(ctx, by, request, m.Parts, q.News); err != nil {
		return wire.Matter{}, err
	}
	if !state.Upgraded(ms.Commit.Record) {
		return ms.endUnstored(ctx, by, request, m, q.Result)
	}
	deed := m.Deed(q.News)
	deed.Result = q.Result
	return ms.after(ctx, by, m, ms.Commit.Propose(ctx, by, request, command.MatterEnd, deed))
}

// SaySafe tells the dispatchers that the actor, who has called for help, is safe.
func (ms *Matters) SaySafe(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, _ struct{},
) (wire.Matter, error) {
	m, err := ms.Get(ctx, by, id)
	if err == nil && m.Unit != by.Unit.Number {
		err = fusion.E(fusion.NotAllowed, "not_yours", "only the caller can say that they are safe")
	}
	if err != nil {
		return wire.Matter{}, err
	}
	return ms.after(ctx, by, m, ms.Commit.Propose(ctx, by, request, command.MatterSafe, m.Deed(0)))
}
