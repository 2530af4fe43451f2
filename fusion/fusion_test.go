package fusion_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
)

func TestNumbersAreSiteAndLocalPart(t *testing.T) {
	for _, c := range []struct {
		digits string
		want   fusion.Number
		ok     bool
	}{
		{"101", 70101, true}, {"0101", 70101, true}, {"80101", 80101, true}, {"16769999", 16769999, true},
		{"", 0, false}, {"0", 0, false}, {"16770000", 0, false}, {"9x", 0, false}, {"-1", 0, false}, {"99999999999", 0, false}, {"00101", 0, false},
	} {
		got, err := fusion.ParseNumber(c.digits, 7)
		if (err == nil) != c.ok || got != c.want {
			t.Errorf("%q: %d, %v", c.digits, got, err)
		}
	}
	if n := fusion.NewNumber(fusion.MaxSite, 9999); uint32(n) >= 1<<24 || n.Site() != fusion.MaxSite || n.Local() != 9999 {
		t.Errorf("the highest number %d does not fit trunked radio", n)
	}
}

func TestWordsSurviveJSON(t *testing.T) {
	type all struct {
		ID   fusion.ID
		Talk fusion.Talk
		Call fusion.Talk
		Prec fusion.Precedence
	}
	id := fusion.ID{1, 2, 3}
	in := all{ID: id, Talk: fusion.GroupTalk(10001), Call: fusion.CallTalk(id), Prec: fusion.Flash}
	b, err := json.Marshal(in)
	if err != nil {
		t.Fatal(err)
	}
	var out all
	if err := json.Unmarshal(b, &out); err != nil || out != in {
		t.Errorf("%s: %+v, %v", b, out, err)
	}
	for _, bad := range []string{`{"ID":"12"}`, `{"ID":"zz000000000000000000000000000000"}`, `{"Talk":"call:1"}`, `{"Talk":"12"}`, `{"Prec":"urgent"}`} {
		if json.Unmarshal([]byte(bad), &out) == nil {
			t.Errorf("%s was accepted", bad)
		}
	}
}

func TestAnErrorKeepsItsFaultAndReasonThroughWrapping(t *testing.T) {
	cause := errors.New("disk")
	err := fmt.Errorf("post: %w", fusion.E(fusion.Full, "disk_reserve", "%d left: %v", 7, cause))
	if fusion.FaultOf(err) != fusion.Full || fusion.ReasonOf(err) != "disk_reserve" || !errors.Is(err, cause) {
		t.Errorf("%v", err)
	}
	if !errors.Is(err, &fusion.Error{Fault: fusion.Full, Reason: "disk_reserve"}) || errors.Is(err, &fusion.Error{Fault: fusion.Full}) {
		t.Error("errors.Is must compare both fault and reason")
	}
	if fusion.FaultOf(cause) != fusion.Broken {
		t.Error("a plain error must have the fault Broken")
	}
}

func TestPrecedenceOrders(t *testing.T) {
	if !fusion.Flash.Above(fusion.Routine) || fusion.Routine.Above(fusion.Routine) || fusion.Precedence(9).Valid() {
		t.Error("precedence does not order")
	}
}

func TestATextIsShortenedBetweenCharacters(t *testing.T) {
	for octets, want := range map[int]string{0: "", 2: "", 3: "水", 5: "水", 6: "水位", 7: "水位a", 99: "水位a"} {
		if got := fusion.Shorten("水位a", octets); got != want {
			t.Errorf("%d octets: %q", octets, got)
		}
	}
}

// Calls for help, matters and invitations are told apart by the ends of their IDs.
func TestTheDatedIDsOfOneSecondDifferAtTheirEnds(t *testing.T) {
	ends := map[[4]byte]bool{}
	for i := range byte(200) {
		id := fusion.DatedID([8]byte{i, i, i, i, i, i, i, i}, 1_800_000_000)
		ends[[4]byte(id[len(id)-4:])] = true
	}
	if len(ends) != 200 {
		t.Errorf("200 IDs have %d different ends", len(ends))
	}
}

// The console's id.test.ts has the same ID.
func TestADatedIDHasTheLayoutOfTheConsoles(t *testing.T) {
	if id := fusion.DatedID([8]byte{1, 2, 3, 4, 5, 6, 7, 8}, 1_800_000_000); id.String() != "01020304050607086a4bd10405060708" {
		t.Error(id)
	}
}

func TestADatedIDGivesBackItsPartsAndNoOtherDoes(t *testing.T) {
	id := fusion.DatedID([8]byte{1, 2, 3}, 1_800_000_000)
	if random, seconds, ok := id.Dated(); !ok || random != [8]byte{1, 2, 3} || seconds != 1_800_000_000 {
		t.Errorf("%x, %d, %v", random, seconds, ok)
	}
	if _, _, ok := id.Derive("other").Dated(); ok {
		t.Error("a derived ID counts as dated")
	}
}
