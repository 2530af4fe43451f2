package thin_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

const (
	hub       fusion.Site   = 1
	everybody fusion.Number = 10100
	signed                  = 0xf9 // the first octet of a broadcast that fits one packet
)

var texts = text.NewCoder()

// county is a county with a command card, whose townships have only Beidou.
type county struct {
	*virtual.Network
	t         *testing.T
	townships []fusion.Site
	cards     map[fusion.Site]*virtual.Card
	air       [][]byte // what the county's card has sent since the cut
}

// newCounty makes four townships. set may change the cards before they are connected.
func newCounty(t *testing.T, set func(fusion.Site, *virtual.Card)) *county {
	return newCountyWith(t, 0, set)
}

// newCountyWith lets the township old run release 0.4.
func newCountyWith(t *testing.T, old fusion.Site, set func(fusion.Site, *virtual.Card)) *county {
	c := &county{Network: virtual.New(), t: t, townships: []fusion.Site{2, 3, 4, 5}, cards: map[fusion.Site]*virtual.Card{}}
	for _, n := range append([]fusion.Site{hub}, c.townships...) {
		if c.Version = 0; n == old {
			c.Version = state.PreviousVersion
		}
		s := c.Add(n, fmt.Sprint("站", n))
		s.Do(command.UnitSet, state.Unit{Number: officer(n), Name: "值班员", Kind: state.PersonUnit})
		if n != hub {
			s.Join(c.Sites[hub], "")
		}
		c.cards[n] = s.AddCard(texts)
		if c.cards[n].Octets, c.cards[n].Broadcast = virtual.CardOctets, n == hub; set != nil {
			set(n, c.cards[n])
		}
	}
	c.run(time.Minute)
	c.share(everybody, c.townships...)
	for _, n := range c.townships {
		c.cards[n].Connect(c.cards[hub])
	}
	c.write(hub, everybody, fusion.Routine, "试通") // so that all know the sender's name
	c.run(time.Minute)
	c.Sites[hub].Isolate()
	c.run(time.Minute)
	c.cards[hub].Air = func(packet []byte) { c.air = append(c.air, packet) }
	return c
}

func officer(s fusion.Site) fusion.Number { return fusion.NewNumber(s, 1) }

func (c *county) run(d time.Duration) {
	c.t.Helper()
	if err := c.Run(d); err != nil {
		c.t.Fatal(err)
	}
}

func (c *county) share(group fusion.Number, sites ...fusion.Site) {
	c.Sites[hub].Do(command.GroupSet, state.Group{Number: group, Name: "防汛", Kind: state.TalkGroup, Open: true})
	c.Sites[hub].Do(command.GroupShare, state.GroupSharing{Group: group, Sites: sites})
}

func (c *county) write(from fusion.Site, to fusion.Number, level fusion.Precedence, words string) fusion.ID {
	return c.Sites[from].Do(command.MessagePost,
		state.Message{From: officer(from), To: []fusion.Number{to}, Text: words, Precedence: level})
}

func (c *county) flash() fusion.ID {
	return c.write(hub, everybody, fusion.Flash, "水库泄洪，立即撤离")
}

func (c *county) wantShown(id fusion.ID, after time.Duration, sites ...fusion.Site) {
	c.t.Helper()
	c.run(after)
	for _, s := range sites {
		if _, err := c.Sites[s].State().Message(id); err != nil {
			c.t.Errorf("site %d after %v: %v", s, after, err)
		}
	}
}

func (c *county) broadcasts() int {
	return len(slices.DeleteFunc(slices.Clone(c.air), func(p []byte) bool { return p[0] != signed }))
}

// overheard reports whether the records of a broadcast can be read without any key.
func (c *county) overheard(packet []byte) bool {
	site, _ := c.Sites[hub].State().Site()
	records, err := record.Decode(record.Context{From: hub, Incarnation: site.Incarnation}, texts, packet[1+64:])
	if err != nil || len(records) == 0 {
		return false
	}
	o, isOp := records[0].Content.(*op.Op)
	x, _ := state.OpPayload[state.MessageOp](o)
	return isOp && x.Text == "水库泄洪，立即撤离"
}

func TestAFlashForAllTakesOneShortMessageThatOutsidersCannotRead(t *testing.T) {
	for _, unencrypted := range []bool{false, true} {
		c := newCounty(t, func(_ fusion.Site, card *virtual.Card) { card.Clear = unencrypted })
		c.wantShown(c.flash(), 10*time.Second, c.townships...)
		if c.run(time.Hour); len(c.air) != 1 || c.broadcasts() != 1 || c.overheard(c.air[0]) != unencrypted {
			t.Errorf("unencrypted: %v; the card has sent %x", unencrypted, c.air)
		}
	}
}

func TestATownshipOutsideAGroupGetsNoKeyToItsWords(t *testing.T) {
	c := newCounty(t, nil)
	c.share(10200, 2, 3, 4)
	c.wantShown(c.write(hub, 10200, fusion.Flash, "堤防有管涌"), 3*time.Minute, 2, 3, 4)
	for _, packet := range c.air {
		if slices.Contains([]byte{signed, 0xfb}, packet[0]) || (packet[0] == 0xfc && slices.Contains(firstOctets(packet), signed)) {
			t.Errorf("a broadcast: %x", packet)
		}
	}
}

// firstOctets returns those of the units of a packet with several, which are shorter than 128 octets.
func firstOctets(packet []byte) (kinds []byte) {
	for b := packet[1:]; len(b) > 1 && int(b[0]) < len(b); b = b[1+b[0]:] {
		kinds = append(kinds, b[1])
	}
	return kinds
}

func TestTheKeyOfARevokedTownshipIsNotUsedAgain(t *testing.T) {
	c := newCounty(t, nil)
	c.Sites[hub].Do(command.PeerCut, state.PeerKey{Site: 5})
	for _, want := range []int{0, 1} { // at once, and when the others have a new key
		notice, id := c.warning()
		c.air = nil
		c.Sites[hub].DoAs(id, command.NoticeAdd, notice) // which any member may read
		c.run(20 * time.Minute)
		if _, err := c.Sites[2].State().Notice(id); err != nil || c.broadcasts() != want {
			t.Errorf("%d broadcasts, want %d: %v", c.broadcasts(), want, err)
		}
	}
	if keys, err := c.Sites[hub].State().NetKeys(); err != nil || keys[len(keys)-1].Holders().Has(5) {
		t.Errorf("%+v, %v", keys, err)
	}
}

func (c *county) warning() (state.Notice, fusion.ID) {
	s := c.Sites[hub]
	id := s.NewID()
	notice, err := notify.Writer{View: s.State(), ID: id, Now: c.Now}.Issue(notify.WarningDraft{Hazard: "11B01",
		Colour: warning.Red, Issuer: "海湾县气象台", Place: "海湾县", Divisions: []string{"331124"}})
	if err != nil {
		c.t.Fatal(err)
	}
	return notice, id
}

func TestADispatchersWarningTakesTwoOlderShortMessagesAndPassesTexts(t *testing.T) {
	c := newCounty(t, func(_ fusion.Site, card *virtual.Card) { card.Octets = virtual.OlderCardOctets })
	c.flash()
	notice, id := c.warning()
	c.Sites[hub].DoAs(id, command.NoticeAdd, notice)
	c.run(70 * time.Second)
	for _, s := range c.townships {
		if got, err := c.Sites[s].State().Notice(id); err != nil || got.Title != "海湾县气象台发布台风红色预警" {
			t.Errorf("site %d: %q, %v", s, got.Title, err)
		}
	}
}

func TestAWarningPassesATextForAllThatAsksAboutMissingPeople(t *testing.T) {
	c := newCounty(t, func(_ fusion.Site, card *virtual.Card) { card.Octets = virtual.OlderCardOctets })
	c.write(hub, everybody, fusion.Flash, "各乡镇20分钟内报一次转移人数和失联情况")
	notice, id := c.warning()
	c.Sites[hub].DoAs(id, command.NoticeAdd, notice)
	c.run(70 * time.Second)
	if _, err := c.Sites[2].State().Notice(id); err != nil {
		t.Error(err)
	}
}

func TestALostPacketCostsOnePeriod(t *testing.T) {
	c := newCounty(t, nil)
	for _, from := range []fusion.Site{hub, 2} {
		card := c.cards[from]
		before := card.Sent
		card.Lose = func() bool { return card.Sent == before+1 }
		c.wantShown(c.write(from, everybody, fusion.Routine, "水位上涨"), 70*time.Second, hub, 2)
		c.run(time.Hour)
	}
}

func TestAnswersToSeveralTownshipsAndTheirAcknowledgementsShareAPacket(t *testing.T) {
	c := newCounty(t, nil)
	var answers []fusion.ID
	for _, s := range c.townships {
		c.write(s, officer(hub), fusion.Routine, "已转移完毕")
	}
	c.run(2 * time.Minute)
	if len(c.air) > 0 {
		t.Errorf("%d packets only for acknowledgements", len(c.air))
	}
	for _, s := range c.townships[:3] {
		answers = append(answers, c.write(hub, officer(s), fusion.Priority, "收到"))
	}
	c.run(10 * time.Second)
	for i, id := range answers {
		c.wantShown(id, 0, c.townships[i])
	}
	if waiting := c.Sites[5].Letters().Machine().Waiting(hub); len(c.air) != 1 || waiting[fusion.Routine].Count > 0 {
		t.Errorf("%d packets; the fourth township still waits with %+v", len(c.air), waiting)
	}
}

func TestADeadTownshipTakesFewSlotsAndGetsEverythingWhenItReturns(t *testing.T) {
	c, dead := newCounty(t, nil), true
	c.cards[5].Hears = func() bool { return !dead }
	var ids []fusion.ID
	for range 12 {
		ids = append(ids, c.flash())
		c.wantShown(ids[len(ids)-1], 70*time.Second, 2, 3, 4)
		c.run(29 * time.Minute)
	}
	if len(c.air) > 12+6*4+6 { // the flashes, a repetition every quarter of an hour, and the first tries
		t.Errorf("%d short messages in six hours", len(c.air))
	}
	dead = false
	c.run(90 * time.Minute)
	for _, id := range ids {
		c.wantShown(id, 0, 5)
	}
}

func TestTheTakingOfACallForHelpNeverPassesWords(t *testing.T) {
	c := newCounty(t, func(_ fusion.Site, card *virtual.Card) { card.Octets = virtual.OlderCardOctets })
	c.write(3, officer(hub), fusion.Routine, "在岗")
	alert := c.Sites[2].Do(command.AlertRaise, state.Alert{Unit: officer(2), Group: everybody})
	c.run(30 * time.Minute)
	c.Sites[hub].Do(command.AlertAck, state.AlertChange{ID: alert})
	c.wantShown(c.write(hub, officer(3), fusion.Routine, "请报水位"), 10*time.Second, 3)
	c.run(5 * time.Minute)
	if a, err := c.Sites[2].State().Alert(alert); a.State != state.AlertAcknowledged {
		t.Errorf("%+v, %v", a, err)
	}
}

func TestATownshipOfRelease04IsReachedByTheSameCard(t *testing.T) {
	c := newCountyWith(t, 5, nil)
	c.wantShown(c.flash(), 70*time.Second, c.townships...)
	if c.broadcasts() != 1 {
		t.Errorf("%d broadcasts for the three others", c.broadcasts())
	}
	c.wantShown(c.write(5, everybody, fusion.Flash, "救命"), 5*time.Minute, hub, 2)
}

func TestARestoredTownshipReadsBroadcastsAgain(t *testing.T) {
	c := newCounty(t, nil)
	restore := c.Sites[2].Backup()
	first := c.flash()
	c.run(10 * time.Minute)
	restore()
	c.cards[2].Replug()
	c.wantShown(c.flash(), 10*time.Minute, c.townships...)
	c.wantShown(first, 0, 2)
}

func TestNewsOfAnAlertLeavesItsWordsOutUnlessTheReceiverLacksThem(t *testing.T) {
	const words = "后山村三组，老房子后墙倒了，两个老人压在里面，门口的水已经到膝盖，手机快没电了"
	for _, restored := range []bool{false, true} {
		c, octets := newCounty(t, nil), 0
		c.share(10200, 2)
		c.wantShown(c.write(hub, 10200, fusion.Routine, "试通"), 30*time.Minute, 2)
		restore := c.Sites[2].Backup()
		id := c.Sites[2].Do(command.AlertRaise, state.Alert{Unit: officer(2), Group: 10200, Text: words,
			Lat: new(28.14286), Lon: new(120.28571)})
		if c.run(30 * time.Minute); restored {
			restore()
			c.cards[2].Replug()
		}
		c.cards[hub].Sealed = func(o *op.Op, n int) { state.SetIf(&octets, n, o.Type == op.AlertChanged && octets == 0) }
		c.Sites[hub].Do(command.AlertAck, state.AlertChange{ID: id})
		c.run(time.Hour)
		a, err := c.Sites[2].State().Alert(id)
		if err != nil || a.AckedAt == 0 || a.Text != words || a.Lat == nil || (!restored && octets > 45) {
			t.Errorf("restored: %v; after %d octets: %+v, %v", restored, octets, a, err)
		}
	}
}
