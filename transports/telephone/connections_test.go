package telephone

import (
	"net/netip"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// An exchange never logs in, but its connection stays open while the position rings and during the call.
func TestATrunksOwnConnectionStays(t *testing.T) {
	const limit = 200 * time.Millisecond
	b, rings := newSwitchboard(t), make(chan switchboard.Line, 1)
	b.onIncoming = func(l switchboard.Line, _ string) { rings <- l }
	s := serve(t, Config{
		TCP: "127.0.0.1:0", Timers: Timers{StrangerConn: limit}, Trunks: []Trunk{{Name: "x", Hosts: []string{"127.0.0.1:9"}}},
	}, accountList{}, b, b)
	for !s.guard.Knows(netip.MustParseAddrPort("127.0.0.1:9")) { // until the trunk's addresses are resolved
		time.Sleep(time.Millisecond)
	}
	far := newFarEnd(t, "tcp", s.Addr("tcp").String(), "127.0.0.1")
	far.send("INVITE", 1, "", sdpAt("127.0.0.1", 4000))
	line := <-rings
	time.Sleep(2 * limit) // the limit must not apply here
	answered := make(chan error, 1)
	go func() { answered <- line.Answer(t.Context()) }()
	far.awaitOKAndAck(1)
	if err := <-answered; err != nil {
		t.Fatal(err)
	}
	time.Sleep(2 * limit)
	line.Hang(switchboard.Normal)
	far.await("BYE sip:1001@")
}
