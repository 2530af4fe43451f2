package beidou

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/transports/kind"
	"github.com/guantong-net/guantong/transports/serial"
)

// Settings are a terminal in the configuration file.
type Settings struct {
	serial.Device `yaml:",inline"`
	Card          Number             `yaml:"card"`         // our own, which the parent and the children then learn; may be 0
	Bits          int                `yaml:"bits"`         // size of a message; 0: as the terminal reports
	Frequency     int                `yaml:"frequency"`    // number of the BDS-3 uplink frequency; 0: the default
	PayloadLast   bool               `yaml:"payload_last"` // see Dialect.PayloadLast
	Coding        string             `yaml:"coding"`       // of texts without an envelope: a key of textCodings
	Envelope      Profile            `yaml:"envelope"`     // of all handsets
	Envelopes     map[string]Profile `yaml:"envelopes"`    // of single handsets, by their numbers
	Broadcast     Number             `yaml:"broadcast"`    // see Config.Broadcast
	Unencrypted   bool               `yaml:"unencrypted"`  // see Config.Clear
	Peers         []peerSettings     `yaml:"peers"`
	Handsets      handset.Config     `yaml:",inline"`
}

var textCodings = map[string]Coding{"": Mixed, "mixed": Mixed, "chinese": Chinese, "code": Code}

type peerSettings struct {
	Site fusion.Site   `yaml:"site"`
	Unit fusion.Number `yaml:"unit"`
	Card Number        `yaml:"card"`

	Subordinate bool `yaml:"subordinate"`
}

func (p peerSettings) site() fusion.Site { return cmp.Or(p.Site, p.Unit.Terminal()) }

// scheme marks a card's number among the addresses that a site announces.
const scheme = "beidou://"

// withRelatives adds the first card of each relative. A site or a card that is listed already stays as it is.
func (s Settings) withRelatives(relatives []kind.Relative, listed []Settings) Settings {
	taken := []peerSettings{{Card: s.Broadcast}}
	for _, terminal := range listed {
		taken = slices.Concat(taken, terminal.Peers, []peerSettings{{Card: terminal.Card}})
	}
	s.Peers = slices.Clone(s.Peers)
	for _, r := range relatives {
		for _, address := range r.Announced {
			digits, isCard := strings.CutPrefix(address, scheme)
			card, err := strconv.ParseUint(digits, 10, 32)
			peer := peerSettings{Site: r.Site, Card: Number(card)}
			clashes := func(p peerSettings) bool { return p.Card == peer.Card || p.Site == peer.Site }
			if isCard && err == nil && card != 0 && !slices.ContainsFunc(taken, clashes) {
				s.Peers, taken = append(s.Peers, peer), append(taken, peer)
			}
		}
	}
	return s
}

// Check reports invalid settings of a terminal at a site. It adds the peers' cards to cards, which has those of
// the site's other terminals.
func (s Settings) Check(here fusion.Site, cards map[Number]fusion.Site) (err error) {
	listed := map[Number]bool{0: true, s.Broadcast: true}
	for _, p := range s.Peers {
		// A peer needs a unique card, and either a unit or another valid site, but not both.
		uniqueCard := !listed[p.Card] && cmp.Or(cards[p.Card], p.site()) == p.site()
		hasSite, hasUnit := p.Site != 0, p.Unit != 0
		badSite := p.Site == here || p.Site > fusion.MaxSite
		if !uniqueCard || hasSite == hasUnit || badSite {
			err = errors.Join(err, fmt.Errorf("peer with card %s: a card of its own, and another site or a unit that is a field terminal", p.Card))
		}
		cards[p.Card], listed[p.Card] = p.site(), true
	}
	if s.Bits < 0 || s.Bits > maxBits || s.Frequency < 0 || s.Frequency > 5 {
		err = errors.Join(err, errors.New("bits are up to 14000, frequency 1 to 5"))
	}
	if textCodings[s.Coding] == 0 {
		err = errors.Join(err, fmt.Errorf("coding: %q is not mixed, chinese or code", s.Coding))
	}
	return errors.Join(s.Handsets.Check(), err, s.checkEnvelopes())
}

func (s Settings) checkEnvelopes() (err error) {
	for _, p := range append(slices.Sorted(maps.Values(s.Envelopes)), s.Envelope) {
		if _, known := profiles[p]; !known && p != "" {
			err = errors.Join(err, fmt.Errorf("envelope %q is not one of %q", p, slices.Sorted(maps.Keys(profiles))))
		}
	}
	for _, number := range slices.Sorted(maps.Keys(s.Envelopes)) {
		if _, notACard := strconv.ParseUint(number, 10, 32); notACard != nil {
			err = errors.Join(err, fmt.Errorf("envelopes: %q is not the number of a card", number))
		}
	}
	return err
}

// Config returns the terminal's configuration.
func (s Settings) Config() Config {
	c := Config{Name: s.Name, Port: s.Port, Open: s.Device.Config().Open, Bits: s.Bits, Profiles: make(map[Number]Profile),
		Dialect: Dialect{Frequency: s.Frequency, Text: textCodings[s.Coding], PayloadLast: s.PayloadLast}}
	for _, p := range s.Peers {
		c.Peers = append(c.Peers, Peer{Site: p.site(), Card: p.Card, Subordinate: p.Subordinate})
	}
	for number, profile := range s.Envelopes {
		if card, err := strconv.ParseUint(number, 10, 32); err == nil {
			c.Profiles[Number(card)] = profile
		}
	}
	listed := s.Handsets.Owners(nil)
	c.IsHandset = func(card Number) bool { return listed.Unit(card.String()) != 0 }
	c.Profile, c.Broadcast, c.Clear, c.Announced = s.Envelope, s.Broadcast, s.Unencrypted, s.Card
	return c
}
