package telephone

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
)

// A person has two telephones with many keys. One of them has restarted and subscribes again.
func TestANewLampTakesThePlaceOfTheTelephonesOldestOne(t *testing.T) {
	t.Parallel()
	l := lamps{all: make(map[string]*lamp)}
	for i := range maxLampsPerPhone + 1 {
		for _, phone := range []string{"old", "new"} {
			if phone == "old" && i == maxLampsPerPhone {
				continue
			}
			if !l.add(&lamp{dialog: &dialog{callID: phone + fmt.Sprint(i)}, owner: 11002, phone: phone,
				expires: time.Unix(int64(i), 0)}) {
				t.Fatalf("lamp %d is refused", i)
			}
		}
	}
	if len(l.all) != 2*maxLampsPerPhone || l.all[dialogKey("new0", "")] != nil || l.all[dialogKey("old0", "")] == nil {
		t.Errorf("%d lamps; the oldest ones are %v and %v", len(l.all), l.all[dialogKey("new0", "")], l.all[dialogKey("old0", "")])
	}
	for i := range 2 * maxLampsPerUnit {
		l.add(&lamp{dialog: &dialog{callID: fmt.Sprint(i)}, owner: 11002, phone: fmt.Sprint(i),
			expires: time.Unix(1e6, 0)})
	}
	if len(l.all) != maxLampsPerUnit {
		t.Errorf("one extension has %d lamps", len(l.all))
	}
}

// A telephone was out of reach, or too busy, when its lamp changed.
func TestALampIsToldAgain(t *testing.T) {
	g, b := newGateway(t), newSwitchboard(t)
	t.Cleanup(func() { g.acceptAll.Store(true) })
	s := serve(t, Config{UDP: "127.0.0.1:0"}, accountList{}, b, b)
	at, uri := netip.MustParseAddrPort(g.addr), sip.Uri{Scheme: "sip", User: "1002", Host: "127.0.0.1"}
	x := &lamp{owner: 11002, shows: 11003, expires: s.now().Add(time.Hour), dialog: &dialog{
		callID: "lamp", localTag: "a", remoteTag: "b", local: party{"", uri}, remote: party{"", uri}, target: uri, transport: "UDP", dest: at,
	}}
	s.lamps.add(x)
	done := make(chan struct{})
	s.background.Go(func() {
		defer close(done)
		s.notifyLamp(x, false)
	})
	first, reply := g.next(t, sip.NOTIFY)
	reply(503, "", "")
	<-done
	s.retryLamps(s.now().Add(maxLampRetry))
	second, reply := g.next(t, sip.NOTIFY)
	for second.CSeq().SeqNo == first.CSeq().SeqNo { // the first one was sent twice
		second, reply = g.next(t, sip.NOTIFY)
	}
	reply(200, "", "")
	x.notifying.Lock()
	defer x.notifying.Unlock()
	if again := s.lamps.due(s.now().Add(time.Hour)); !x.confirmed || len(again) > 0 {
		t.Errorf("confirmed: %t; %d lamps would be notified a third time", x.confirmed, len(again))
	}
}
