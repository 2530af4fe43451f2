package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// thinMoveSubject declares a dispatcher's changes to the line of a thin link.
func thinMoveSubject() subject {
	return subject{commands: commands{
		command.ThinMove: onCommand[ThinMove]{
			run: (*change).moveOnThinLink, audit: "site.line", class: Passing,
		},
	}}
}

// The values of ThinMove.To.
const (
	MoveForward = "forward" // before everything but calls for help
	MoveLater   = "later"   // it waits for a fast link
	MoveBack    = "normal"  // undoes either
)

// ThinMove moves one of our ops that waits for a site. The queue protects calls for help, because releases may
// differ on what is one.
type ThinMove struct {
	Site fusion.Site `cbor:"1,keyasint"`
	Op   fusion.ID   `cbor:"2,keyasint"`
	To   string      `cbor:"3,keyasint"`
}

// MovedOp is a ThinMove with the op's number in its stream.
type MovedOp struct {
	Move        ThinMove `cbor:"1,keyasint"`
	Incarnation uint64   `cbor:"2,keyasint"`
	Seq         uint64   `cbor:"3,keyasint"`
}

// MaxThinMoves limits the moved ops that still wait.
const MaxThinMoves = 100

func thinMovesKey() kv.Key { return tCircular.Named("M") } // []MovedOp

func (c *change) moveOnThinLink(x ThinMove) error {
	if !slices.Contains([]string{MoveForward, MoveLater, MoveBack}, x.To) {
		return bad("bad_move", "a move is forward, later or normal")
	}
	v := NewView(c.Overlay)
	found := func(err error) bool {
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			c.Fail(err)
		}
		return err == nil
	}
	waits := func(m MovedOp) bool {
		_, err := v.OpAt(m.Move.Site, m.Incarnation, m.Seq)
		return found(err)
	}
	o, err := v.Op(x.Op)
	moved := MovedOp{Move: x, Incarnation: o.Incarnation, Seq: o.SequenceAt(x.Site)}
	if !found(err) || !waits(moved) {
		return missing("not_waiting", "this no longer waits for site %d", x.Site)
	}
	c.target, c.detail = c.peerOf(x.Site).Name+" "+o.Inside().ID.String(), x.To
	list, _ := kv.Get[[]MovedOp](c, thinMovesKey())
	list = slices.DeleteFunc(list, func(m MovedOp) bool {
		return (m.Move.Site == x.Site && m.Move.Op == x.Op) || !waits(m)
	})
	if x.To != MoveBack {
		list = append(list, moved)
	}
	if len(list) > MaxThinMoves {
		return conflict("too_many_moves", "at most %d waiting items can be moved", MaxThinMoves)
	}
	c.Save(thinMovesKey(), list)
	return nil
}

// ThinMoves lists the moves, the oldest first. Some of their ops may have arrived since.
func (v *View) ThinMoves() ([]MovedOp, error) {
	list, _, err := kv.Find[[]MovedOp](v.r, thinMovesKey())
	return list, err
}
