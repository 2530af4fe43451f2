package state

import (
	"bytes"
	"encoding/base64"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// nameplateSubject declares the site's emblem.
func nameplateSubject() subject {
	return subject{
		commands: commands{
			command.EmblemSet: onCommand[Emblem]{run: (*change).setEmblem, audit: "site.emblem"},
		},
		events: events{"nameplate": eventOf[Nameplate]},
	}
}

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

func (c *change) setEmblem(e Emblem) error {
	const signature = "\x89PNG\r\n\x1a\n"
	c.target = "site"
	switch {
	case len(e.PNG) == 0:
		c.Delete(tEmblem.Key())
	case len(e.PNG) > MaxEmblem || !bytes.HasPrefix(e.PNG, []byte(signature)):
		return bad("bad_emblem", "an emblem is a PNG of at most %d octets", MaxEmblem)
	default:
		c.Save(tEmblem.Key(), e)
	}
	c.emitNameplate()
	return nil
}

func (c *change) emitNameplate() {
	if c.follows(nameplateHasEvents) {
		c.emit("nameplate", "site", nameplateOf(c))
	}
}

func nameplateOf(r kv.Source) Nameplate {
	site, _ := kv.Get[Site](r, tSite.Key())
	plate := Nameplate{Name: site.Name}
	if e, there := kv.Get[Emblem](r, tEmblem.Key()); there {
		plate.Emblem = "data:image/png;base64," + base64.StdEncoding.EncodeToString(e.PNG)
	}
	return plate
}

// Nameplate returns the site's name and emblem.
func (v *View) Nameplate() (Nameplate, error) { return kv.Ask(v.r, nameplateOf) }
