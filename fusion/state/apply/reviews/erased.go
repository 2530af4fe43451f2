package reviews

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// eraseFromTimelines hides a person in the copies that we have gathered, and in the copies of our own timeline: at the
// sites above, and at all that have ever asked.
func eraseFromTimelines(c *apply.Change, n fusion.Number) {
	self := c.Self().Number
	erased := state.ErasedPerson{Site: self, Unit: n, Names: digestsOf(c, n)}
	if state.IsUpgraded(c) {
		noteErasedPerson(c, erased)
	} else {
		noteErasure(c, self)
	}
	holders := tree.SetOf(state.TreeOf(c).Above(self)...)
	for _, k := range kv.Keys(c, askersKey(), kv.NoLimit) {
		holders.Add(k.LastSite())
	}
	for site := range holders.And(state.TreeOf(c).Members).All() {
		if state.IsUpgraded(c) && state.AssumedRelease(c, site).Version > state.PreviousVersion {
			sendTimelineOp(c, op.PersonErased, fusion.Routine, erased, site)
			continue
		}
		// Release 0.4 can only drop our copies whole. It takes an answer to no question as the request for that.
		dropAll := state.TimelineAnswer{Asker: site, Failure: state.CopyErased}
		sendTimelineOp(c, op.TimelineSent, fusion.Routine, dropAll, site)
	}
}

// digestsOf lists the names that a person, who may be deleted already, has had.
func digestsOf(r kv.Source, n fusion.Number) (list []state.NameDigest) {
	u, _ := kv.Get[state.Unit](r, table.Unit.Of(n))
	if u.Name == "" {
		u.Name, _ = kv.Get[string](r, state.FormerOwnerKey(n))
	}
	names := []string{u.Name, state.Unit{Name: u.Name, SelfNamed: true}.Label()}
	past, _ := kv.Get[state.PastNames](r, state.PastNamesKey(n))
	for _, x := range past.Names {
		names = append(names, x.Name)
	}
	for _, name := range names {
		list = append(list, state.DigestOf(name))
	}
	return list
}

func takeErasedPerson(c *apply.Change, x state.ErasedPerson, o *op.Op, _ uint64) error {
	if len(x.Names) > state.MaxErasedNames {
		return refuse.Bad("bad_payload", "an erased person has at most %d names", state.MaxErasedNames)
	}
	if x.Site = o.Origin; !c.FromCopy(o) {
		noteErasedPerson(c, x)
	}
	return nil
}

// noteErasedPerson keeps the names of an earlier note, since a repeated erasure no longer finds them.
func noteErasedPerson(c *apply.Change, x state.ErasedPerson) {
	if !kv.Any(c, state.TimelinesKey()) {
		return
	}
	if first, there := kv.Get[state.ErasedPerson](c, erasedPersonKey(x)); there {
		x.Names = first.Names
	}
	x.At = c.At()
	c.Save(erasedPersonKey(x), x)
}

// keepErasedFor is the least time for which an erased person is noted. A copy may be on its way, and is then spared by
// retention for a while.
const keepErasedFor = state.Millis(30 * 24 * 3600e3)

// outdatedErasedPeople lists the people whose copies have all expired.
func outdatedErasedPeople(r kv.Source, x state.ExpireChange) []state.ErasedPerson {
	return slices.DeleteFunc(kv.List[state.ErasedPerson](r, state.ErasedPeopleKey()), func(p state.ErasedPerson) bool {
		return p.At >= min(state.CopyCutOff(r, x, false), x.Now)-keepErasedFor
	})
}

func forgetErasedPeople(c *apply.Change, x state.ExpireChange, limit *int) {
	for _, p := range outdatedErasedPeople(c, x) {
		if *limit > 0 && c.Roomy() {
			c.Delete(erasedPersonKey(p))
			*limit--
		}
	}
}

func erasedPersonKey(x state.ErasedPerson) kv.Key {
	return state.ErasedPeopleKey().Site(x.Site).Number(x.Unit)
}
