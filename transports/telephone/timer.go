package telephone

import (
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
)

// sessionTimer is the session timer of one call (RFC 4028). call.mu guards it once the call is set up.
type sessionTimer struct {
	interval    time.Duration // 0: the peer asked for none, and OPTIONS checks whether it is there
	minSE       time.Duration // the shortest interval that the far end accepts; 0: it hasn't said so
	weRefresh   bool
	useUpdate   bool // refresh with UPDATE, otherwise with INVITE
	refreshedAt time.Time
	running     bool
}

// maxSessionInterval is the longest session interval that is granted or asked for.
const maxSessionInterval = 24 * time.Hour

// readTimer reads the timer that an INVITE or UPDATE asks for. ok is false if the interval is below our
// minimum (RFC 4028 §6).
func readTimer(req *sip.Request, t Timers) (st sessionTimer, ok bool) {
	st.useUpdate = hasToken(req, "Allow", "UPDATE")
	h := req.GetHeader("Session-Expires")
	if h == nil {
		return st, true
	}
	interval, refresher := parseExpires(h.Value())
	if interval == 0 {
		return st, true
	}
	if interval < t.MinSE {
		return st, false
	}
	st.interval = min(interval, maxSessionInterval)
	// We answer this request, so we are the UAS.
	st.weRefresh = refresher == "uas" || !hasToken(req, "Supported", "timer")
	return st, true
}

// parseExpires reads "1800;refresher=uac".
func parseExpires(v string) (time.Duration, string) {
	parts := strings.Split(v, ";")
	n, err := strconv.ParseUint(strings.TrimSpace(parts[0]), 10, 31)
	if err != nil {
		return 0, ""
	}
	refresher := ""
	for _, p := range parts[1:] {
		if name, value, _ := strings.Cut(p, "="); strings.EqualFold(strings.TrimSpace(name), "refresher") {
			refresher = strings.ToLower(strings.TrimSpace(value))
		}
	}
	return time.Duration(n) * time.Second, refresher
}

// answer writes the headers of a 2xx (RFC 4028 §9).
func (st *sessionTimer) answer(res *sip.Response, req *sip.Request) {
	if st.interval == 0 {
		return
	}
	refresher := "uac"
	if st.weRefresh {
		refresher = "uas"
	}
	if hasToken(req, "Supported", "timer") {
		res.AppendHeader(sip.NewHeader("Require", "timer"))
	}
	res.AppendHeader(sip.NewHeader("Session-Expires", seconds(st.interval)+";refresher="+refresher))
}

// ask writes the headers of a request that sets or renews the timer (RFC 4028 §7.4).
func (st *sessionTimer) ask(req *sip.Request) {
	if st.minSE > 0 {
		req.AppendHeader(sip.NewHeader("Min-SE", seconds(st.minSE)))
	}
	if interval := max(st.interval, st.minSE); interval > 0 {
		req.AppendHeader(sip.NewHeader("Session-Expires", seconds(interval)+";refresher=uac"))
	}
}

// tooShort takes the shortest interval from a 422 and reports whether to ask again (RFC 4028 §7.3).
func (st *sessionTimer) tooShort(res *sip.Response) bool {
	h := res.GetHeader("Min-SE")
	if res.StatusCode != 422 || h == nil {
		return false
	}
	minSE, _ := parseExpires(h.Value())
	if minSE <= max(st.interval, st.minSE) || minSE > maxSessionInterval {
		return false
	}
	st.minSE = minSE
	return true
}

// confirmed reads the timer from the 2xx to our INVITE or UPDATE (RFC 4028 §7.2). If the answer has none, an
// old timer goes on: refreshing a session that has no end does no harm.
func (st *sessionTimer) confirmed(res *sip.Response, now time.Time) {
	st.refreshed(now)
	h := res.GetHeader("Session-Expires")
	if h == nil {
		return
	}
	interval, refresher := parseExpires(h.Value())
	if interval < 30*time.Second {
		return
	}
	st.interval, st.weRefresh = interval, refresher != "uas" // we sent the request, so the peer is the UAS
	if res.GetHeader("Allow") != nil {
		st.useUpdate = hasToken(res, "Allow", "UPDATE")
	}
}

// renewed takes the timer of the peer's re-INVITE or UPDATE. A request without a timer means that the peer
// stops refreshing, so the timer is switched off, unless we are the one who refreshes.
func (st *sessionTimer) renewed(asked sessionTimer, now time.Time) {
	switch {
	case asked.interval > 0:
		asked.minSE = st.minSE
		*st = asked
	case !st.weRefresh:
		st.interval = 0
	}
	st.refreshed(now)
}

func (st *sessionTimer) refreshed(now time.Time) { st.refreshedAt, st.running = now, true }

// due reports what to do now: refresh at half the interval if that is our part, or end a session that the
// peer didn't refresh. That happens 32 s or a third of the interval before it expires, whichever is less (RFC
// 4028 §10).
func (st *sessionTimer) due(now time.Time) (refresh, expired bool) {
	if st.interval == 0 || !st.running {
		return false, false
	}
	age := now.Sub(st.refreshedAt)
	if st.weRefresh {
		return age >= st.interval/2, age >= st.interval
	}
	return false, age >= st.interval-min(32*time.Second, st.interval/3)
}
