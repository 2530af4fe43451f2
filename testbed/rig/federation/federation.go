package federation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/rig/site"
	"github.com/guantong-net/guantong/transports/vsat"
)

// Place describes a site that is to be started.
type Place struct {
	Number fusion.Site
	Name   string
	Nodes  int
	Code   string      // code of its division (GB/T 2260); may be empty
	Under  fusion.Site // the site above it; 0: none
	Up     int64       // bit/s that its satellite modem sends, if a Tie needs one; 0: 100 Mbit/s
	Down   int64       // bit/s that the modem receives
	More   string      // further lines of its configuration
	First  string      // further lines for its first node only
	Disk   bool        // each node has a file system of its own; only root can make one
	Binary string      // its own program, such as an earlier release; empty: the Config's

	Telephone string // further lines of the section telephone, indented
}

// Tie is a link between two sites. Any node of From dials, and the link leads to one node of To.
type Tie struct {
	Name     string
	From, To fusion.Site
	Bearer   string     // internet or vsat
	Up, Down link.Shape // from From to To, and back
	Cut      bool       // from the start
}

// Config configures a Federation.
type Config struct {
	Binary, Dir string
	Places      []Place
	Ties        []Tie
	Seed        uint64
	// OnlyNeighbours enrols only the two sites of each Tie with each other, as operators do by the manual.
	OnlyNeighbours bool
	Announce       string // see site.Config
}

// Federation is a group of running sites. Methods that change something must be used by one goroutine at a
// time.
type Federation struct {
	Sites map[fusion.Site]*site.Site
	Links map[string]*link.Link

	cfg            Config
	modemAddresses map[fusion.Site]string
}

// Start starts all sites and connects them. The processes run until the context life ends. After an error,
// the returned Federation must be closed too.
func Start(ctx, life context.Context, c Config) (*Federation, error) {
	f := &Federation{cfg: c, Sites: make(map[fusion.Site]*site.Site), Links: make(map[string]*link.Link), modemAddresses: make(map[fusion.Site]string)}
	for _, p := range c.Places {
		more, err := f.siteSettings(p)
		if err != nil {
			return f, err
		}
		config := site.Config{Binary: cmp.Or(p.Binary, c.Binary), Dir: filepath.Join(c.Dir, fmt.Sprint("site-", p.Number)),
			Nodes: p.Nodes, More: more, First: p.First, Telephone: p.Telephone, Announce: c.Announce}
		if p.Disk {
			config.Disk = diskSize
		}
		s, err := site.Start(ctx, life, config)
		if err != nil {
			return f, fmt.Errorf("federation: %s: %w", p.Name, err)
		}
		f.Sites[p.Number] = s
	}
	for _, t := range c.Ties {
		if err := f.openLink(t); err != nil {
			return f, err
		}
	}
	return f, f.enrol(ctx)
}

const diskSize = 1 << 30

// siteSettings returns the YAML lines with a site's number, name and satellite modem. It notes the
// modem's address for openLink.
func (f *Federation) siteSettings(p Place) (string, error) {
	settings := fmt.Sprintf("site:\n  number: %d\n  name: %q\n%s", p.Number, p.Name, p.More)
	itsSatelliteLink := func(t Tie) bool { return t.Bearer == vsat.Name && (t.From == p.Number || t.To == p.Number) }
	if !slices.ContainsFunc(f.cfg.Ties, itsSatelliteLink) {
		return settings, nil
	}
	address, err := modemAddress(p.Nodes)
	if err != nil {
		return "", err
	}
	f.modemAddresses[p.Number] = address
	return settings + fmt.Sprintf("vsat:\n  listen: %s\n  up: %d\n  down: %d\n", address, modemRate(p.Up), modemRate(p.Down)), nil
}

// modemAddress returns the address on which a site's nodes listen for satellite links. If there are several
// nodes, each finds a free port, because they only dial.
func modemAddress(nodes int) (string, error) {
	if nodes > 1 {
		return "127.0.0.1:0", nil
	}
	c, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return "", fmt.Errorf("federation: a port for a modem: %w", err)
	}
	return c.LocalAddr().String(), c.Close()
}

// modemRate returns the modem's setting for a rate in bit/s. An unset rate becomes 100 Mbit/s.
func modemRate(rate int64) int64 { return cmp.Or(rate, 100_000_000) }

// openLink opens a link to the address on which the site t.To listens.
func (f *Federation) openLink(t Tie) (err error) {
	to := f.modemAddresses[t.To]
	if t.Bearer != vsat.Name {
		to = f.Sites[t.To].Leader().Port() // host:port
	}
	f.Links[t.Name], err = link.New(link.Config{To: to, Up: t.Up, Down: t.Down, Seed: f.cfg.Seed})
	if err == nil && t.Cut {
		f.Links[t.Name].Cut()
	}
	return err
}

// enrol makes all pairs of sites that can reach each other exchange their cards. A card has a site's name,
// keys and addresses.
func (f *Federation) enrol(ctx context.Context) error {
	cards := make(map[fusion.Site]string)
	for _, p := range f.cfg.Places {
		s := f.Sites[p.Number]
		if p.Code != "" {
			if err := Insist(ctx, s, fmt.Sprintf("site place %s%s", p.Code, parentArgument(p.Under))); err != nil {
				return err
			}
		}
		// A new site has no card until its nodes have agreed on a cluster version.
		if err := s.Await(ctx, "its cluster version", func() bool {
			card, err := s.Nodes[0].Command(ctx, "site card")
			cards[p.Number] = card
			return err == nil
		}); err != nil {
			return err
		}
	}
	for _, a := range f.cfg.Places {
		for _, b := range f.cfg.Places {
			if a.Number == b.Number {
				continue
			}
			if route := f.route(a.Number, b.Number); route != "" {
				if err := Insist(ctx, f.Sites[a.Number], "site admit "+cards[b.Number]+" "+route); err != nil {
					return err
				}
				if b.Under != a.Number {
					continue
				}
				if err := Adopt(ctx, f.Sites[a.Number], b.Number); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// route returns the arguments of "site admit" that say how one site reaches another: by dialling addresses,
// by waiting for the other one to dial, or through common neighbours. It is empty if there is no route.
func (f *Federation) route(from, to fusion.Site) string {
	var args, via []string
	neighbours := make(map[[2]fusion.Site]bool) // pairs of connected sites
	for _, t := range f.cfg.Ties {
		scheme := ""
		if t.Bearer == vsat.Name {
			scheme = "vsat://"
		}
		switch {
		case t.From == from && t.To == to:
			args = append(args, scheme+f.Links[t.Name].Address())
		case t.From == to && t.To == from:
			args = append(args, "wait")
		}
		neighbours[[2]fusion.Site{t.From, t.To}] = true
		neighbours[[2]fusion.Site{t.To, t.From}] = true
	}
	for _, p := range f.cfg.Places {
		if neighbours[[2]fusion.Site{p.Number, from}] && neighbours[[2]fusion.Site{p.Number, to}] {
			via = append(via, fmt.Sprint(p.Number))
		}
	}
	if len(args) == 0 && len(via) > 0 && !f.cfg.OnlyNeighbours {
		args = []string{"via=" + strings.Join(via, ","), "wait"}
	}
	return strings.Join(args, " ")
}

func parentArgument(s fusion.Site) string {
	if s == 0 {
		return ""
	}
	return fmt.Sprintf(" under %d", s)
}

// Insist repeats a command until a site accepts it. A new site accepts some only after its nodes have
// reported what they support.
func Insist(ctx context.Context, s *site.Site, line string) error {
	var last error
	label := line[:min(len(line), 20)] // names the command in an error
	err := s.Await(ctx, label, func() bool {
		_, last = s.Nodes[0].Command(ctx, line)
		return last == nil
	})
	return errors.Join(err, last)
}

// Adopt lets an admitted site be the child of another. It does nothing unless that site's card has asked for it, so an
// earlier release, which lacks the command, can be the parent too.
func Adopt(ctx context.Context, parent *site.Site, child fusion.Site) error {
	if list, err := parent.Nodes[0].Command(ctx, "site list"); err != nil || !strings.Contains(list, "site adopt") {
		return err
	}
	return Insist(ctx, parent, fmt.Sprint("site adopt ", child))
}

// Close ends all processes and links.
func (f *Federation) Close() error {
	var errs []error
	for _, s := range f.Sites {
		errs = append(errs, s.Close())
	}
	for _, l := range f.Links {
		if l != nil {
			errs = append(errs, l.Close())
		}
	}
	return errors.Join(errs...)
}
