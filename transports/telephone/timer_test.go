package telephone

import (
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
)

// An exchange may refuse a short session interval at first, and set another one later (RFC 4028 §7).
func TestTheFarEndSetsTheSessionInterval(t *testing.T) {
	g, b, s := serveTrunk(t, Trunk{})
	_, reply := g.dial(t, s)
	reply(422, "Min-SE: 1800\n", "")
	invite, reply := g.next(t, sip.INVITE)
	if !containsAll("Min-SE: 1800\r\n", "Session-Expires: 1800;refresher=uac\r\n")(invite.String()) {
		t.Errorf("called again by\n%s", invite)
	}
	reply(200, "Session-Expires: 1800;refresher=uac\n", sdpWith(4000, "8"))
	b.wait("the answer", b.has("answered"))
	c := s.calls.all()[0]

	done := make(chan struct{})
	s.background.Go(func() {
		defer close(done)
		c.refresh()
	})
	_, reply = g.next(t, sip.INVITE)
	reply(422, "Min-SE: 3600\n", "")
	refresh, reply := g.next(t, sip.INVITE)
	if !containsAll("Min-SE: 3600\r\n", "Session-Expires: 3600;refresher=uac\r\n")(refresh.String()) {
		t.Errorf("refreshed by\n%s", refresh)
	}
	reply(200, "Session-Expires: 120;refresher=uas\n", sdpWith(4000, "8"))
	<-done
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timer.interval != 2*time.Minute || c.timer.weRefresh {
		t.Errorf("the timer is %+v", c.timer)
	}
}

// A telephone that holds the call without naming a timer gets none in the answer, and stops refreshing.
func TestAPeerWithoutATimerNeedNotRefresh(t *testing.T) {
	now := time.Unix(1000, 0)
	st := sessionTimer{interval: 90 * time.Second}
	st.renewed(sessionTimer{}, now)
	if _, expired := st.due(now.Add(time.Hour)); expired {
		t.Error("its call is cut off")
	}
	st = sessionTimer{interval: 90 * time.Second, weRefresh: true}
	st.renewed(sessionTimer{}, now)
	if refresh, _ := st.due(now.Add(time.Minute)); !refresh {
		t.Error("we don't refresh any more")
	}
}
