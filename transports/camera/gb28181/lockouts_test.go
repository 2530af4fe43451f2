package gb28181

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

// guessForADay returns how many wrong passwords are checked if one arrives each second for a day.
func guessForADay(g *lockouts, now *time.Time, from func(i int) netip.Addr, id func(i int) ID, common bool) (n int) {
	for i := range 86_400 {
		*now = now.Add(time.Second)
		if g.check(*now, from(i), id(i), common, false) {
			n++
		}
	}
	return n
}

// Guessing is slow and gets slower: from one address for many IDs, from many addresses for one ID, and for
// the common password from many addresses for many IDs. With IPv6 anybody can use any number of addresses.
func TestGuessingIsSlow(t *testing.T) {
	home, stranger, now := netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("11.0.0.1"), time.Unix(1e9, 0)
	manyAddrs := func(i int) netip.Addr { return netip.AddrFrom4([4]byte{11, byte(i >> 16), byte(i >> 8), byte(i)}) }
	ids := func(i int) ID { return ID(fmt.Sprintf("3402000000132%07d", i)) }
	fresh := func() *lockouts {
		return &lockouts{locks: make(map[lockoutKey]*quota.Lockout), places: make(map[ID][]netip.Prefix)}
	}
	for name, c := range map[string]struct {
		from       func(int) netip.Addr
		id         func(int) ID
		common     bool
		maxChecked int
	}{
		"one address":            {func(int) netip.Addr { return stranger }, ids, false, 750},
		"one ID":                 {manyAddrs, func(int) ID { return deviceID }, false, 46},
		"one in IPv6":            {func(i int) netip.Addr { return netip.AddrFrom16([16]byte{0x20, 1, 14: byte(i >> 8), 15: byte(i)}) }, ids, false, 750},
		"the common one, by all": {manyAddrs, ids, true, 256},
	} {
		if n := guessForADay(fresh(), &now, c.from, c.id, c.common); n > c.maxChecked || n < c.maxChecked/2 {
			t.Errorf("%s: %d tries in a day", name, n)
		}
	}
	// During an attack a device still gets in from a network that it has used before.
	g := fresh()
	g.rememberPlace(deviceID, home)
	guessForADay(g, &now, manyAddrs, func(i int) ID { return []ID{deviceID, ids(i)}[i%2] }, true)
	if !g.check(now, netip.MustParseAddr("10.0.77.5"), deviceID, true, true) {
		t.Error("guessers locked a device out of a network that it has used before")
	}
	if g.check(now, stranger, deviceID, true, true) || g.commonLockedUntil(now).IsZero() {
		t.Error("a correct guess from a new network was allowed, or the common password isn't reported as locked")
	}
	now = now.Add(lockoutLife + time.Second)
	if g.forget(now); len(g.locks) != 0 || !g.check(now, stranger, deviceID, true, true) {
		t.Error("the lockouts didn't expire")
	}
}

// Refused strangers can't fill the disk with log entries.
func TestRefusalsDoNotFillTheLog(t *testing.T) {
	var log bytes.Buffer
	s, err := New(Config{ID: serverID, Low: 2, High: 3}, Deps{Log: slog.New(slog.NewTextHandler(&log, nil)), Now: func() time.Time { return time.Unix(1, 0) }})
	if err != nil {
		t.Fatal(err)
	}
	for i := range 1000 {
		s.noteRefusal(&s.bad.unknown, ID(fmt.Sprint(i)), netip.AddrPort{})
	}
	if n := bytes.Count(log.Bytes(), []byte("\n")); n != refusalLogBurst || s.bad.unknown.Load() != 1000 {
		t.Errorf("%d lines", n)
	}
}

// A guesser is refused while the real device can still register.
func TestAGuesserIsRefused(t *testing.T) {
	x := newSite(t, Config{Secret: password}, 1)
	d := x.registered(gbcamera.Config{})
	guesser := x.device(gbcamera.Config{ID: serverID, Password: "guess"})
	for range 20 {
		if guesser.Register(t.Context(), time.Hour) == nil {
			t.Fatal("a wrong password was accepted")
		}
	}
	if x.server.bad.guesses.Load() == 0 {
		t.Error("no guess was throttled")
	}
	if err := d.Register(t.Context(), time.Hour); err != nil {
		t.Error(err)
	}
}
