package help_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// desk gets the alerts of a gate.
type desk struct {
	*help.Gate
	diskErr error

	mu     sync.Mutex
	alerts []state.Alert
}

func newDesk() *desk {
	d := &desk{}
	d.Gate = help.NewGate(help.Deps{
		Raise: func(_, _ string, alert func() state.Alert) {
			d.mu.Lock()
			defer d.mu.Unlock()
			d.alerts = append(d.alerts, alert())
		},
		Store: func(context.Context, state.Alert) error { return d.diskErr },
	})
	return d
}

func (d *desk) heard() []state.Alert {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.alerts)
}

func TestAKeyAndWordsOfDistressSoundAndOtherTextsDoNot(t *testing.T) {
	for want, c := range map[string]help.Call{
		"【手机 张三 未鉴权】紧急求救 （停用）": {Claims: "手机 张三", Key: true, Note: "停用"},
		"【电话 801 未鉴权】SOS 桥头":   {Claims: "电话 801", Text: "SOS 桥头"},
		"老人被困在二楼":              {Text: "老人被困在二楼"},
		"":                     {Claims: "电话 801", Text: "一切正常"},
	} {
		d, got := newDesk(), ""
		heard := d.Hear(c)
		for _, a := range d.heard() {
			got += a.Text
		}
		if got != want || heard != (want != "") {
			t.Errorf("%+v: heard %v as %q", c, heard, got)
		}
	}
}

func TestAFloodIsGatheredAndSilencesNobodyElse(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const flooder, repeater fusion.Number = 10001, 10002
		d := newDesk()
		for i := range byte(60) {
			d.DiskRefused(fusion.ID{1, i}, state.Message{From: flooder, Text: fmt.Sprint("救命", i, "。")})
		}
		for range 3 {
			d.DiskRefused(fusion.ID{2}, state.Message{From: repeater, Text: "救命"})
		}
		if got := d.heard(); len(got) != 21 || got[20].Unit != repeater {
			t.Fatalf("at once: %+v", got)
		}
		time.Sleep(time.Hour) // of virtual time
		got := d.heard()
		if len(got) != 22 || got[21].Unit != flooder || strings.Count(got[21].Text, "救命") != 40 {
			t.Errorf("later: %+v", got[21:])
		}
	})
}

func TestACallThatIsNotStoredSoundsOnceAndItsDeviceIsToldToRepeatIt(t *testing.T) {
	d, c := newDesk(), help.Call{ID: fusion.ID{1}, Device: "phone", Key: true}
	for _, d.diskErr = range []error{errors.New("disk full"), errors.New("still full"), nil} {
		if heard, err := d.HearAndStore(t.Context(), c); !heard || !errors.Is(err, d.diskErr) {
			t.Errorf("heard %v, %v; want %v", heard, err, d.diskErr)
		}
	}
	if got := d.heard(); len(got) != 1 {
		t.Errorf("%+v", got)
	}
}
