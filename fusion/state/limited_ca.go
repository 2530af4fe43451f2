package state

import (
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// limitedCASubject declares the CAs that phones and browsers install.
func limitedCASubject() subject {
	return subject{commands: commands{
		command.LimitedCAAdd: onCommand[LimitedCA]{run: (*change).addLimitedCA, audit: "site.ca"},
	}}
}

const (
	// MaxLimitedCAs is how many are kept. Each one makes every TLS handshake longer.
	MaxLimitedCAs = 8

	maxLimitedCASize = 8 << 10 // octets
)

// LimitedCA is a CA that is valid only for the site's names and addresses: see package pki. It has no secret.
type LimitedCA struct {
	Name   string `json:"name"`
	Root   []byte `json:"root"`   // DER
	Bridge []byte `json:"bridge"` // DER
}

func (c *change) addLimitedCA(x LimitedCA) error {
	if err := checkName("CA's name", x.Name); err != nil {
		return err
	}
	c.target = x.Name
	if min(len(x.Root), len(x.Bridge)) == 0 || max(len(x.Root), len(x.Bridge)) > maxLimitedCASize {
		return bad("bad_ca", "a CA's certificate has 1 to %d octets: give fewer names", maxLimitedCASize)
	}
	all := append([]LimitedCA{x}, limitedCAs(c)...)
	c.Save(tLimitedCA.Key(), all[:min(len(all), MaxLimitedCAs)])
	return nil
}

func limitedCAs(r kv.Source) []LimitedCA {
	all, _ := kv.Get[[]LimitedCA](r, tLimitedCA.Key())
	return all
}

// LimitedCAs lists the limited CAs, the newest first.
func (v *View) LimitedCAs() ([]LimitedCA, error) { return kv.Ask(v.r, limitedCAs) }
