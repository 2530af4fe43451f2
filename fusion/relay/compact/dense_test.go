package compact_test

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

func denseAlert(t testing.TB, p *pair) (*op.Op, []byte) {
	o, ctx := thinMessageOp(t, 5000, message{}, fusion.Flash), p.ctx
	o.ID, o.Type, ctx.Dense = o.ID.Derive("alert"), op.AlertChanged, true
	o.Payload, _ = op.MarshalPayload(map[int]any{1: o.ID, 2: ctx.Station, 3: o.By, 4: ctx.Desk, 5: "三人被困",
		6: 28.153219, 7: 120.691877, 8: o.At})
	frame, err := compact.NewSealer(ctx, p.coder).Op(now, o, 0)
	if err != nil {
		t.Fatal(err)
	}
	return o, frame
}

func TestAnAlertFitsOneShortMessageForANeighbourThatReadsDenseFrames(t *testing.T) {
	p := newPair(t, false)
	o, frame := denseAlert(t, p)
	opener := p.opener(nil)
	if got, err := opener.Open(now.AddDate(-9, 0, 0), frame); len(frame) > 78 || !reflect.DeepEqual(got.Op, o) {
		t.Errorf("%d octets give %+v, %v", len(frame), got.Op, err)
	}
	if _, err := opener.Open(now, frame); !errors.Is(err, compact.ErrReplay) {
		t.Errorf("a second time: %v", err)
	}
	if older, _ := p.sealer.Op(now, o, 0); older[0] == frame[0] {
		t.Error("an earlier release gets the same rule")
	}
	for i := range frame {
		altered := slices.Clone(frame)
		altered[i] ^= 1 << (i % 8)
		if _, err := p.opener(nil).Open(now, altered); err == nil {
			t.Errorf("octet %d was altered unnoticed", i)
		}
	}
}
