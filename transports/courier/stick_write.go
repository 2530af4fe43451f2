package courier

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/envelope"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// perEnvelopes is the octets of letters after which another relay.Envelopes begins.
const perEnvelopes = 256 << 10

// Write writes what some sites are owed, as far as it fits into room octets: the letters by urgency, then their
// files. It returns lines for people about what is on the stick, and what isn't.
func (s Stick) Write(ctx context.Context, w *Writer, to []state.Peer, room int64) (summary string, _ error) {
	x := &writing{Stick: s, w: w}
	if err := x.readTree(); err != nil {
		return "", err
	}
	all, err := x.owed(ctx, to)
	if err != nil {
		return "", err
	}
	sortByUrgency(all)
	weighed := newScale(len(x.boxes), x.who.Old.Len(), len(to))
	loaded, left, used := weighed.split(all, room)
	if len(loaded) == 0 && len(left) > 0 {
		return "", noRoom(weighed.octets, room)
	}
	if err := x.writeLetters(ctx, to, loaded); err != nil {
		return "", err
	}
	files := &fileScale{room: room - used}
	if len(left) > 0 { // no photo takes the place of a letter
		files.room = 0
	}
	if err := x.writeFiles(ctx, to, all, files); err != nil {
		return "", err
	}
	if len(left)+files.left > 0 {
		what := fmt.Sprintf("%d letters (%s) and %d attachments and recordings", len(left), kinds(left), files.left)
		x.summary.WriteString(TooSmall(what, weighed.octets+files.octets, room))
	}
	return x.summary.String(), nil
}

// writing is the state of one Write.
type writing struct {
	Stick
	w       *Writer
	who     queue.Readership
	boxes   map[fusion.Site][]byte // of the members
	summary strings.Builder
}

func (x *writing) readTree() error {
	return x.Record.View(func(v *state.View) error {
		t, err1 := v.Tree()
		old, err2 := v.WithoutEnvelopes()
		entries, err3 := v.TreeSites()
		peers, err4 := v.Peers()
		x.who, x.boxes = queue.Readership{Tree: t, Old: old}, make(map[fusion.Site][]byte)
		for _, e := range entries {
			if e.Box != (tree.Key{}) {
				x.boxes[e.Site] = e.Box[:]
			}
		}
		for _, p := range peers {
			if p.Cut != 0 {
				delete(x.boxes, p.Site)
			}
		}
		return cmp.Or(err1, err2, err3, err4)
	})
}

// owed lists the letters for the receivers, and those that any member may pass on.
func (x *writing) owed(ctx context.Context, to []state.Peer) (all []cargo, _ error) {
	var receivers []fusion.Site
	for _, p := range to {
		receivers = append(receivers, p.Site)
	}
	shared, err := x.Relay.ForMembers(tree.SetOf(receivers...))
	if err != nil {
		return nil, err
	}
	for _, dest := range append(shared.Minus(tree.SetOf(receivers...)).List(), receivers...) {
		letters, err := x.Relay.OwedTo(ctx, dest, x.who)
		if err != nil {
			return nil, err
		}
		named := slices.Contains(receivers, dest)
		for _, letter := range letters {
			all = append(all, cargo{StickLetter: letter, direct: named && !letter.Readers.Bypass, shared: shared.Has(dest)})
		}
	}
	return all, nil
}

func filter(all []cargo, keep func(*cargo) bool) (list []cargo) {
	for i := range all {
		if keep(&all[i]) {
			list = append(list, all[i])
		}
	}
	return list
}

func directTo(s fusion.Site) func(*cargo) bool {
	return func(x *cargo) bool { return x.direct && x.Dest == s }
}

func (x *writing) writeLetters(ctx context.Context, to []state.Peer, loaded []cargo) error {
	for _, p := range to {
		own := filter(loaded, directTo(p.Site))
		if err := x.w.For(p.Site, p.Box); err != nil {
			return err
		}
		if err := x.eachBundle(ctx, own, x.addPlain); err != nil {
			return err
		}
		fmt.Fprintf(&x.summary, "for site %d %s: %d bundles (%s)\n", p.Site, p.Name, len(own), kinds(own))
	}
	shared := filter(loaded, func(c *cargo) bool { return c.isPlain() || c.isSealed() })
	if len(shared) == 0 {
		return nil
	}
	fmt.Fprintf(&x.summary, "any member of the tree can take or pass on %d letters (%s)\n", len(shared), kinds(shared))
	sealed := filter(shared, (*cargo).isSealed)
	if err := x.writeForMembers(ctx, x.boxes, filter(shared, (*cargo).isPlain)); err != nil {
		return err
	}
	if err := x.writeEnvelopes(ctx, sealed); err != nil {
		return err
	}
	// A site that can't pass on an envelope must still pass on a call for help.
	help, old := filter(sealed, (*cargo).isHelp), maps.Clone(x.boxes)
	maps.DeleteFunc(old, func(s fusion.Site, _ []byte) bool { return !x.who.Old.Has(s) })
	if len(help) == 0 || len(old) == 0 {
		return nil
	}
	return x.writeForMembers(ctx, old, help)
}

func (x *writing) addPlain(_ *cargo, bundle []byte) error { return x.w.Add(bundle) }

// eachBundle skips the letters that were acknowledged meanwhile.
func (x *writing) eachBundle(ctx context.Context, letters []cargo, f func(*cargo, []byte) error) error {
	for i := range letters {
		data, err := x.Relay.Bundle(letters[i].Key)
		if err = cmp.Or(err, ctx.Err()); err == nil && data != nil {
			err = f(&letters[i], data)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (x *writing) writeForMembers(ctx context.Context, boxes map[fusion.Site][]byte, letters []cargo) error {
	if err := x.w.ForMembers(boxes); err != nil {
		return err
	}
	return x.eachBundle(ctx, letters, x.addPlain)
}

// writeEnvelopes writes the letters with the same readers together, beginning with those of the most urgent one.
func (x *writing) writeEnvelopes(ctx context.Context, letters []cargo) error {
	var order []tree.Set
	byReaders := make(map[tree.Set][]cargo)
	for _, c := range letters {
		if byReaders[c.Readers.Sites] == nil {
			order = append(order, c.Readers.Sites)
		}
		byReaders[c.Readers.Sites] = append(byReaders[c.Readers.Sites], c)
	}
	err := x.w.BeginEnvelopes()
	for _, readers := range order {
		if err == nil {
			err = x.seal(ctx, readers, byReaders[readers])
		}
	}
	return err
}

func (x *writing) seal(ctx context.Context, readers tree.Set, letters []cargo) error {
	key, e, octets := envelope.NewKey(), relay.Envelopes{Keys: make(map[fusion.Site][]byte)}, 0
	for s := range readers.All() {
		// A reader that was cut out, or has a bad key, mustn't keep the letters from the others.
		if wrapped, err := key.WrapFor(x.boxes[s]); err == nil {
			e.Keys[s] = wrapped
		}
	}
	flush := func() error {
		data, err := command.Marshal(e)
		if err != nil || len(e.Letters) == 0 {
			return err
		}
		e.Letters, octets = nil, 0
		return x.w.Add(data)
	}
	err := x.eachBundle(ctx, letters, func(c *cargo, bundle []byte) error {
		e.Letters = append(e.Letters, c.sealedAs(key.Seal(bundle)))
		if octets += c.Octets; octets > perEnvelopes {
			return flush()
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

func (x *cargo) sealedAs(sealed []byte) relay.SealedLetter {
	id := sha256.Sum256(fmt.Appendf(nil, "letter %d %d %d %d", x.Author, x.Incarnation, x.Dest, x.Seq))
	class := x.Claim.Class
	if class == op.Sum { // only its author could replace it by a newer one
		class = op.Words
	}
	return relay.SealedLetter{ID: fusion.ID(id[:len(fusion.ID{})]), Dest: x.Dest, Precedence: x.Precedence, Class: class,
		Lifetime: x.Lifetime, Sealed: sealed}
}

// writeFiles writes the attachments and recordings, which only a letter's destination gets.
func (x *writing) writeFiles(ctx context.Context, to []state.Peer, all []cargo, files *fileScale) error {
	for _, p := range to {
		var keys []queue.Key
		for _, c := range filter(all, directTo(p.Site)) {
			keys = append(keys, c.Key)
		}
		if err := x.w.For(p.Site, p.Box); err != nil {
			return err
		}
		if err := x.Relay.ExportContents(ctx, p.Site, keys, files, x.w.Add); err != nil {
			return err
		}
	}
	return nil
}

// fileScale selects the whole files that fit. It implements relay.ContentSelection.
type fileScale struct {
	room   int64 // octets that are still free
	octets int64 // of all files
	left   int   // files that didn't fit
}

func (f *fileScale) fits(octets int64) bool {
	octets = withPackets(octets+octets/1024) + 2*packetOverhead // with the bundles around its pieces
	if f.octets += octets; octets > f.room {
		return false
	}
	f.room -= octets
	return true
}

func (f *fileScale) Content(_ queue.Hash, octets int64) bool {
	fits := f.fits(octets)
	if !fits {
		f.left++
	}
	return fits
}

func (f *fileScale) Lacks(_ uint64, octets int) bool { return f.fits(int64(octets)) }
