package satphone_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

func TestPartsOfATextAreShownSoonAndCompletedLater(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{})
		defer s.stop()
		text := strings.Repeat("水", 134) + "速派船"
		showsIncomplete := func() bool {
			return slices.Contains(s.State().Facts, transports.Fact{Name: "incomplete", Value: "1"})
		}
		if err := s.modem.Text("139", text, 2); err != nil { // the last of three parts is lost
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if texts, _ := s.got(); texts != "" || !showsIncomplete() {
			t.Errorf("at first %q came; the gateway shows %v", texts, s.State().Facts)
		}
		partial := "139: " + strings.Repeat("水", 134) + "…"
		for _, wait := range []time.Duration{90 * time.Second, 15 * time.Minute} {
			time.Sleep(wait)
			if texts, _ := s.got(); texts != partial || !showsIncomplete() {
				t.Errorf("after %v more, %q came; the gateway shows %v", wait, texts, s.State().Facts)
			}
		}
		if err := s.modem.Text("139", text, 0, 1); err != nil { // now only that part arrives
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if texts, _ := s.got(); texts != partial+"|139: "+text || showsIncomplete() || s.modem.Stored() != 0 {
			t.Errorf("in the end %q came, and %d are on the card", texts, s.modem.Stored())
		}
	})
}

func TestAnIncompleteTextIsShownOnceByAModemWithOneMemory(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newStation(t, peer.ATQuirks{OneMemory: true})
		defer s.stop()
		time.Sleep(time.Minute)
		if err := s.modem.Text("139", strings.Repeat("水", 100), 1); err != nil { // the second part is lost
			t.Fatal(err)
		}
		time.Sleep(15 * time.Minute)
		if texts, _ := s.got(); strings.Count(texts, "139: ") != 1 {
			t.Errorf("%q came", texts)
		}
	})
}
