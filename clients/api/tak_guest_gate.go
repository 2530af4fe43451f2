package api

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
)

// guestGate implements inbox.Guest by what is disclosed to a partner's device.
type guestGate struct{ takGuest }

func (guestGate) Mask(name string) string { return partner.MaskNumbers(name) }

func (g guestGate) MayWrite(groups []fusion.Number) bool {
	sight, err := g.sight()
	return err != nil || !slices.ContainsFunc(groups, func(n fusion.Number) bool {
		group, _ := sight.Picture.Group(partner.OpaqueID(sight.Partner, "group", n))
		return !group.Write
	})
}

func (g guestGate) Post(ctx context.Context, groups []fusion.Number, text string) error {
	gate := g.accounts.partnerGate
	sight, err := g.sight()
	for _, n := range groups {
		if err == nil {
			err = gate.Post(ctx, sight, partner.Text{ID: g.accounts.newID(), Name: g.device.Name, Text: text,
				Group: partner.OpaqueID(sight.Partner, "group", n), Device: g.device.ID})
		}
	}
	return gate.Refuse(g.device.Partner, err)
}

// AlertGroup chooses a group in which the partner may write: the wanted one, or else the first, with speech if any
// has. A rescue's group is left out, so that a further call stays with the team.
func (g guestGate) AlertGroup(wanted fusion.Number) fusion.Number {
	sight, _ := g.sight() // an unreadable record stops no alert
	var chosen, spoken, written fusion.Number
	for _, group := range sight.Picture.Groups {
		switch n := sight.Groups[group.ID]; {
		case !group.Write || sight.Added[group.ID]:
		case n == wanted:
			chosen = n
		case group.Talk:
			spoken = cmp.Or(spoken, n)
		default:
			written = cmp.Or(written, n)
		}
	}
	return cmp.Or(chosen, spoken, written)
}
