package mumble_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha1"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/clients/mumble/protocol"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/directory"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/mumbleapp"
	"github.com/guantong-net/guantong/testbed/peer"
)

// The people and groups of apitest. Alice and Bob are in the first group, Carol in the second, and Dora dispatches.
const (
	first, second           fusion.Number = 11001, 11002
	alice, bob, carol, dora fusion.Number = 12001, 12002, 12003, 12004
)

// The sessions from which an app hears tones and announcements.
const tones, announcer = 2, 3

// rig is a gateway with the real API, record and floor.
type rig struct {
	*apitest.House
	ctx     context.Context
	gateway *mumble.Gateway
	admin   *peer.API
	calls   chan help.Call   // for help, of ended devices
	profile mumbleapp.Config // of the apps that app makes
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (r *rig) ok(errs ...error) {
	r.T.Helper()
	if err := errors.Join(errs...); err != nil {
		r.T.Fatal(err)
	}
}

func newRig(t *testing.T, settings mumble.Settings) *rig {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	t.Cleanup(cancel)
	cert := must(mumble.SiteCertificate([]byte("the site's")))
	fingerprint := fmt.Sprintf("%X", sha1.Sum(cert.Certificate[0]))
	address := &api.MumbleAddress{Fingerprint: func(string) string { return fingerprint }}
	r := &rig{ctx: ctx, calls: make(chan help.Call, 9),
		House: apitest.New(t, apitest.Options{Config: api.Config{Mumble: address}})}
	settings.Listen, settings.MaxClients = "127.0.0.64:0", cmp.Or(settings.MaxClients, 100)
	book := must(directory.New(directory.Config{Site: 1}, r.Record, nil))
	r.Talks = newTalks(t, book)
	watch := leaks.New(t)
	deps := mumble.Deps{
		LogIn: r.API.MumbleLogIn, Record: r.Record, Refusals: r.Record.Refusals, Talks: r.Talks,
		Membership: book.Membership,
		Help: func(c help.Call) bool {
			if c.MayBeForHelp() {
				r.calls <- c
			}
			return c.MayBeForHelp()
		},
		Speak:       func(context.Context, notify.Speech) ([]int16, error) { return make([]int16, 640), nil },
		Certificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return cert, nil },
		NewID:       apitest.NewID, Rand: rand.Reader, Log: watch.Log(),
	}
	r.until("a port is free for both TCP and UDP", func() bool {
		r.gateway, _ = mumble.New(ctx, settings, deps)
		return r.gateway != nil
	})
	address.Announce = r.gateway.Addr().String()
	t.Cleanup(watch.Run(r.gateway.Run))
	r.admin = r.logIn("dave")
	return r
}

// withEachApp runs a test with a plain client, and with the habits of each real app.
func withEachApp(t *testing.T, test func(*testing.T, *rig)) { withApps(t, mumbleapp.Profiles(), test) }

// withEachAppThatProvesArrival leaves out the apps for which a bare 收到 confirms nothing.
func withEachAppThatProvesArrival(t *testing.T, test func(*testing.T, *rig)) {
	profiles := mumbleapp.Profiles()
	maps.DeleteFunc(profiles, func(_ string, c mumbleapp.Config) bool { return c.IgnoresProbes })
	withApps(t, profiles, test)
}

func withApps(t *testing.T, profiles map[string]mumbleapp.Config, test func(*testing.T, *rig)) {
	profiles["plain"] = mumbleapp.Config{}
	for name, profile := range profiles {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, mumble.Settings{})
			r.profile = profile
			test(t, r)
		})
	}
}

// config returns the rig's kind of app with a new link.
func (r *rig) config(unit fusion.Number) mumbleapp.Config {
	c := r.profile
	c.Link = r.link(r.admin, unit)
	return c
}

func (r *rig) logIn(user string) *peer.API {
	c, _, err := peer.NewAPI(strings.TrimPrefix(r.URL, "https://"), r.Certificate).Login(r.ctx, user, apitest.Password)
	return must(c, err)
}

func (r *rig) link(by *peer.API, unit fusion.Number) (link wire.MumbleLink) {
	r.ok(by.Call(r.ctx, "POST", "/mumble/devices", wire.MumbleRequest{Unit: unit}, &link))
	return link
}

func (r *rig) until(what string, holds func() bool) {
	r.T.Helper()
	for !holds() {
		if !jobs.Pause(r.ctx, 5*time.Millisecond) {
			r.T.Fatal("never true: " + what)
		}
	}
}

func (r *rig) talker(group fusion.Number) fusion.Number {
	st, _ := r.Talks.State(fusion.GroupTalk(group))
	return st.Talker
}

// app keeps what it hears. Read that only in Await.
type app struct {
	*mumbleapp.App
	rig   *rig
	heard map[fusion.Number][]byte // by session: the last octet of each packet
	ends  map[fusion.Number]int
}

func (r *rig) app(unit fusion.Number) *app { return r.connect(r.config(unit)) }

func (r *rig) connect(c mumbleapp.Config) *app {
	a := &app{rig: r, heard: make(map[fusion.Number][]byte), ends: make(map[fusion.Number]int)}
	c.Hear = func(p protocol.Packet) {
		if from := fusion.Number(p.Session); p.Last {
			a.ends[from]++
		} else {
			a.heard[from] = append(a.heard[from], p.Opus[len(p.Opus)-1])
		}
	}
	a.App = must(mumbleapp.Connect(r.ctx, c))
	r.T.Cleanup(a.Close)
	return a
}

// say sends a packet for each letter, and releases the key.
func (a *app) say(letters string) {
	for _, letter := range []byte(letters) {
		a.rig.ok(a.Say([]byte{0x78, letter}, false))
	}
	a.rig.ok(a.Say(nil, true))
}

// hold keeps talking until the app is closed.
func (a *app) hold() {
	go func() {
		for a.Say([]byte{0x78, '-'}, false) == nil && jobs.Pause(a.rig.ctx, 20*time.Millisecond) {
		}
	}()
}

func (a *app) await(holds func(mumbleapp.Screen) bool) {
	a.rig.T.Helper()
	a.rig.ok(a.Await(a.rig.ctx, holds))
}

func (a *app) shows(words string) {
	a.rig.T.Helper()
	a.await(func(s mumbleapp.Screen) bool { return s.Shows(words) })
}

func (a *app) hears(group fusion.Number, letters string) {
	a.rig.T.Helper()
	a.await(func(mumbleapp.Screen) bool { return strings.ReplaceAll(string(a.heard[group]), "-", "") == letters })
}
