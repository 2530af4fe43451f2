package apply_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

func siteKey(s fusion.Site) op.Key {
	return op.Key(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(s)}, ed25519.SeedSize)))
}

func peer(s fusion.Site) state.Peer {
	return state.Peer{Site: s, Name: fmt.Sprint("站", s), CA: []byte{1}, Key: ed25519.PrivateKey(siteKey(s)).Public().(ed25519.PublicKey)}
}

// federated returns site N with units N0001 to N0003 and group N0100, which has enrolled the other sites.
func federated(t testing.TB, self fusion.Site, others ...fusion.Site) *site {
	s := federatedAt(t, state.ClusterVersion, self, others...)
	for _, o := range others { // each may become its child
		s.do(command.SiteAdopt, state.PeerKey{Site: o})
	}
	return s
}

// federatedAt is federated for a site at a cluster version, which has adopted nobody.
func federatedAt(t testing.TB, version uint32, self fusion.Site, others ...fusion.Site) *site {
	s := newSiteAt(t, version)
	s.commandCount = uint64(self) << 24 // keeps the sites' request IDs apart
	s.do(command.SiteSet, state.Site{Number: self, Name: fmt.Sprint("站", self), Realm: "guantong", Incarnation: 1<<32 | uint64(self)})
	for i := range 3 {
		s.do(command.UnitSet, state.Unit{Number: fusion.NewNumber(self, uint16(1+i)), Name: fmt.Sprint("终端", i), Kind: state.PersonUnit})
	}
	s.do(command.GroupSet, state.Group{Number: fusion.NewNumber(self, 100), Name: "指挥", Kind: state.TalkGroup, Precedence: fusion.Routine})
	for _, o := range others {
		s.do(command.PeerSet, peer(o))
	}
	return s
}

func (s *site) number() fusion.Site { return must[state.Site](s.t)(s.view().Site()).Number }

// owed lists all letters that a site would send to another one now: ops, voids, and the acknowledgement of
// what it got.
func (s *site) owed(dest fusion.Site) [][]byte {
	s.t.Helper()
	v, self := s.view(), s.number()
	var out [][]byte
	seal := func(c op.Content) { out = append(out, must[[]byte](s.t)(op.Seal(c, siteKey(self)))) }
	for _, st := range must[[]ledger.Stream](s.t)(v.Streams(dest)) {
		for _, e := range must[[]ledger.Outgoing](s.t)(v.Outgoing(dest, st.Incarnation, 0, 1<<20)) {
			o := must[op.Op](s.t)(v.OpAt(dest, st.Incarnation, e.Seq))
			seal(&o)
		}
		if len(st.Voids) > 0 {
			seal(&op.Void{Origin: self, Incarnation: st.Incarnation, Dest: dest, Numbers: st.Voids})
		}
	}
	boxes := must[[]ledger.Inbox](s.t)(v.Inboxes(dest))
	if len(boxes) == 0 {
		boxes = append(boxes, ledger.Inbox{Origin: dest})
	}
	for _, b := range boxes {
		seal(&op.Ack{By: self, Origin: dest, Incarnation: b.Incarnation, Numbers: b.Taken, ByIncarnation: must[state.Site](s.t)(v.Site()).Incarnation})
	}
	return out
}

// take applies letters from a neighbour. Without letters it applies one empty RelayTake.
func (s *site) take(from fusion.Site, letters ...[]byte) {
	batches := [][][]byte{nil}
	if len(letters) > 0 {
		batches = slices.Collect(slices.Chunk(letters, 100))
	}
	for _, part := range batches {
		x := state.RelayTaking{From: from}
		for _, l := range part {
			x.Letters = append(x.Letters, state.RelayLetter{Dest: s.number(), Data: l})
		}
		s.do(command.RelayTake, x)
	}
}

// exchange delivers letters in both directions until neither site owes anything.
func exchange(a, b *site) {
	for range 4 {
		b.take(a.number(), a.owed(b.number())...)
		a.take(b.number(), b.owed(a.number())...)
	}
}

// share sets the sites with which site N shares its group N0100.
func share(a *site, with ...fusion.Site) {
	a.do(command.GroupShare, state.GroupSharing{Group: fusion.NewNumber(a.number(), 100), Sites: with})
}

func TestAMessageInASharedGroupReachesTheOtherSiteAndItsReceiptComesBack(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	id := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "水位上涨", Precedence: fusion.Flash})
	if c := must[[]state.Carriage](t)(a.view().Carriages(id)); len(c) != 1 || c[0].State != state.Waiting || c[0].Site != 2 {
		t.Fatalf("before: %+v", c)
	}
	exchange(a, b)
	m := must[state.Message](t)(b.view().Message(id))
	if m.Text != "水位上涨" || m.By != "zhang@1" || m.From != 10001 || m.Precedence != fusion.Flash {
		t.Fatalf("%+v", m)
	}
	if u := must[state.Unit](t)(b.view().Unit(10001)); u.Name != "终端0" {
		t.Fatalf("%+v", u)
	}
	if c := must[[]state.Carriage](t)(a.view().Carriages(id)); c[0].State != state.Arrived {
		t.Fatalf("after: %+v", c)
	}
	b.do(command.MemberSet, state.Member{Group: 10100, Unit: 20001})
	b.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: 20001, State: state.Delivered})
	b.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: 20001, State: state.Read})
	exchange(a, b)
	r := must[state.Receipt](t)(a.view().Receipt(id, 20001))
	if r.State != state.Read || len(r.Steps) != 2 || r.Steps[1].By != "zhang@2" {
		t.Fatalf("%+v", r)
	}
	for _, st := range append(must[[]ledger.Stream](t)(a.view().Streams(2)), must[[]ledger.Stream](t)(b.view().Streams(1))...) {
		if st.Count != 0 || st.Size != 0 || st.Acked.Whole() != st.Last || len(st.Voids) != 0 {
			t.Errorf("something is still owed: %+v", st)
		}
	}
}

func TestOpsComeInAnyOrderAndTwice(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		a, b := federated(t, 1, 2), federated(t, 2, 1)
		share(a, 2)
		var ids []fusion.ID
		n := rapid.IntRange(1, 6).Draw(rt, "messages")
		for i := range n {
			ids = append(ids, a.do(command.MessagePost, state.Message{From: fusion.Number(10001 + i%3), To: []fusion.Number{10100}, Text: fmt.Sprint("第", i), Precedence: fusion.Precedence(i % 5)}))
		}
		if rapid.Bool().Draw(rt, "a unit changes") {
			u := must[state.Unit](t)(a.view().Unit(10001))
			u.Name = "换名"
			a.do(command.UnitSet, u)
		}
		letters := a.owed(2)
		for _, l := range rapid.Permutation(append(slices.Clone(letters), letters...)).Draw(rt, "order") {
			b.take(1, l)
		}
		for i, id := range ids {
			if m, err := b.view().Message(id); err != nil || m.Text != fmt.Sprint("第", i) {
				rt.Fatalf("message %d: %+v, %v", i, m, err)
			}
		}
		if got := must[[]state.Message](t)(b.view().Messages(state.MessageFilter{})); len(got) != n {
			rt.Fatalf("%d messages came of %d", len(got), n)
		}
		if u := must[state.Unit](t)(b.view().Unit(10001)); u.Name != must[state.Unit](t)(a.view().Unit(10001)).Name {
			rt.Fatalf("%+v", u)
		}
		if blocked := must[int](t)(b.view().Blocked(1)); blocked != 0 {
			rt.Fatalf("%d still wait", blocked)
		}
		exchange(a, b)
		if st := must[[]ledger.Stream](t)(a.view().Streams(2)); st[0].Count != 0 || st[0].Acked.Whole() != st[0].Last {
			rt.Fatalf("%+v", st)
		}
	})
}

func TestManyThatWaitAreTakenUpInSeveralCommands(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	const n = 250
	text := bytes.Repeat([]byte("水位上涨请立即转移大坝南岸三号公路桥封闭"), 12)
	for i := range n {
		a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: fmt.Sprint(i, string(text)), Precedence: fusion.Routine})
	}
	letters := a.owed(2)
	slices.Reverse(letters) // objects arrive after the ops that refer to them
	for chunk := range slices.Chunk(letters, 50) {
		b.take(1, chunk...)
	}
	rounds := 0
	for must[bool](t)(b.view().Unblocked()) {
		b.take(1)
		rounds++
	}
	got := must[[]state.Message](t)(b.view().Messages(state.MessageFilter{Limit: 1000}))
	if len(got) != n || rounds == 0 {
		t.Fatalf("%d messages of %d after %d rounds", len(got), n, rounds)
	}
}

func TestASiteSpeaksForItselfAlone(t *testing.T) {
	a, b := federated(t, 1, 2, 3), federated(t, 2, 1, 3)
	share(a, 2)
	exchange(a, b)
	before := must[uint64](t)(b.view().LastEvent())
	// Site 3 forges ops about the units and the group of others. The last op is corrupt.
	for i, o := range []op.Op{
		{Type: op.UnitDefined, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: 20001, 2: "假", 3: "person"}))},
		{Type: op.UnitDefined, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: 10001, 2: "假", 3: "person"}))},
		{Type: op.GroupDefined, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: 10100, 2: "假", 3: "talk", 8: []int{2, 3}}))},
		{Type: op.GroupGone, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: 10100}))},
		{Type: op.MessageSent, Payload: must[[]byte](t)(op.MarshalPayload(map[int]any{1: 10001, 3: []int{10100}, 4: "假"}))},
		{Type: op.MessageSent, Payload: []byte{0xff}},
	} {
		o.ID, o.Origin, o.Incarnation, o.Version = fusion.ID{0xaa, byte(i)}, 3, 1, 1
		o.Audience = []op.Sequence{{Site: 2, Seq: uint64(i + 1)}}
		b.take(3, must[[]byte](t)(op.Seal(&o, siteKey(3))))
	}
	in := must[ledger.Inbox](t)(b.view().Inbox(3, 1))
	if in.Refused != 6 || in.Applied != 0 || in.Taken.Whole() != 6 {
		t.Errorf("%+v", in)
	}
	for _, e := range must[[]state.Event](t)(b.view().Events(before, 0)) {
		if e.Type != "peer" {
			t.Errorf("a refused op caused an event: %+v", e)
		}
	}
	b.refused("foreign_definition", command.GroupDelete, state.NumberKey{Number: 10100})
	b.refused("foreign_definition", command.GroupShare, state.GroupSharing{Group: 10100})
}

func TestWhatIsNotKnownYetIsKeptAndAcknowledged(t *testing.T) {
	b := federated(t, 2, 1)
	const unknownType, emptyCBORMap = 999, 0xa0
	o := op.Op{ID: fusion.ID{1}, Origin: 1, Incarnation: 1, Type: unknownType, Version: 1,
		Audience: []op.Sequence{{Site: 2, Seq: 1}}, Payload: []byte{emptyCBORMap}}
	b.take(1, must[[]byte](t)(op.Seal(&o, siteKey(1))))
	if in := must[ledger.Inbox](t)(b.view().Inbox(1, 1)); in.Taken.Whole() != 1 || must[int](t)(b.view().Blocked(1)) != 1 {
		t.Errorf("%+v", in)
	}
}

func TestOfASiteThatWasCutOutNothingIsTakenAnyMore(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	id := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "早", Precedence: fusion.Routine})
	letters := a.owed(2)
	b.do(command.PeerCut, state.PeerKey{Site: 1})
	b.take(1, letters...)
	if _, err := b.view().Message(id); err == nil {
		t.Error("a message of the cut-out site was accepted")
	}
	// Nothing is kept for a cut-out site or sent to it, either.
	a.do(command.PeerCut, state.PeerKey{Site: 2})
	a.do(command.Expire, state.ExpireChange{Now: state.Millis(a.now)})
	if got := must[[]ledger.Outgoing](t)(a.view().Outgoing(2, 1<<32|1, 0, 10)); len(got) != 0 {
		t.Errorf("something is still kept for it: %+v", got)
	}
	later := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "晚", Precedence: fusion.Routine})
	if c := must[[]state.Carriage](t)(a.view().Carriages(later)); len(c) != 0 {
		t.Errorf("something is sent to it: %+v", c)
	}
}

func TestAFullStoreGivesUpTheLowestAndLargestAndNeverFlash(t *testing.T) {
	a := newSite(t)
	a.do(command.SiteSet, state.Site{Number: 1, Name: "站", Realm: "guantong", Incarnation: 1})
	a.do(command.UnitSet, state.Unit{Number: 10001, Name: "终端", Kind: state.PersonUnit})
	a.do(command.GroupSet, state.Group{Number: 10100, Name: "指挥", Kind: state.TalkGroup, Precedence: fusion.Routine})
	p := peer(2)
	p.Store = 3000
	a.do(command.PeerSet, p)
	share(a, 2)
	send := func(level fusion.Precedence, size int) fusion.ID {
		return a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: string(bytes.Repeat([]byte("x"), size)), Precedence: level})
	}
	small, large, urgent := send(fusion.Routine, 100), send(fusion.Routine, 900), send(fusion.Priority, 900)
	flash := []fusion.ID{send(fusion.Flash, 900), send(fusion.Flash, 900), send(fusion.FlashOverride, 900)}
	carriage := func(id fusion.ID) state.CarriageState {
		return must[[]state.Carriage](t)(a.view().Carriages(id))[0].State
	}
	if carriage(large) != state.GivenUp || carriage(small) != state.GivenUp || carriage(urgent) != state.GivenUp {
		t.Errorf("small %s, large %s, priority %s", carriage(small), carriage(large), carriage(urgent))
	}
	for _, id := range flash {
		if carriage(id) != state.Waiting {
			t.Errorf("flash is %s", carriage(id))
		}
	}
	if st := must[[]ledger.Stream](t)(a.view().Streams(2))[0]; st.Voids.Count() < 3 {
		t.Errorf("%+v", st)
	}
	last := send(fusion.Routine, 10)
	if carriage(last) != state.GivenUp {
		t.Errorf("a message for which there is no room is %s", carriage(last))
	}
}

func TestAnOpOutOfLifetimeBecomesAVoidAndTheRangeCloses(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	id := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "短", Precedence: fusion.Routine, Lifetime: 5})
	a.now += 10_000
	a.do(command.Expire, state.ExpireChange{Now: state.Millis(a.now)})
	if c := must[[]state.Carriage](t)(a.view().Carriages(id)); c[0].State != state.ExpiredThere {
		t.Fatalf("%+v", c)
	}
	exchange(a, b)
	if st := must[[]ledger.Stream](t)(a.view().Streams(2))[0]; st.Acked.Whole() != st.Last || len(st.Voids) != 0 || st.Count != 0 {
		t.Errorf("%+v", st)
	}
}

func TestAcknowledgementsOfWhatWasNeverSentAreNotBelieved(t *testing.T) {
	a := federated(t, 1, 2)
	share(a, 2)
	a.take(2, must[[]byte](t)(op.Seal(&op.Ack{By: 2, Origin: 1, Incarnation: 1<<32 | 1, Numbers: op.Span(1, 1<<40)}, siteKey(2))))
	id := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "后", Precedence: fusion.Routine})
	if c := must[[]state.Carriage](t)(a.view().Carriages(id)); c[0].State != state.Waiting {
		t.Errorf("%+v", c)
	}
}

func TestAMessageToAUnitOfAnotherSiteGoesThereAlone(t *testing.T) {
	a, b := federated(t, 1, 2, 3), federated(t, 2, 1)
	share(a, 2)
	b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{20002}, Text: "内部", Precedence: fusion.Routine})
	exchange(a, b)
	b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: "外部", Precedence: fusion.Routine})
	exchange(a, b)
	id := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{20001}, Text: "单发", Precedence: fusion.Routine})
	if got := must[[]state.Carriage](t)(a.view().Carriages(id)); len(got) != 1 || got[0].Site != 2 {
		t.Fatalf("%+v", got)
	}
	exchange(a, b)
	if r := must[state.Receipt](t)(b.view().Receipt(id, 20001)); r.State != state.Accepted {
		t.Errorf("%+v", r)
	}
	if got := must[[]state.Message](t)(a.view().Messages(state.MessageFilter{})); len(got) != 2 {
		t.Errorf("site 1 has %d messages: what goes on inside site 2 is none of its business", len(got))
	}
}

func TestALetterForAnotherSiteIsKeptUntilTheNextOneHasIt(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	share(a, 2)
	id := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "绕行", Precedence: fusion.Routine})
	var x state.RelayTaking
	for _, l := range a.owed(2) {
		x.Letters = append(x.Letters, state.RelayLetter{Dest: 2, Data: l})
	}
	x.From = 1
	c.do(command.RelayTake, x)
	c.do(command.RelayTake, x)
	transits := must[[]ledger.Transit](t)(c.view().Transits(2, 100))
	if len(transits) != len(x.Letters) {
		t.Fatalf("%d letters on their way, %d came", len(transits), len(x.Letters))
	}
	var done state.RelayForwarding
	for _, l := range transits {
		data, _, err := c.view().TransitLetter(l.TransitKey)
		if err != nil {
			t.Fatal(err)
		}
		b.take(3, data)
		done.Keys = append(done.Keys, l.TransitKey)
	}
	c.do(command.RelayForwarded, done)
	if left := must[[]ledger.Transit](t)(c.view().Transits(2, 100)); len(left) != 0 {
		t.Errorf("%+v", left)
	}
	if m, err := b.view().Message(id); err != nil || m.Text != "绕行" {
		t.Errorf("%+v, %v", m, err)
	}
}

func TestWithoutOtherSitesNothingIsSentAnywhere(t *testing.T) {
	s := sampleSite(t)
	id := s.do(command.MessagePost, messageTo(10100))
	if c := must[[]state.Carriage](t)(s.view().Carriages(id)); len(c) != 0 {
		t.Errorf("%+v", c)
	}
	if due := must[bool](t)(s.view().ExpireDue(state.ExpireChange{})); due {
		t.Error("something is to be expired")
	}
}

func TestAnAlertIsRaisedAtAllThatShareItsGroupAndClearedByAny(t *testing.T) {
	for _, order := range []string{"in order", "all at once"} {
		a, b := federated(t, 1, 2), federated(t, 2, 1)
		share(a, 2)
		lat, lon := 30.5, 104.1
		id := a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100, Text: "塌方", Lat: &lat, Lon: &lon})
		if order == "in order" {
			exchange(a, b)
			open := must[[]state.Alert](t)(b.view().OpenAlerts())
			if len(open) != 1 || open[0].ID != id || open[0].Text != "塌方" || *open[0].Lat != lat || open[0].By != "zhang@1" {
				t.Fatalf("%+v", open)
			}
			b.do(command.AlertAck, state.AlertChange{ID: id})
			exchange(a, b)
			if got := must[state.Alert](t)(a.view().Alert(id)); got.State != state.AlertAcknowledged || got.AckedBy != "zhang@2" {
				t.Fatalf("%+v", got)
			}
		} else {
			a.do(command.AlertAck, state.AlertChange{ID: id})
		}
		a.do(command.AlertClear, state.AlertChange{ID: id})
		exchange(a, b)
		got := must[state.Alert](t)(b.view().Alert(id))
		if open := must[[]state.Alert](t)(b.view().OpenAlerts()); len(open) != 0 || got.State != state.AlertCleared || got.AckedAt == 0 {
			t.Errorf("%s: %+v, %d open", order, got, len(open))
		}
	}
}

func TestAnAlertOfAnotherSitesUnitWaitsForThatSite(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	share(a, 2, 3)
	exchange(a, b)
	exchange(a, c)
	id := a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100, Text: "塌方"})
	c.take(1, a.owed(3)...)
	c.do(command.AlertClear, state.AlertChange{ID: id})
	b.take(3, c.owed(2)...) // the clearing arrives before the alert
	if _, err := b.view().Alert(id); err == nil {
		t.Error("the alert exists before its own site has sent it")
	}
	b.take(1, a.owed(2)...)
	if got := must[state.Alert](t)(b.view().Alert(id)); got.State != state.AlertCleared {
		t.Errorf("%+v", got)
	}
}

func TestAnAttachmentOfAnotherSiteIsOnItsWayUntilItIsHere(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	file := state.Attachment{Hash: "sha256:" + fmt.Sprintf("%064x", 7), Name: "照片.jpg", Type: "image/jpeg", Size: 1000}
	a.do(command.FileStored, file)
	send := func() fusion.ID {
		return a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Attachments: []state.Attachment{file}, Precedence: fusion.Routine})
	}
	first, second := send(), send()
	exchange(a, b)
	x, there, err := b.view().Content(file.Hash)
	if err != nil || !there || x.From != 1 || x.Size != 1000 || len(x.Of) != 2 {
		t.Fatalf("%+v, %v, %v", x, there, err)
	}
	b.refused("file_unknown", command.MessagePost, state.Message{From: 20001, To: []fusion.Number{20100}, Attachments: []state.Attachment{file}, Precedence: fusion.Routine})
	b.do(command.ContentAt, state.ContentProgress{Items: []state.ContentOctets{{Hash: file.Hash, Have: 500}}})
	b.do(command.ContentGone, state.ContentKey{Hash: file.Hash})
	if x, _, _ := b.view().Content(file.Hash); x.Have != 500 || !x.Gone {
		t.Fatalf("%+v", x)
	}
	before := must[uint64](t)(b.view().LastEvent())
	b.do(command.ContentHere, state.ContentKey{Hash: file.Hash})
	if list := must[[]state.Content](t)(b.view().Contents(0)); len(list) != 0 {
		t.Errorf("%+v", list)
	}
	if refs := must[[]fusion.ID](t)(b.view().FileRefs(file.Hash, 10)); !slices.Contains(refs, first) || !slices.Contains(refs, second) {
		t.Errorf("%v", refs)
	}
	events := 0
	for _, e := range must[[]state.Event](t)(b.view().Events(before, 0)) {
		if e.Type == "message" || e.Type == "content" && e.Gone {
			events++
		}
	}
	if events != 3 {
		t.Errorf("%d events of 3", events)
	}
	// A further message with the same file doesn't fetch it again.
	third := send()
	exchange(a, b)
	if _, there, _ := b.view().Content(file.Hash); there {
		t.Error("the file is awaited again although it is here")
	}
	if refs := must[[]fusion.ID](t)(b.view().FileRefs(file.Hash, 10)); !slices.Contains(refs, third) {
		t.Errorf("%v", refs)
	}
}

func TestAMessageThatGoesTakesAlongWhatItWaitedFor(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	file := state.Attachment{Hash: "sha256:" + fmt.Sprintf("%064x", 8), Name: "照片.jpg", Type: "image/jpeg", Size: 1000}
	a.do(command.FileStored, file)
	a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Attachments: []state.Attachment{file}, Precedence: fusion.Routine})
	exchange(a, b)
	b.do(command.Expire, state.ExpireChange{Now: state.Millis(b.now), Messages: state.Millis(b.now + 1000), Limit: 100})
	if list := must[[]state.Content](t)(b.view().Contents(0)); len(list) != 0 {
		t.Errorf("%+v", list)
	}
	b.do(command.ContentHere, state.ContentKey{Hash: file.Hash})
	if referenced := must[bool](t)(b.view().FileReferenced(file.Hash)); referenced {
		t.Error("the file is kept although no message names it")
	}
}

// recordBurst indexes a burst of a site's first unit in a group. The burst has the command's ID.
func recordBurst(s *site, group fusion.Number, hash int, heard int64) state.Burst {
	b := state.Burst{Groups: []fusion.Number{group}, Talker: fusion.NewNumber(s.number(), 1), Name: "张", Start: state.Millis(s.now - 10_000), Duration: heard, Heard: heard, Codec: "opus",
		File: fmt.Sprintf("sha256:%064x", hash), Size: 4000, Peaks: []byte{1, 2}, Precedence: fusion.Priority, EndCause: "released"}
	b.ID = s.do(command.BurstIndex, b)
	return must[state.Burst](s.t)(s.view().Burst(b.ID))
}

func heardState(t *testing.T, s *site, id fusion.ID) state.CarriageState {
	t.Helper()
	list := must[[]state.Carriage](t)(s.view().Carriages(id))
	if len(list) != 1 {
		t.Fatalf("%+v", list)
	}
	return list[0].State
}

func TestABurstThatWasNotHeardLiveComesLate(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	recorded := recordBurst(a, 10100, 1, 5000)
	if got := heardState(t, a, recorded.ID); got != state.Waiting {
		t.Fatalf("before: %s", got)
	}
	exchange(a, b)
	got := must[state.Burst](t)(b.view().Burst(recorded.ID))
	if !got.Late || !got.OnItsWay() || got.Talker != 10001 || got.Duration != 5000 || len(got.Groups) != 1 {
		t.Fatalf("on its way: %+v", got)
	}
	if referenced := must[bool](t)(b.view().FileReferenced(recorded.File)); referenced {
		t.Error("its recording is said to be here")
	}
	if s := heardState(t, a, recorded.ID); s != state.Arrived {
		t.Errorf("the carriage is %s, want arrived", s)
	}
	if x, there, _ := b.view().Content(recorded.File); !there || x.From != 1 || x.Size != 4000 || x.Precedence != fusion.Priority {
		t.Fatalf("%+v", x)
	}
	b.do(command.ContentHere, state.ContentKey{Hash: recorded.File})
	got = must[state.Burst](t)(b.view().Burst(recorded.ID))
	if !got.Late || got.OnItsWay() || !must[bool](t)(b.view().FileReferenced(recorded.File)) {
		t.Errorf("here: %+v", got)
	}
	exchange(a, b)
	if s := heardState(t, a, recorded.ID); s != state.HeardLate {
		t.Errorf("afterwards: %s", s)
	}
	if list := must[[]state.Burst](t)(b.view().Bursts(state.BurstFilter{Group: 10100})); len(list) != 1 {
		t.Errorf("%d bursts of 1", len(list))
	}
	for _, st := range append(must[[]ledger.Stream](t)(a.view().Streams(2)), must[[]ledger.Stream](t)(b.view().Streams(1))...) {
		if st.Count != 0 {
			t.Errorf("still owed: %+v", st)
		}
	}
}

// A site that no full recording can reach gets a low-rate copy first. The two may arrive in any order.
func TestASketchOfABurstIsHeardUntilTheWholeIsHere(t *testing.T) {
	for _, wholeFirst := range []bool{false, true} {
		a, b := federated(t, 1, 2), federated(t, 2, 1)
		share(a, 2)
		recorded := recordBurst(a, 10100, 1, 5000)
		exchange(a, b)
		sketch := state.Sketch{Burst: recorded.ID, Site: 2, Heard: 5000, Data: []byte("\xc0\xde\xc2\x01\x00\x04\x00speech")}
		a.do(command.BurstSketch, sketch)
		a.do(command.BurstSketch, sketch) // from another node with a thin bearer
		if s := must[[]ledger.Stream](t)(a.view().Streams(2)); s[0].Count != 1 {
			t.Errorf("the sketch is sent %d times", s[0].Count)
		}
		if wholeFirst {
			b.do(command.ContentHere, state.ContentKey{Hash: recorded.File})
		}
		exchange(a, b)
		got := must[state.Burst](t)(b.view().Burst(recorded.ID))
		if got.Thin == wholeFirst || !got.Late || got.OnItsWay() || !must[bool](t)(b.view().FileReferenced(got.File)) {
			t.Fatalf("whole first %v: %+v", wholeFirst, got)
		}
		if want := map[bool]state.CarriageState{false: state.HeardThin, true: state.HeardLate}[wholeFirst]; heardState(t, a, recorded.ID) != want {
			t.Errorf("whole first %v: its own site knows %s", wholeFirst, heardState(t, a, recorded.ID))
		}
		if wholeFirst {
			continue
		}
		if _, there, _ := b.view().Content(recorded.File); !there {
			t.Fatal("the full recording is no longer awaited")
		}
		b.do(command.ContentHere, state.ContentKey{Hash: recorded.File})
		exchange(a, b)
		whole := must[state.Burst](t)(b.view().Burst(recorded.ID))
		if whole.Thin || whole.File != recorded.File || whole.Codec != recorded.Codec || must[bool](t)(b.view().FileReferenced(got.File)) {
			t.Errorf("the whole: %+v", whole)
		}
		if s := heardState(t, a, recorded.ID); s != state.HeardLate {
			t.Errorf("afterwards: %s", s)
		}
	}
}

func TestABurstThatWasHeardLiveIsNotFetched(t *testing.T) {
	for _, order := range []string{"recorded first", "told first"} {
		a, b := federated(t, 1, 2), federated(t, 2, 1)
		share(a, 2)
		exchange(a, b)
		recorded := recordBurst(a, 10100, 1, 5000)
		own := recorded
		own.File, own.Heard = fmt.Sprintf("sha256:%064x", 2), 4800
		if order == "told first" {
			exchange(a, b)
		}
		b.do(command.BurstIndex, own)
		exchange(a, b)
		got := must[state.Burst](t)(b.view().Burst(recorded.ID))
		if got.Late || got.File != own.File {
			t.Errorf("%s: %+v", order, got)
		}
		if list := must[[]state.Content](t)(b.view().Contents(0)); len(list) != 0 {
			t.Errorf("%s: it is fetched: %+v", order, list)
		}
		if s := heardState(t, a, recorded.ID); s != state.HeardLive {
			t.Errorf("%s: %s", order, s)
		}
		if s := must[[]ledger.Stream](t)(b.view().Streams(1)); s[0].Count != 0 {
			t.Errorf("%s: site 2 tells site 1 of its own burst: %+v", order, s)
		}
	}
}

func TestABurstThatWasHeardInPartIsKeptUntilTheWholeIsHere(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	recorded := recordBurst(a, 10100, 1, 5000)
	part := recorded
	part.File, part.Heard, part.Duration = fmt.Sprintf("sha256:%064x", 2), 2000, 2000
	exchange(a, b)
	b.do(command.BurstIndex, part)
	if got := must[state.Burst](t)(b.view().Burst(recorded.ID)); got.File != part.File || got.Late {
		t.Fatalf("our part: %+v", got)
	}
	if list := must[[]state.Content](t)(b.view().Contents(0)); len(list) != 1 {
		t.Fatalf("the full recording isn't fetched: %+v", list)
	}
	b.do(command.ContentHere, state.ContentKey{Hash: recorded.File})
	if got := must[state.Burst](t)(b.view().Burst(recorded.ID)); got.File != recorded.File || !got.Late || got.Arrived == 0 {
		t.Errorf("the whole: %+v", got)
	}
	if must[bool](t)(b.view().FileReferenced(part.File)) {
		t.Error("the partial recording is kept beside the full one")
	}
}

func TestABurstGoesOnlyToThoseWhoShareItsGroup(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	recorded := recordBurst(a, 10100, 1, 5000)
	if list := must[[]state.Carriage](t)(a.view().Carriages(recorded.ID)); len(list) != 0 {
		t.Errorf("%+v", list)
	}
	// A burst in a group that isn't shared is refused. The payload has the CBOR keys of BurstOp.
	x := map[int]any{1: recorded.ID, 2: []fusion.Number{20100}, 3: fusion.Number(10001), 5: 1000, 6: 10, 8: "opus", 9: recorded.File, 10: 100}
	o := op.Op{ID: fusion.ID{9}, Origin: 1, Incarnation: 1<<32 | 1, At: 1, Type: op.BurstKept, Version: 1, Audience: []op.Sequence{{Site: 2, Seq: 1}}, Payload: must[[]byte](t)(op.MarshalPayload(x))}
	b.take(1, must[[]byte](t)(op.Seal(&o, siteKey(1))))
	if in := must[ledger.Inbox](t)(b.view().Inbox(1, 1<<32|1)); in.Refused != 1 {
		t.Errorf("a burst in a group that is not shared: %+v", in)
	}
}

func TestRetentionTakesABurstThatIsOnItsWay(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	recorded := recordBurst(a, 10100, 1, 5000)
	exchange(a, b)
	for _, s := range []*site{a, b} {
		s.do(command.Expire, state.ExpireChange{Now: state.Millis(s.now), Recordings: state.Millis(s.now + 1000), Limit: 100})
	}
	if list := must[[]state.Content](t)(b.view().Contents(0)); len(list) != 0 {
		t.Errorf("%+v", list)
	}
	if list := must[[]state.Carriage](t)(a.view().Carriages(recorded.ID)); len(list) != 0 {
		t.Errorf("%+v", list)
	}
	b.do(command.ContentHere, state.ContentKey{Hash: recorded.File})
	if _, err := b.view().Burst(recorded.ID); err == nil {
		t.Error("the deleted burst came back with its recording")
	}
}

func TestWhoWritesToAGroupThatHasNotComeYetIsToldSo(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	m := state.Message{From: 20001, To: []fusion.Number{10100}, Text: "早", Precedence: fusion.Routine}
	b.refused("recipient_not_told", command.MessagePost, m)
	m.To = []fusion.Number{30100}
	b.refused("recipient_unknown", command.MessagePost, m)
	exchange(a, b)
	m.To = []fusion.Number{10100}
	id := b.do(command.MessagePost, m)
	exchange(a, b)
	if got, err := a.view().Message(id); err != nil || got.Text != "早" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestAMessageAndARevocationReachMoreSitesThanOneLetterNames(t *testing.T) {
	const last = 81
	var others []fusion.Site
	for s := fusion.Site(2); s <= last; s++ {
		others = append(others, s)
	}
	city := federated(t, 1, others...)
	city.do(command.GroupSet, state.Group{Number: 10101, Name: "南片", Kind: state.TalkGroup, Precedence: fusion.Routine})
	share(city, others[:40]...)
	city.do(command.GroupShare, state.GroupSharing{Group: 10101, Sites: others[40:]})
	id := city.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100, 10101}, Text: "泄洪"})
	unit := must[state.Unit](t)(city.view().Unit(10001))
	unit.Revoked = true
	city.do(command.UnitSet, unit)
	for _, s := range []fusion.Site{2, last} {
		town := federated(t, s, 1)
		exchange(city, town)
		must[state.Message](t)(town.view().Message(id))
		if u := must[state.Unit](t)(town.view().Unit(10001)); !u.Revoked {
			t.Errorf("site %d has %+v", s, u)
		}
	}
}
