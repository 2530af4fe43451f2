package state

import (
	"encoding/base64"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// MaxEmblem limits an emblem, in octets. It is small enough to be kept in the record instead of a file.
const MaxEmblem = 48 << 10

// Emblem is the site's picture.
type Emblem struct {
	PNG []byte `json:"png,omitempty"` // empty: the site has none
}

// Nameplate is what a site shows of itself.
type Nameplate struct {
	Name   string `json:"name"`             // the site's name
	Emblem string `json:"emblem,omitempty"` // a data: URL
}

func NameplateOf(r kv.Source) Nameplate {
	site, _ := kv.Get[Site](r, table.Site.Key())
	plate := Nameplate{Name: site.Name}
	if e, there := kv.Get[Emblem](r, table.Emblem.Key()); there {
		plate.Emblem = "data:image/png;base64," + base64.StdEncoding.EncodeToString(e.PNG)
	}
	return plate
}

// Nameplate returns the site's name and emblem.
func (v *View) Nameplate() (Nameplate, error) { return kv.Ask(v.r, NameplateOf) }
