package tree_test

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

const secret = "低保户张家在三组"

// writeInPrivate posts the secret in a group that the dark township shares only with one other site.
func (v *valley) writeInPrivate(with fusion.Site) fusion.ID {
	group := fusion.NewNumber(dark, 100)
	v.Sites[dark].Do(command.GroupSet, state.Group{Number: group, Name: "民政", Kind: state.TalkGroup, Open: true})
	v.Sites[dark].Do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{with}})
	return v.Sites[dark].Do(command.MessagePost,
		state.Message{From: fusion.NewNumber(dark, 1), To: []fusion.Number{group}, Text: secret})
}

// wantUnread checks that nothing in some sites' records has the secret.
func (v *valley) wantUnread(sites ...fusion.Site) {
	v.t.Helper()
	for _, s := range sites {
		err := v.Sites[s].Record.Scan(nil, nil, false, func(key, value []byte) (bool, error) {
			if bytes.Contains(value, []byte(secret)) {
				return false, fmt.Errorf("the text is stored at %q", key)
			}
			return true, nil
		})
		if err != nil {
			v.t.Errorf("site %d: %v", s, err)
		}
	}
}

func TestOtherSitesPassAStickOnUnread(t *testing.T) {
	for _, at := range []fusion.Site{lit, city, centre} {
		v := &valley{province: newProvince(t, 1, 1, 2)}
		dead := v.Sites[valleyCounty]
		dead.Isolate()
		v.run(time.Minute)
		id := v.writeInPrivate(valleyCounty)
		v.Sites[dark].CarryStick(dead, v.Sites[at])
		v.run(time.Minute)
		v.wantUnread(lit, city, centre)
		dead.Connect(v.Sites[lit])
		dead.Connect(v.Sites[city])
		if m := v.wantShown(valleyCounty, id, 2); m.Text != secret {
			t.Errorf("by site %d, the county reads %q", at, m.Text)
		}
		v.wantUnread(lit, city, centre)
		if left, err := dead.State().Envelopes(); len(left) > 0 || err != nil {
			t.Errorf("by site %d, the county keeps %d envelopes: %v", at, len(left), err)
		}
	}
}

func TestAStickThatNamesTheNextTownshipIsNotReadThere(t *testing.T) {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	v.Sites[dark].Isolate()
	v.run(time.Minute)
	id := v.writeInPrivate(city)
	v.Sites[dark].CarryStick(v.Sites[lit], v.Sites[lit])
	v.wantShown(city, id, 1)
	v.wantUnread(lit, centre)
	v.Sites[lit].CarryStick(v.Sites[dark], v.Sites[dark])
	v.run(time.Minute)
	v.Sites[dark].CarryStick(v.Sites[lit], v.Sites[lit])
	v.run(time.Minute)
	v.wantUnread(lit, centre)
}

func TestAnEnvelopeGoesOnByASecondStick(t *testing.T) {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	county := v.Sites[valleyCounty]
	county.Isolate()
	v.run(time.Minute)
	id := v.writeInPrivate(valleyCounty)
	file, _, err := v.Sites[dark].WriteStick(county, math.MaxInt64)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := v.Sites[lit].ReadStick(file); got.Passed == 0 || got.Left > 0 || err != nil {
		t.Errorf("the first import: %+v, %v", got, err)
	}
	if got, err := v.Sites[lit].ReadStick(file); got.Passed > 0 || err != nil {
		t.Errorf("the second import: %+v, %v", got, err)
	}
	v.Sites[lit].CarryStick(county, county)
	v.wantShown(valleyCounty, id, 1)
	v.wantUnread(lit)
}

func TestAStickWrittenAsTheCountyDiesPassesTheSOSOn(t *testing.T) {
	for _, at := range []fusion.Site{city, lit} {
		v := &valley{province: newProvince(t, 1, 1, 2)}
		town := v.Sites[dark]
		v.Sites[lit].Enrol(v.Sites[city])
		v.run(time.Minute)
		v.Sites[valleyCounty].LoseQuorum() // its links still seem to be up
		id := town.Do(command.AlertRaise, state.Alert{Unit: v.addPerson(dark, 1), Text: secret})
		v.run(time.Second)
		town.CarryStick(v.Sites[valleyCounty], v.Sites[at])
		v.Sites[valleyCounty].Isolate()
		v.run(time.Minute)
		if a, err := v.Sites[city].State().Alert(id); a.Text != secret {
			t.Errorf("imported at site %d: %+v, %v", at, a, err)
		}
		v.wantUnread(lit)
	}
}

// newMixedValley has one site that is still at the last release. Its county is dead.
func newMixedValley(t *testing.T, old fusion.Site) *valley {
	v := &valley{province: &province{virtual.New(), t}}
	for n, parent := range []fusion.Site{0, centre, city, valleyCounty, valleyCounty} {
		number := fusion.Site(n + 1)
		if v.Version = 0; number == old {
			v.Version = state.PreviousVersion
		}
		if s := v.add(number); parent != 0 {
			s.Join(v.Sites[parent], "")
		}
	}
	v.run(time.Minute)
	v.Sites[valleyCounty].Isolate()
	v.run(time.Minute)
	return v
}

func TestSticksServeSitesOfTheLastRelease(t *testing.T) {
	for _, old := range []fusion.Site{valleyCounty, dark} {
		v := newMixedValley(t, old)
		id := v.writeInPrivate(valleyCounty)
		v.Sites[dark].CarryStick(v.Sites[valleyCounty], v.Sites[lit])
		v.Sites[lit].Connect(v.Sites[valleyCounty])
		v.wantShown(valleyCounty, id, 2)
	}
}

func TestASiteOfTheLastReleasePassesOnOnlyCallsForHelp(t *testing.T) {
	v := newMixedValley(t, lit)
	v.writeInPrivate(valleyCounty)
	id := v.Sites[dark].Do(command.AlertRaise, state.Alert{Unit: v.addPerson(dark, 1)})
	v.Sites[dark].CarryStick(v.Sites[valleyCounty], v.Sites[lit])
	v.Sites[lit].Connect(v.Sites[valleyCounty])
	v.run(2 * time.Minute)
	if _, err := v.Sites[valleyCounty].State().Alert(id); err != nil {
		t.Error(err)
	}
	v.wantUnread(lit)
}

func TestASmallStickGetsTheMostUrgentLetters(t *testing.T) {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	town, county := v.Sites[dark], v.Sites[valleyCounty]
	town.Isolate()
	v.run(time.Minute)
	var last fusion.ID
	for i := range 40 {
		last = v.write(fusion.NewNumber(dark, 1), fusion.Routine, fmt.Sprint(i, strings.Repeat("水位正常", 80)))
	}
	flash, caller := v.flash(dark), v.addPerson(dark, 1)
	sos := town.Do(command.AlertRaise, state.Alert{Unit: caller})
	if _, _, err := town.WriteStick(county, 1<<10); fusion.ReasonOf(err) != "disk_full" {
		t.Errorf("a full stick: %v", err)
	}
	var file []byte
	var summary string
	for _, room := range []int{64 << 10, 32 << 10, 16 << 10} {
		var err error
		if file, summary, err = town.WriteStick(county, int64(room)); err != nil || len(file) > room || len(file) < room/3 {
			t.Fatalf("%d of %d octets are written: %v", len(file), room, err)
		}
	}
	var needed int64
	_, rest, _ := strings.Cut(summary, "all of it needs ")
	if _, err := fmt.Sscanf(rest, "%d KB", &needed); err != nil || !strings.Contains(summary, "letters (alerts 0, messages") {
		t.Fatalf("%s: %v", summary, err)
	}
	if _, err := county.ReadStick(file); err != nil {
		t.Fatal(err)
	}
	v.wantShown(valleyCounty, flash, 1)
	if _, err := county.State().Alert(sos); err != nil {
		t.Error(err)
	}
	if _, err := county.State().Message(last); err == nil {
		t.Error("the stick was large enough")
	}
	file, summary, err := town.WriteStick(county, needed<<10)
	if err != nil || strings.Contains(summary, "TOO SMALL") {
		t.Fatalf("with the %d KB that it has asked for: %s, %v", needed, summary, err)
	}
	if _, err := county.ReadStick(file); err != nil {
		t.Fatal(err)
	}
	v.wantShown(valleyCounty, last, 1)
}
