package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Rules answers the few queries that need the code of commands and ops, which is in state/apply. The machine
// implements it, so a program that only uses this package's types doesn't link that code.
type Rules interface {
	DecodeEvent(r kv.Source, k kv.Key, kind string, data []byte) any
	WorthOf(r kv.Source, object fusion.ID) (w FileWorth, there bool)
	ExpireDue(r kv.Source, x ExpireChange) bool
	ExpireBacklog(r kv.Source, x ExpireChange, limit int) int
	Claim(r kv.Source, o *op.Op, to fusion.Site) op.Claim
	PleasIn(v *View, refused RelayTaking) ([]Message, error)
	WithRelayed(r kv.Reader, m Message) (*View, error)
	After(r kv.Reader, commands []command.Command) (*View, error)
}

// PleasIn returns the calls for help to this site among letters that were refused because the disk is full. The
// reserve is the disk's last free space, for urgent commands. A letter that may use more of it than its whole batch
// is left out, since it is tried again separately.
func (v *View) PleasIn(refused RelayTaking) ([]Message, error) { return v.rules.PleasIn(v, refused) }

// Claim returns what an op for a site asks of a thin link. Claims aren't stored, so a release may change them.
func (v *View) Claim(o *op.Op, to fusion.Site) (op.Claim, error) {
	return kv.Ask(v.r, func(r kv.Source) op.Claim { return v.rules.Claim(r, o, to) })
}

// WithRelayed returns a view in which a message is queued for other sites, as if it were sent. The record is unchanged.
func (v *View) WithRelayed(m Message) (*View, error) { return v.rules.WithRelayed(v.r, m) }

// After returns a view in which some commands are applied, or their refusal. The record is unchanged.
func (v *View) After(commands []command.Command) (*View, error) { return v.rules.After(v.r, commands) }

// ExpireDue reports whether an Expire would find anything to do, so that an idle site writes nothing.
func (v *View) ExpireDue(x ExpireChange) (bool, error) {
	x.Jumps = v.Jumps
	return kv.Ask(v.r, func(r kv.Source) bool { return v.rules.ExpireDue(r, x) })
}

// ExpireBacklog counts the objects that retention is due to delete, up to a limit. A kind of object that can't be
// counted adds one.
func (v *View) ExpireBacklog(x ExpireChange, limit int) (int, error) {
	x.Jumps = v.Jumps
	return kv.Ask(v.r, func(r kv.Source) int { return v.rules.ExpireBacklog(r, x, limit) })
}
