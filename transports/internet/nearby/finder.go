package nearby

import (
	"crypto/ed25519"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
)

const (
	announceEvery = 2 * time.Second
	heardFor      = 4 * announceEvery // an address is forgotten after so long without an announcement
	maxAddresses  = 8                 // of one site
	maxUnproved   = 16                // sites, if signatures can't be checked
	checksASecond = 500               // signatures; a flood takes no more of the processor
)

// Settings are the section nodes.nearby.
type Settings struct {
	Interfaces []string `yaml:"interfaces"`
	Port       uint16   `yaml:"port"`
}

// Check reports invalid settings. listen is the address of the node port.
func (c Settings) Check(listen string) error {
	if len(c.Interfaces) > 0 && (listen == "" || c.Port == 0) {
		return errors.New("nodes.nearby: it needs a port, and nodes.listen")
	}
	return nil
}

// Config is what a Finder needs.
type Config struct {
	Settings
	Self     fusion.Site
	Key      ed25519.PrivateKey                  // nil: nothing is announced
	NodePort netip.AddrPort                      // where the node listens
	KeyOf    func(fusion.Site) ed25519.PublicKey // returns nil for a site that is no member; nil: the keys aren't known
	Log      *slog.Logger
}

// Finder announces this node, and keeps the addresses that other sites announce. It is safe for concurrent use.
type Finder struct {
	cfg    Config
	checks *rate.Limiter

	mu    sync.Mutex
	heard map[fusion.Site][]sighting // in the order in which they were first heard
}

type sighting struct {
	at   netip.AddrPort
	last time.Time
}

// New makes a Finder. Run announces and listens.
func New(c Config) *Finder {
	return &Finder{cfg: c, checks: rate.NewLimiter(checksASecond, checksASecond), heard: make(map[fusion.Site][]sighting)}
}

// hear takes a packet that has come on a network.
func (f *Finder) hear(packet []byte, network netip.Prefix, now time.Time) {
	a, ok := parse(packet)
	if !ok || a.site == f.cfg.Self || !network.Contains(a.at.Addr()) || !f.checks.AllowN(now, 1) ||
		(f.cfg.KeyOf != nil && !isSignedBy(f.cfg.KeyOf(a.site), packet)) {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	known := f.heard[a.site]
	if i := slices.IndexFunc(known, func(s sighting) bool { return s.at == a.at }); i >= 0 {
		known[i].last = now
	} else if len(known) < maxAddresses && (f.cfg.KeyOf != nil || len(f.heard) < maxUnproved) {
		f.heard[a.site] = append(known, sighting{a.at, now})
	}
}

func (f *Finder) forget(now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for site, known := range f.heard {
		if f.heard[site] = slices.DeleteFunc(known, func(s sighting) bool { return now.Sub(s.last) > heardFor }); len(f.heard[site]) == 0 {
			delete(f.heard, site)
		}
	}
}

// Sites lists the sites that are heard now.
func (f *Finder) Sites() []fusion.Site {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Sorted(maps.Keys(f.heard))
}

// Addresses lists where a site is heard now, the newest address first.
func (f *Finder) Addresses(site fusion.Site) (list []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range slices.Backward(f.heard[site]) {
		list = append(list, s.at.String())
	}
	return list
}
