package forward

import (
	"bytes"
	"errors"
	"testing"

	"github.com/guantong-net/guantong/fusion"
)

func TestARefusalKeepsItsOctetsOnTheWire(t *testing.T) {
	const released = "\x00\x00\x00\x0f\xa4\x01\x07\x02\x05\x03\x64busy\x04\x62no"
	busy := fusion.E(fusion.Busy, "busy", "no")
	if got, err := encodeFrame(refusal(7, busy)); err != nil || string(got) != released {
		t.Errorf("written as %q, %v", got, err)
	}
	var a answer
	err := readFrame(bytes.NewBufferString(released), &a)
	if err != nil || !errors.Is(a.err(), busy) || a.Detail != "no" || a.Seq != 7 {
		t.Errorf("read as %+v, %v", a, err)
	}
}
