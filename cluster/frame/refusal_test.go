package frame_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
)

func TestARefusalKeepsItsOctetsOnTheWire(t *testing.T) {
	type answer struct {
		frame.Refusal
		Size int `cbor:"4,keyasint,omitempty"`
	}
	const released = "\x00\x00\x00\x0f\xa4\x01\x05\x02\x64busy\x03\x62no\x04\x07"
	busy := fusion.E(fusion.Busy, "busy", "no")
	if got, err := frame.Encode(answer{frame.RefusalOf(busy), 7}, 100); err != nil || string(got) != released {
		t.Errorf("written as %q, %v", got, err)
	}
	var a answer
	err := frame.Read(bytes.NewBufferString(released), &a, 100)
	if err != nil || !errors.Is(a.Err(), busy) || a.Detail != "no" || a.Size != 7 {
		t.Errorf("read as %+v, %v", a, err)
	}
}
