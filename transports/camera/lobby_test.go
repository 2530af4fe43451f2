package camera

import (
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

func TestTheBusiestAddressMakesRoomInTheLobby(t *testing.T) {
	var l Lobby
	var evicted []int
	enter := func(host byte, n int) func() {
		return l.Enter(&net.TCPAddr{IP: net.IPv4(192, 0, 2, host), Port: n}, func() { evicted = append(evicted, n) })
	}
	enter(1, 0) // a slow drone
	enter(2, 1)()
	for n := 2; n < LobbySize+3; n++ {
		enter(2, n)
	}
	if !slices.Equal(evicted, []int{2, 3}) {
		t.Errorf("evicted: %v", evicted)
	}
}

func TestAStreamThatEndsBadlyStaysAFaultForAWhile(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var e Endings
		fault := func() string {
			st := transports.GatewayState{Up: true}
			e.Show(&st)
			return st.Fault
		}
		closed := errors.New("the sender has closed the connection")
		if e.Note(video.Info{ID: fusion.ID{1}}, closed); fault() != "" {
			t.Error("a drone that has landed is a fault")
		}
		if e.Note(video.Info{ID: fusion.ID{1}, Flaw: video.NoStart}, closed); fault() != transports.FaultNoPictures {
			t.Error("a stream that showed nothing is forgotten")
		}
		if time.Sleep(endingLasts + time.Second); fault() != "" {
			t.Error("the fault doesn't end")
		}
	})
}
