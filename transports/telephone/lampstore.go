package telephone

import (
	"maps"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
)

const (
	maxLampsPerPhone = 128
	maxLampsPerUnit  = 5 * maxLampsPerPhone // an extension may have several telephones
	maxLamps         = 8192
	firstLampRetry   = 5 * time.Second // wait before a notification is repeated for the first time
	maxLampRetry     = time.Minute     // longest wait
)

// lamp is a busy lamp: a telephone's subscription to the calls of another extension (RFC 4235).
type lamp struct {
	dialog *dialog
	owner  fusion.Number // the extension that the key belongs to
	login  string        // fingerprint of that extension's user name and password
	phone  string        // which of the extension's telephones it belongs to
	shows  fusion.Number
	user   string // user name of the extension shown

	// The lock of lamps guards these.
	expires time.Time
	retryAt time.Time // when to repeat the last notification; zero: it was confirmed, or is under way
	misses  int       // notifications in a row that weren't confirmed

	notifying sync.Mutex // held while notifying, so that the last notification is the newest
	version   int
	lastBody  string
	confirmed bool // the telephone has confirmed lastBody
}

// lamps holds the lamps of all telephones by their dialogs.
type lamps struct {
	mu  sync.Mutex
	all map[string]*lamp
}

// renew extends a lamp's life and returns it, or nil if its owner has no lamp in this dialog. From now on
// notifications go to the source of the renewal, since a NAT or a new connection may have changed the
// telephone's port.
func (l *lamps) renew(d *dialog, owner fusion.Number, until time.Time) *lamp {
	l.mu.Lock()
	defer l.mu.Unlock()
	x := l.all[dialogKey(d.callID, d.localTag)]
	if x == nil || x.owner != owner {
		return nil
	}
	x.expires = until
	x.dialog.follow(d)
	return x
}

// timeLeft returns how long a lamp still lasts.
func (l *lamps) timeLeft(x *lamp, now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(0, x.expires.Sub(now))
}

// add reports false if there are too many lamps in all. A telephone with too many loses its oldest one: after
// a power cut it subscribes again without having ended its old subscriptions. The same goes for an extension.
func (l *lamps) add(x *lamp) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.makeRoom(maxLampsPerPhone, func(o *lamp) bool { return o.owner == x.owner && o.phone == x.phone })
	l.makeRoom(maxLampsPerUnit, func(o *lamp) bool { return o.owner == x.owner })
	if len(l.all) >= maxLamps {
		return false
	}
	l.all[dialogKey(x.dialog.callID, x.dialog.localTag)] = x
	return true
}

// makeRoom removes the oldest of the lamps that match if there are as many as allowed.
func (l *lamps) makeRoom(limit int, match func(*lamp) bool) {
	count, oldest := 0, ""
	for key, o := range l.all {
		if !match(o) {
			continue
		}
		count++
		if oldest == "" || o.expires.Before(l.all[oldest].expires) {
			oldest = key
		}
	}
	if count >= limit {
		delete(l.all, oldest)
	}
}

func (l *lamps) remove(x *lamp) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.all, dialogKey(x.dialog.callID, x.dialog.localTag))
}

// has reports whether a dialog belongs to a lamp.
func (l *lamps) has(dialog string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all[dialog] != nil
}

// showing returns the lamps that show an extension.
func (l *lamps) showing(unit fusion.Number) (list []*lamp) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, x := range l.all {
		if x.shows == unit {
			list = append(list, x)
		}
	}
	return list
}

// sweep removes lamps that were not renewed.
func (l *lamps) sweep(now time.Time) {
	l.removeIf(func(x *lamp) bool { return now.After(x.expires) })
}

func (l *lamps) removeIf(match func(*lamp) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.all, func(_ string, x *lamp) bool { return match(x) })
}

// scheduleRetry sets when to repeat an unconfirmed notification. The telephone may be cut off for long, so
// the wait doubles each time.
func (l *lamps) scheduleRetry(x *lamp, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	x.retryAt = now.Add(min(firstLampRetry<<min(x.misses, 10), maxLampRetry))
	x.misses++
}

func (l *lamps) confirmed(x *lamp) {
	l.mu.Lock()
	defer l.mu.Unlock()
	x.retryAt, x.misses = time.Time{}, 0
}

// due returns the lamps whose notification has to be repeated now.
func (l *lamps) due(now time.Time) (list []*lamp) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, x := range l.all {
		if !x.retryAt.IsZero() && !now.Before(x.retryAt) {
			x.retryAt = time.Time{}
			list = append(list, x)
		}
	}
	return list
}

// phoneOf tells the telephones of one extension apart: by their own addresses, since all may be behind one
// NAT, and by those that we see. Ports are left out, because they change with each connection.
func phoneOf(req *sip.Request) string {
	own := ""
	if c := req.Contact(); c != nil {
		own = c.Address.Host
	}
	return sourceOf(req).Addr().String() + " " + own
}
