package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// SitePlace is this site's place in the tree of sites.
type SitePlace struct {
	// Code is that of the division: 6 digits (GB/T 2260), 9 for a township (GB/T 10114), 12 for a village.
	Code   string      `json:"code,omitempty"`
	Parent fusion.Site `json:"parent,omitempty"` // the parent site; 0: none
}

// provinces lists the first two digits of all codes in GB/T 2260.
const provinces = "11 12 13 14 15 21 22 23 31 32 33 34 35 36 37 41 42 43 44 45 46 50 51 52 53 54 61 62 63 64 65 71 81 82"

// CheckCode accepts the code of an administrative division. It may be empty: a vehicle or a partner has none.
func CheckCode(code string) error {
	if code == "" {
		return nil
	}
	errCode := bad("bad_code", "%.16q is no code of a division: 6 digits of GB/T 2260, 9 of a township, 12 of a village", code)
	lengthValid := len(code) == 6 || len(code) == 9 || len(code) == 12
	allDigits := strings.Trim(code, "0123456789") == ""
	if !lengthValid || !allDigits || !slices.Contains(strings.Fields(provinces), code[:2]) {
		return errCode
	}
	prefecture, county := code[2:4], code[4:6]
	switch {
	case prefecture == "00" && county != "00":
		return errCode // a county lies in a prefecture
	case len(code) > 6 && prefecture == "00":
		return errCode // so does a township; in a prefecture without counties, the county's digits are 00
	case len(code) == 9 && code[6:] == "000", len(code) == 12 && code[6:9] == "000":
		return errCode // the county's own code has 6 digits
	}
	return nil
}

// DivisionOf returns the division of a site's code. It is empty if the site has none.
func DivisionOf(code string) warning.Division {
	d, _ := warning.ParseDivision(code)
	return d
}

func placeKey() kv.Key { return tPlace.Key() }

func (c *change) place() SitePlace {
	p, _ := kv.Get[SitePlace](c, placeKey())
	return p
}

// setPlace sets the site's place in the tree, and tells the other sites.
func (c *change) setPlace(p SitePlace) error {
	c.target = "site"
	self := c.self()
	if err := CheckCode(p.Code); err != nil {
		return err
	}
	if self.Number == 0 || p.Parent == self.Number || p.Parent > fusion.MaxSite {
		return bad("bad_parent", "the site above is another one, 1 to %d", fusion.MaxSite)
	}
	if p.Parent != 0 {
		above := c.peerOf(p.Parent)
		switch {
		case above.Uninvited:
			return conflict("bad_parent", "site %d is only linked with this one; join it with an invitation", p.Parent)
		case above.Parent == self.Number:
			return conflict("parent_loop", "site %d names this one as the site above it", p.Parent)
		case p.Code != "" && above.Code != "" && !DivisionOf(p.Code).Within(DivisionOf(above.Code)):
			return conflict("code_not_below", "%s does not lie in %s, the division of site %d", p.Code, above.Code, p.Parent)
		}
	}
	if p.Parent != c.place().Parent {
		c.queueAnnotations(p.Parent)
	} else {
		c.findRootAnew()
	}
	c.Save(placeKey(), p)
	c.tellSite(nil)
	c.redirectReports()
	c.emit("place", siteName(self.Number), p)
	return nil
}

const siteRef = "site"

// siteOp carries a site's description of itself.
type siteOp struct {
	Name   string      `cbor:"1,keyasint"`
	Code   string      `cbor:"2,keyasint,omitempty"`
	Parent fusion.Site `cbor:"3,keyasint,omitempty"`
}

// tellSite sends this site's name and place to other sites; if to is nil, to all enrolled ones.
func (c *change) tellSite(to []fusion.Site) {
	self := c.self()
	p := c.place()
	if to == nil {
		for _, p := range kv.List[Peer](c, tPeer.Key()) {
			to = append(to, p.Site)
		}
	}
	for batch := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.answerID("site for " + siteName(batch[0])), Type: op.SiteDescribed, Precedence: uint8(fusion.Priority)}
		c.send(ledger.Letter{Op: o, About: siteRef, Stays: true}, siteOp{self.Name, p.Code, p.Parent}, batch)
	}
}

// describeSite applies another site's description of itself. The latest counts.
func (c *change) describeSite(x siteOp, o *op.Op, seq uint64) error {
	if err := checkName("site's name", x.Name); err != nil {
		return err
	}
	if err := CheckCode(x.Code); err != nil {
		return err
	}
	if x.Parent > fusion.MaxSite || x.Parent == o.Origin {
		return bad("bad_parent", "site %d cannot be above site %d", x.Parent, o.Origin)
	}
	p := c.peerOf(o.Origin)
	if !p.enrolled() || !c.isLaterOp(o, seq, p.Described) {
		return nil
	}
	if asksToBeChild(c, p.Site) {
		c.Save(mereNeighbourKey(p.Site), mereNeighbour{})
	}
	if !p.Uninvited {
		x.Parent = c.acceptedParent(p.Site, x.Parent)
	}
	if x.Parent == c.self().Number {
		c.queueAnnotations(o.Origin)
	}
	p.Name, p.Code, p.Parent, p.Described = x.Name, x.Code, x.Parent, Described{o.Incarnation, seq}
	c.savePeer(p)
	c.warnNewcomers(0) // warnings in force may concern the site now
	return nil
}

// Described identifies the op with the latest description of a site.
type Described struct {
	Incarnation uint64 `json:"incarnation"` // of that site
	Seq         uint64 `json:"seq"`         // the op's number
}

// Place returns this site's place in the tree of sites.
func (v *View) Place() (SitePlace, error) {
	p, _, err := kv.Find[SitePlace](v.r, placeKey())
	return p, err
}
