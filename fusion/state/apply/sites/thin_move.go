package sites

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// moveOnThinLink records that a dispatcher has moved an op in the queue for a thin link: forward, to later, or back
// to its normal place. It also forgets the moves of ops that no longer wait.
func moveOnThinLink(c *apply.Change, x state.ThinMove) error {
	if !slices.Contains([]string{state.MoveForward, state.MoveLater, state.MoveBack}, x.To) {
		return refuse.Bad("bad_move", "a move is forward, later or normal")
	}
	v := c.View()
	found := func(err error) bool {
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			c.Fail(err)
		}
		return err == nil
	}
	waits := func(m state.MovedOp) bool {
		_, err := v.OpAt(m.Move.Site, m.Incarnation, m.Seq)
		return found(err)
	}
	o, err := v.Op(x.Op)
	moved := state.MovedOp{Move: x, Incarnation: o.Incarnation, Seq: o.SequenceAt(x.Site)}
	if !found(err) || !waits(moved) {
		return refuse.Missing("not_waiting", "this no longer waits for site %d", x.Site)
	}
	c.Target, c.Detail = c.PeerOf(x.Site).Name+" "+o.Inside().ID.String(), x.To
	list, _ := kv.Get[[]state.MovedOp](c, state.ThinMovesKey())
	list = slices.DeleteFunc(list, func(m state.MovedOp) bool {
		return (m.Move.Site == x.Site && m.Move.Op == x.Op) || !waits(m)
	})
	if x.To != state.MoveBack {
		list = append(list, moved)
	}
	if len(list) > state.MaxThinMoves {
		return refuse.Conflict("too_many_moves", "at most %d waiting items can be moved", state.MaxThinMoves)
	}
	c.Save(state.ThinMovesKey(), list)
	return nil
}
