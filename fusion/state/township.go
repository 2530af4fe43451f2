package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Township describes a site that an invitation founds below this one.
type Township struct {
	Name       string `json:"name"`
	Code       string `json:"code"`                  // of its division: see SitePlace
	DutyNumber string `json:"duty_number,omitempty"` // the public telephone number of its duty room
}

// Check returns the refusal that the record would give for the township's own fields.
func (t Township) Check() error {
	if t.Code == "" {
		return refuse.Bad("bad_code", "a township needs the code of its division")
	}
	if len(t.DutyNumber) > maxMobile || strings.Trim(t.DutyNumber, "+-0123456789") != "" {
		return refuse.Bad("bad_telephone", "a duty number has at most %d digits and dashes", maxMobile)
	}
	return cmp.Or(CheckName("township's name", t.Name), CheckCode(t.Code))
}

// Has reports whether a person belongs to the township: their division lies in it, or they have none, and their
// organisation has its name as one level.
func (t Township) Has(division warning.Division, org string) bool {
	return DivisionOf(t.Code).Contains(division) || (division == "" && slices.Contains(strings.Split(org, "/"), t.Name))
}

// TownshipWith returns the site directly below that has a division, also one that was cut out. It is zero if none has.
func TownshipWith(r kv.Source, code string) (township Peer) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	for _, p := range kv.List[Peer](r, table.Peer.Key()) {
		if p.Parent == self.Number && DivisionOf(p.Code) == DivisionOf(code) && !township.Enrolled() {
			township = p
		}
	}
	return township
}

// TownshipWith is the function of that name as a query.
func (v *View) TownshipWith(code string) (Peer, error) {
	return kv.Ask(v.r, func(r kv.Source) Peer { return TownshipWith(r, code) })
}

// NumbersOf lists the numbers of another site's units that we know, and the highest dialled one of its people.
func (v *View) NumbersOf(s fusion.Site) (all []fusion.Number, lastPerson fusion.Number, _ error) {
	err := v.EachUnit(func(u Unit) {
		if u.Number.Addressable() && u.Number.Site() == s {
			all = append(all, u.Number)
			SetIf(&lastPerson, u.Number, u.Kind == PersonUnit && !u.Number.Undialled())
		}
	})
	return all, lastPerson, err
}

// Retiring has numbers that a township's former server has given to its units.
type Retiring struct {
	Numbers []fusion.Number `json:"numbers"`
}

// MaxRetiring limits the numbers in one command.
const MaxRetiring = 500

// SitesInUse returns the numbers that a new township can't get: those of the tree, of enrolled sites, and of townships
// whose invitations are open.
func SitesInUse(r kv.Source, now Moment) tree.Set {
	self, _ := kv.Get[Site](r, table.Site.Key())
	used := TreeOf(r).Listed.Or(tree.SetOf(self.Number))
	for _, p := range kv.List[Peer](r, table.Peer.Key()) {
		if p.Enrolled() && !p.Site.Terminal() {
			used.Add(p.Site)
		} else if p.Parent == self.Number { // the tree lists a child for a moment after it is cut out
			used = used.Minus(tree.SetOf(p.Site))
		}
	}
	for _, x := range kv.List[SiteInvitation](r, table.Invitation.Key()) {
		if x.Township != nil && x.Refusal(now.AsOf(x.At)) == nil {
			used.Add(x.Site)
		}
	}
	return used
}

// NextSite returns the first number after ours that no site has or had, as far as we know. It is 0 if none is left.
func (v *View) NextSite(now Millis) (fusion.Site, error) {
	return kv.Ask(v.r, func(r kv.Source) fusion.Site {
		self, _ := kv.Get[Site](r, table.Site.Key())
		used := SitesInUse(r, v.moment(now))
		for i := range fusion.Site(fusion.MaxSite) {
			if n := (self.Number+i)%fusion.MaxSite + 1; !used.Has(n) && PeerOf(r, n).Site == 0 {
				return n
			}
		}
		return 0
	})
}
