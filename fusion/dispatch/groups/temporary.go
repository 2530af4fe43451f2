package groups

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Temporaries makes temporary groups.
type Temporaries struct {
	Node   string // this one
	Record state.Record
	Commit *dispatch.Committer
	Now    func() time.Time
}

// Temporary is a request for a temporary group.
type Temporary struct {
	Name    string          `json:"name"`    // the group's name
	Units   []fusion.Number `json:"units"`   // its members
	Groups  []fusion.Number `json:"groups"`  // adds all members of these groups
	Minutes int             `json:"minutes"` // how long the group lasts
	// Partial leaves out those who can't be members, and names them in the reply.
	Partial bool `json:"partial,omitempty"`
	// Alert is the call for help that the group is for. If it has a group already, the units join that one.
	Alert fusion.ID `json:"alert,omitzero"`
	// Sites share the group, so that their people can take part. It excludes Partial and Alert.
	Sites []fusion.Site `json:"sites,omitempty"`
	// Below is like Sites, but includes all sites below them in the tree.
	Below []fusion.Site `json:"below,omitempty"`
}

// TemporaryReply is a new temporary group.
type TemporaryReply struct {
	state.Group
	LeftOut []fusion.Number `json:"left_out,omitempty"` // these aren't members, and get only its orders
}

// MaxMinutes is how long a temporary group may last.
const MaxMinutes = 7 * 24 * 60

// Create makes a temporary group, or adds to an alert's. It needs the right Patch.
func (t *Temporaries) Create(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q Temporary,
) (TemporaryReply, error) {
	if q.Minutes < 1 || q.Minutes > MaxMinutes {
		return TemporaryReply{}, fusion.E(fusion.BadRequest, "bad_minutes", "a temporary group lasts 1 to %d minutes",
			MaxMinutes)
	}
	if q.isShared() && (q.Partial || !q.Alert.IsZero()) {
		return TemporaryReply{}, fusion.E(fusion.BadRequest, "bad_query",
			"sites and below can't be combined with partial or alert")
	}
	reply, err := t.create(ctx, by, id, q)
	if fusion.ReasonOf(err) == "no_leader" && t.isAlone() {
		// The quorum was lost meanwhile, so the group needs one of this node's own numbers.
		return t.create(ctx, by, id, q)
	}
	return reply, err
}

func (q Temporary) isShared() bool { return len(q.Sites)+len(q.Below) > 0 }

func (t *Temporaries) isAlone() bool {
	incarnation, err := state.Look(t.Record, (*state.View).SendingIncarnation)
	return err == nil && state.IsProvisionalIncarnation(incarnation)
}

func (t *Temporaries) create(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q Temporary,
) (TemporaryReply, error) {
	g, units, repeated, err := t.Plan(by, id, q)
	if err != nil {
		return TemporaryReply{}, err
	}
	if !repeated {
		b := t.Commit.Batch(by, id)
		g.Alert = q.Alert
		if isNew := g.Revision == 0; isNew {
			b.Add("group", command.GroupSet, g)
		}
		if q.isShared() {
			b.Add("share", command.GroupShare, state.GroupSharing{Group: g.Number, Sites: q.Sites, Below: q.Below})
		}
		if !q.Partial {
			b.AddMembers(g.Number, units)
		} else if err := t.addPossibleMembers(b, g, units); err != nil {
			return TemporaryReply{}, err
		}
		if err := b.Commit(ctx); err != nil {
			return TemporaryReply{}, err
		}
	}
	return state.Look(t.Record, func(v *state.View) (out TemporaryReply, err error) {
		if q.Partial {
			out.LeftOut = dispatch.Filter(units, func(n fusion.Number) bool {
				_, err := v.Member(g.Number, n)
				return err != nil
			})
		}
		out.Group, err = v.Group(g.Number)
		return out, err
	})
}

// addPossibleMembers adds those of the units to a batch that can be members of a group.
func (t *Temporaries) addPossibleMembers(b *dispatch.Batch, g state.Group, units []fusion.Number) error {
	var leftOut []fusion.Number
	members, err := state.Look(t.Record, func(v *state.View) (members []fusion.Number, _ error) {
		for _, n := range units {
			can, err := v.CanBecomeMember(g.Number, n)
			if err != nil {
				return nil, err
			}
			if can {
				members = append(members, n)
			} else if u, unknown := v.Unit(n); unknown == nil && !u.Revoked {
				leftOut = append(leftOut, n)
			}
		}
		return members, nil
	})
	if err != nil {
		return err
	}
	if len(members)+len(leftOut) > 0 {
		// A command for each wouldn't fit a full group.
		b.Add("members", command.MembersMove,
			state.MembersMove{Units: members, LeftOut: leftOut, To: g.Number, AnyGroup: true})
	}
	return nil
}
