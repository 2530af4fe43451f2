package camera

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

func TestBFramesAreNamedWhileTheyLast(t *testing.T) {
	sw := video.New(video.Deps{})
	src, err := sw.Add(video.Info{ID: fusion.ID{1}, Codec: video.H264, Online: true}, Unasked{})
	if err != nil {
		t.Fatal(err)
	}
	var seq uint16
	for swap, fault := range []string{"", transports.FaultBFrames, ""} { // 1 swaps the times of each two pictures
		for range 110 {
			seq++
			src.Push(&video.Packet{Seq: seq, Time: uint32(seq^uint16(swap%2)) * 3600, Marker: true, Payload: []byte{0x65, 0x88}})
		}
		sw.Tick()
		st := transports.GatewayState{Up: true}
		if ShowFlaw(&st, src); st.Fault != fault {
			t.Errorf("%+v, want %q", st, fault)
		}
	}
}

type denyingCaller struct {
	Caller
	tries atomic.Int32
}

func (c *denyingCaller) Look(context.Context) (Found, error) {
	c.tries.Add(1)
	return Found{}, &Trouble{Fault: transports.FaultRefused, WrongPassword: true}
}

func TestAWrongPasswordIsRarelyTriedAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		far, sw := &denyingCaller{}, video.New(video.Deps{})
		p, err := NewPull(PullConfig{Info: video.Info{ID: fusion.ID{1}}}, sw, func(*Pull) Caller { return far })
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = p.Run(t.Context()) }()
		advance(30 * time.Minute)
		before := far.tries.Load()
		p.Retry()
		advance(time.Second)
		if after := far.tries.Load(); before != 2 || after != 3 {
			t.Errorf("%d tries in half an hour, and %d after Retry", before, after)
		}
	})
}
