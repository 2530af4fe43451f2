package apply_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// hand gives a site one op of a neighbour, which that site's own code wouldn't have written.
func (b addressBooks) hand(from, to fusion.Site, t op.Type, payload []byte) {
	site, err := b.Sites[from].State().Site()
	b.ok(err)
	data, err := op.Seal(&op.Op{ID: fusion.ID{byte(from)}, Origin: from, Incarnation: site.Incarnation, Type: t,
		Version: 1, Audience: []op.Sequence{{Site: to, Seq: 1000}}, Payload: payload}, b.Sites[from].Key)
	b.ok(err)
	b.Sites[to].Do(command.RelayTake, state.RelayTaking{From: from, Letters: []state.RelayLetter{{Dest: to, Data: data}}})
	b.run(5 * time.Second)
}

// numberedFields encodes values under the keys 1, 2, 3 and so on.
func numberedFields(t testing.TB, values ...any) []byte {
	fields := make(map[int]any)
	for i, v := range values {
		fields[i+1] = v
	}
	data, err := op.MarshalPayload(fields)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestLookupFromBelowIsRefused(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	b.hand(5, 3, op.LookupAsked, numberedFields(t, fusion.ID{9}, 1, "zhiban", []string{"联络员"}, tree.SetOf(3)))
	refused := b.audited(3, "relay.refused")
	if len(refused) != 1 || refused[0].Result != "lookup_not_above" || b.audited(3, "contact.give") != nil {
		t.Errorf("refused %+v", refused)
	}
}

func TestLookupBelievesASiteOnlyAboutItsSubtree(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	b.Sites[6].Isolate()
	b.Sites[7].Isolate()
	id := b.ask("所长")
	b.hand(4, 2, op.LookupAnswered, numberedFields(t, id, tree.SetOf(6, 7), []state.FoundPerson{
		{Site: 6, Name: "outside", Kind: state.PersonUnit}, {Site: 7, Name: "inside", Kind: state.PersonUnit},
	}))
	b.want(id, "inside 玉岩镇:cut_off")
}

func FuzzLookupOfAnotherSite(f *testing.F) {
	f.Add(numberedFields(f, fusion.ID{9}, 1, "zhiban", []string{"镇长", ""}, tree.SetOf(1, 3, 5, 7, 99)))
	f.Add(numberedFields(f, fusion.ID{9}, tree.SetOf(5), []state.FoundPerson{{Site: 5, Unit: 10001}}))
	f.Fuzz(func(t *testing.T, payload []byte) {
		b := newAddressBooks(t)
		payload = payload[:min(len(payload), op.MaxPayload)]
		b.hand(2, 3, op.LookupAsked, payload)
		b.hand(5, 3, op.LookupAnswered, payload)
		b.want(b.ask("古市镇 镇长"), "丙 乙")
	})
}

func TestLookupIsRepeatedAroundACountyThatDiesWithIt(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]op.Type{"question": op.LookupAsked, "answer": op.LookupAnswered} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newAddressBooks(t)
			b.Sites[5].Enrol(b.Sites[7])
			b.run(time.Minute)
			b.Taken = func(_, at fusion.Site, letter state.RelayLetter) {
				_, content, _ := op.Read(letter.Data)
				if o, is := content.(*op.Op); is && o.Type == lost && at == 3 {
					b.After(0, func() { b.Sites[3].Isolate() })
				}
			}
			id := b.ask("古市镇 镇长")
			if x := b.result(id); len(x.People) > 0 || len(x.Unanswered) < 2 {
				t.Errorf("before the death is noticed: %+v", x)
			}
			b.run(15 * time.Second)
			b.want(id, "丙 乙 松阳县:cut_off")
			b.Taken = nil
			b.Sites[3].Connect(b.Sites[2])
			b.Sites[3].Connect(b.Sites[5])
			b.run(15 * time.Second)
			b.want(id, "丙 乙")
		})
	}
}

func TestLookupFollowsASiteThatMoves(t *testing.T) {
	t.Parallel()
	for _, parent := range []fusion.Site{4, 1} { // within its city, and out of it
		b := newAddressBooks(t)
		b.Sites[3].Isolate()
		id := b.ask("古市镇 镇长")
		b.Sites[5].Join(b.Sites[parent], "")
		b.run(30 * time.Second)
		b.want(id, "丙 乙 松阳县:cut_off")
	}
}
