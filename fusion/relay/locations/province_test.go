package locations_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestFixesGoUpAndToThoseWhoLook(t *testing.T) {
	p := smallProvince(t)
	p.Taken = func(from, at fusion.Site, _ state.RelayLetter) { t.Errorf("a letter from %d to %d", from, at) }
	p.move(phoneOf(township), 28)
	p.wantAt(28, township, county, top)
	for lat := 28.0; lat < 35; lat++ { // longer than a watch lasts
		p.Sites[cousin].WatchLocations()
		p.wantAt(lat, township, county, top, nextCounty, cousin)
		p.move(phoneOf(township), lat+1)
		p.run(40 * time.Second)
	}
	p.run(5 * time.Minute)
	p.move(phoneOf(township), 40)
	p.wantAt(40, township, county, top)
}

func TestFixesLeaveNothingBehindWhereNoTracksAreKept(t *testing.T) {
	p := smallProvince(t)
	p.keepNoTracks()
	p.move(phoneOf(township), 28)
	p.run(time.Hour)
	before := p.records()
	for range 20 {
		p.move(phoneOf(township), 29)
		p.run(5 * time.Second)
	}
	if after := p.records(); after != before {
		t.Errorf("%d records, and %d before", after, before)
	}
	p.Sites[top].Do(command.Expire, state.ExpireChange{Now: state.MillisOf(p.Now.Add(25 * time.Hour))})
	if feed, err := p.Sites[top].State().FixFeed(0, 1); len(feed) > 0 || err != nil {
		t.Errorf("the feed after a day: %v, %v", feed, err)
	}
	p.wantAt(29, township, county, top)
}

func TestOnlySitesOfTheGroupShowAFix(t *testing.T) {
	p := smallProvince(t)
	p.Sites[top].Do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{township, cousin}})
	p.run(time.Minute)
	p.Sites[cousin].WatchLocations()
	p.Sites[sibling].WatchLocations()
	p.move(phoneOf(township), 28)
	p.wantAt(28, township, top, cousin)
	if _, found, _ := p.Sites[sibling].State().SharedFix(phoneOf(township)); found {
		t.Error("a site outside the group was sent the fix")
	}
}

func TestAUnitInDangerIsSeenWithoutLooking(t *testing.T) {
	p := smallProvince(t)
	p.Sites[township].Do(command.AlertRaise, state.Alert{Unit: phoneOf(township), Group: group})
	p.move(phoneOf(township), 28)
	p.wantAt(28, 1, 2, 3, 4, 5, 6, 7)
}

func TestFixesGoAroundADeadCounty(t *testing.T) {
	p := smallProvince(t)
	p.Sites[township].Enrol(p.Sites[cousin])
	p.run(time.Minute)
	p.Sites[county].Isolate()
	p.move(phoneOf(township), 28)
	p.wantAt(28, township, cousin, nextCounty, top)
}

func TestACountyGoesOnAloneAndCatchesUp(t *testing.T) {
	p := smallProvince(t)
	p.Sites[county].Disconnect(p.Sites[top])
	p.Sites[sibling].WatchLocations()
	p.move(phoneOf(township), 28)
	p.wantAt(28, township, county, sibling)
	p.run(time.Hour)
	p.Sites[county].Connect(p.Sites[top])
	p.wantAt(28, township, county, sibling, top)
}

func TestARestoredSiteGetsTheLastFixesAgain(t *testing.T) {
	p := smallProvince(t)
	restore := p.Sites[top].Backup()
	p.move(phoneOf(township), 28)
	p.run(time.Minute)
	restore()
	p.wantAt(28, township, county, top)
}

func TestASiteOutsideTheTreeGetsOpsThatLeaveNoLines(t *testing.T) {
	p := smallProvince(t)
	outsider := p.Add(99, "邻省")
	outsider.Enrol(p.Sites[top])
	outsider.Enrol(p.Sites[township])
	p.Sites[top].Do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{township, 99}})
	p.run(time.Minute)
	p.keepNoTracks()
	p.move(phoneOf(township), 28)
	p.run(time.Hour)
	before, commands := p.records(), 0
	p.Taken = func(_, _ fusion.Site, _ state.RelayLetter) { commands++ }
	p.move(phoneOf(township), 29)
	p.wantAt(29, township, top, 99)
	// The commands that take the op and its acknowledgement have request IDs, of two records each.
	if grown := p.records() - before; commands != 2 || grown != 2*commands {
		t.Errorf("%d more records after %d commands", grown, commands)
	}
}

func TestSitesPairedThroughAForwarderKeepTheirOps(t *testing.T) {
	p := smallProvince(t)
	p.Sites[township].Enrol(p.Sites[sibling])
	p.Sites[township].Disconnect(p.Sites[sibling])
	paired, err := p.Sites[township].State().Peer(sibling)
	if err != nil {
		t.Fatal(err)
	}
	paired.Via = []fusion.Site{county}
	p.Sites[township].Do(command.PeerSet, paired)
	p.run(time.Minute)
	p.move(phoneOf(township), 28)
	p.wantAt(28, township, county, top, sibling) // nobody looks at the sibling, so no batch has brought it
}

func TestAParentSpeaksForAChildThatSendsOps(t *testing.T) {
	p := smallProvince(t)
	p.Sites[township].Isolate()
	p.run(time.Minute)
	p.move(phoneOf(township), 28)
	letters := queue.NewLetters(queue.LettersConfig{Self: township, Key: p.Sites[township].Key,
		Record: p.Sites[township]})
	streams, err := p.Sites[township].State().Streams(county)
	if err != nil {
		t.Fatal(err)
	}
	data, err1 := letters.Bundle(queue.Key{Dest: county, Kind: op.OpLetter, Author: township,
		Incarnation: streams[0].Incarnation, Seq: streams[0].Last})
	b, err2 := bundle.Decode(data, bundle.Limits{})
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	byHand := []state.RelayLetter{{Dest: county, Data: b.Payload()}}
	p.Sites[county].Do(command.RelayTake, state.RelayTaking{From: township, Letters: byHand})
	p.wantAt(28, township, county, top)
	if x, _, _ := p.Sites[top].State().SharedFix(phoneOf(township)); x.Signer != county {
		t.Errorf("signed by site %d", x.Signer)
	}
}
