package apply_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

const (
	gushiHead   fusion.Number = 50002
	headsMobile               = "13900000005"
)

// addressBooks is a province in which site 1 looks for people.
type addressBooks struct {
	*virtual.Network
	t testing.TB
}

func newAddressBooks(t testing.TB) addressBooks {
	b := addressBooks{virtual.New(), t}
	b.Add(1, "浙江省")
	parents := []fusion.Site{1, 2, 2, 3, 3, 4}
	for i, name := range []string{"丽水市", "松阳县", "遂昌县", "古市镇值班室", "玉岩镇", "石练镇"} {
		b.Add(fusion.Site(i+2), name).Join(b.Sites[parents[i]], "")
	}
	b.enter(1, 10001, "值班员", "", "")
	b.enter(3, fusion.FirstInBook, "甲", "古市镇", "联络员")
	b.enter(5, 50001, "乙", "", "副镇长")
	b.enter(5, gushiHead, "丙", "", "副书记、镇长", headsMobile)
	b.enter(7, 70001, "丁", "", "镇长")
	b.enter(7, 70002, "Desk", "", "值班员")
	b.run(time.Minute)
	return b
}

func (b addressBooks) enter(s fusion.Site, n fusion.Number, name, org, duty string, mobiles ...string) {
	b.Sites[s].Do(command.UnitSet, state.Unit{Number: n, Name: name, Org: org, Kind: state.PersonUnit})
	b.Sites[s].Do(command.ContactSet, state.Contact{Unit: n, Duty: duty, Mobiles: mobiles})
}

func (b addressBooks) ok(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b addressBooks) run(d time.Duration) { b.t.Helper(); b.ok(b.Run(d)) }

func (b addressBooks) ask(text string) fusion.ID {
	id := b.Sites[1].Do(command.LookupBegin, state.LookupText{Text: text})
	b.run(time.Second)
	return id
}

func (b addressBooks) result(id fusion.ID) state.Lookup {
	x, err := b.Sites[1].State().Lookup(id, "zhiban")
	b.ok(err)
	return x
}

// want checks the names of the people, which are followed by the sites that haven't answered.
func (b addressBooks) want(id fusion.ID, want string) {
	b.t.Helper()
	var got []string
	for _, p := range b.result(id).People {
		got = append(got, p.Name)
	}
	for _, s := range b.result(id).Unanswered {
		got = append(got, s.Name+":"+s.Reason)
	}
	if !slices.Equal(got, strings.Fields(want)) {
		b.t.Errorf("got %v, want %s", got, want)
	}
}

func (b addressBooks) refuses(s fusion.Site, t command.Type, payload any, reason string) {
	b.t.Helper()
	if _, err := b.Sites[s].Try(t, payload); fusion.ReasonOf(err) != reason {
		b.t.Errorf("%+v: %v, want %s", payload, err, reason)
	}
}

func (b addressBooks) audited(s fusion.Site, action string) (list []state.Audit) {
	b.ok(b.Sites[s].State().AuditBetween(0, state.MillisOf(b.Now)+1, func(a state.Audit) error {
		if a.Action == action {
			list = append(list, a)
		}
		return nil
	}))
	return list
}

func (b addressBooks) stores(s fusion.Site, text string) (found bool) {
	b.ok(b.Sites[s].Record.Scan(nil, nil, false, func(_, value []byte) (bool, error) {
		found = bytes.Contains(value, []byte(text))
		return !found, nil
	}))
	return found
}

func (b addressBooks) expire() {
	b.run(10 * time.Minute)
	b.Sites[1].Do(command.Expire, state.ExpireChange{Now: state.MillisOf(b.Now)})
}

func TestLookupIsNarrowedByTheNamesOfSites(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	for _, x := range []struct {
		text, want string
		sites      int
	}{
		{"古市镇 镇长", "丙 乙", 3}, {"松阳县古市镇镇长", "丙 乙", 3}, {"松阳　镇长", "丙 乙", 4}, {"遂昌县 丁", "丁", 3},
		{"古市镇 联络员", "甲", 3}, {"值班", "Desk", 6}, {"ｄＥSK", "Desk", 6}, {"name", "", 6}, {"玉岩镇 镇长", "", 3},
	} {
		id := b.ask(x.text)
		if b.want(id, x.want); b.result(id).Sites != x.sites {
			t.Errorf("%s asks %d sites, want %d", x.text, b.result(id).Sites, x.sites)
		}
	}
}

func TestLookupAddsUpEmptyAnswersAndLimitsFullOnes(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	for s := fusion.Site(10); s < 17; s++ {
		b.Add(s, fmt.Sprint("站", s)).Join(b.Sites[4], "")
		for i := range uint16(6) {
			b.enter(s, fusion.NewNumber(s, i+1), "戊", "", "网格员")
		}
	}
	b.run(time.Minute)
	ops := make(map[op.Type]int)
	b.Taken = func(_, _ fusion.Site, letter state.RelayLetter) {
		_, content, _ := op.Read(letter.Data)
		if o, is := content.(*op.Op); is {
			ops[o.Type]++
		}
	}
	b.want(b.ask("查无此人"), "")
	if links := len(b.Sites) - 1; ops[op.LookupAsked] != links || ops[op.LookupAnswered] != links || len(ops) != 2 {
		t.Errorf("ops on %d links: %v", links, ops)
	}
	for text, want := range map[string]int{"网格员": 30, "站10 网格员": 5} {
		if x := b.result(b.ask(text)); len(x.People) != want || !x.More || len(x.Unanswered) > 0 {
			t.Errorf("%s: %+v", text, x)
		}
	}
}

func TestLookupNamesASilentSiteUntilItAnswers(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	b.Sites[7].Isolate() // nobody has noticed yet
	id := b.ask("镇长")
	b.run(8 * time.Second)
	b.want(id, "丙 乙 石练镇:cut_off")
	b.Sites[7].Connect(b.Sites[4])
	b.run(5 * time.Second)
	b.want(id, "丙 乙 丁")
}

func TestLookupPassesADeadCounty(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	b.Sites[5].Enrol(b.Sites[7])
	b.run(time.Minute)
	neighbours := b.Sites[3].Isolate()
	b.run(time.Minute)
	id := b.ask("松阳 镇长")
	b.want(id, "丙 乙 松阳县:cut_off 玉岩镇:cut_off")
	for _, s := range neighbours {
		b.Sites[3].Connect(s)
	}
	b.run(10 * time.Second)
	b.want(id, "丙 乙")
}

func TestLookupLetsADispatcherWriteAndShareAGroup(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	centre, id := b.Sites[1], b.ask("古市镇")
	m := state.Message{From: 10001, To: []fusion.Number{gushiHead}, Text: "请回电", Precedence: fusion.Routine}
	b.refuses(1, command.MessagePost, m, "recipient_not_told")
	for _, n := range []fusion.Number{0, 70001, fusion.FirstInBook} {
		b.refuses(1, command.LookupAdopt, state.LookupUnit{Lookup: id, Unit: n}, "unit_unknown")
	}
	centre.Do(command.LookupAdopt, state.LookupUnit{Lookup: id, Unit: gushiHead})
	sent := centre.Do(command.MessagePost, m)
	centre.Do(command.GroupSet, state.Group{Number: 19000, Name: "对讲", Kind: state.TemporaryGroup,
		Ends: state.MillisOf(b.Now.Add(time.Hour))})
	centre.Do(command.GroupShare, state.GroupSharing{Group: 19000, Sites: []fusion.Site{5}})
	centre.Do(command.MemberSet, state.Member{Group: 19000, Unit: gushiHead, Talk: true})
	b.run(2 * time.Second)
	_, err := b.Sites[5].State().Message(sent)
	b.ok(err)
	_, err = b.Sites[5].State().Member(19000, gushiHead)
	b.ok(err)

	u, err := b.Sites[5].State().Unit(gushiHead)
	b.ok(err)
	u.Revoked = true
	b.Sites[5].Do(command.UnitSet, u)
	b.want(b.ask("古市镇 镇长"), "乙")
	centre.Do(command.LookupAdopt, state.LookupUnit{Lookup: id, Unit: gushiHead})
	if u, err := centre.State().Unit(gushiHead); err != nil || !u.Revoked {
		t.Errorf("an old answer has undone a revocation: %+v, %v", u, err)
	}
}

func TestLookupIsAuditedPrivateAndForgotten(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	id := b.ask("副书记")
	if p := b.result(id).People[0]; fmt.Sprint(p.Path, p.Mobiles) != "[丽水市 松阳县 古市镇值班室] ["+headsMobile+"]" {
		t.Errorf("found %+v", p)
	}
	given := b.audited(5, "contact.give")
	if len(given) != 1 || given[0].By != "zhiban@1" || given[0].Target != "丙" || b.audited(6, "contact.give") != nil {
		t.Errorf("audited %+v", given)
	}
	if _, err := b.Sites[1].State().Lookup(id, "other"); fusion.ReasonOf(err) != "lookup_unknown" {
		t.Errorf("another user reads it: %v", err)
	}
	b.Sites[1].Do(command.LookupAdopt, state.LookupUnit{Lookup: id, Unit: gushiHead})
	b.expire()
	for s := range b.Sites {
		if has := b.stores(s, headsMobile); has != (s == 5) {
			t.Errorf("site %d has the mobile: %t", s, has)
		}
	}
}

func TestLookupHasLimits(t *testing.T) {
	t.Parallel()
	b := newAddressBooks(t)
	for _, text := range []string{"", " 王 ", "镇\x00长", strings.Repeat("长", 43), strings.Repeat("a ", 9)} {
		b.refuses(1, command.LookupBegin, state.LookupText{Text: text}, "bad_lookup")
	}
	q := state.LookupText{Text: "石练镇 镇长"}
	b.refuses(5, command.LookupBegin, q, "no_sites_below")
	for range 40 {
		b.Sites[1].Do(command.LookupBegin, q)
	}
	b.refuses(1, command.LookupBegin, q, "too_many_lookups")
	b.expire()
	b.want(b.ask(q.Text), "丁")
}
