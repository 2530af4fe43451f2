package state

import (
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// LimitedCA is a CA that is valid only for the site's names and addresses: see package pki. It has no secret.
type LimitedCA struct {
	Name   string `json:"name"`
	Root   []byte `json:"root"`   // DER
	Bridge []byte `json:"bridge"` // DER
}

// MaxLimitedCAs is how many limited CAs are kept. Each one makes every TLS handshake longer.
const MaxLimitedCAs = 8

func LimitedCAs(r kv.Source) []LimitedCA {
	all, _ := kv.Get[[]LimitedCA](r, table.LimitedCA.Key())
	return all
}

// LimitedCAs lists the limited CAs, the newest first.
func (v *View) LimitedCAs() ([]LimitedCA, error) { return kv.Ask(v.r, LimitedCAs) }
