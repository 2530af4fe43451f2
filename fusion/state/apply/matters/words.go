package matters

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A caller's texts to the duty room go wherever their SOS has gone, since another site may be the one that helps.
// They go as ordinary messages.

// sendWords sends a caller's messages to their township and the sites above, if those have their SOS.
func sendWords(c *apply.Change, m matter.Matter) {
	self := c.Self().Number
	if m.Unit.Site() != self || matter.PersonBehind(c, m.Unit) == 0 { // not our unit, or a gateway for many people
		return
	}
	for _, p := range m.Parts {
		if p.Kind != matter.SOS || p.Over {
			continue
		}
		sos, _ := kv.Get[state.Alert](c, table.Alert.OfID(p.ID))
		lacksSOS := func(s fusion.Site) bool { return !sos.CallsInvolve(s) && !c.SharedWith(sos.Group, s) }
		sites := slices.DeleteFunc(slices.Clone(state.SitesAbove(c, self)), lacksSOS)
		if township := sos.Township(); township != 0 {
			sites = append(sites, township)
		}
		for _, site := range sites {
			for _, words := range wordsAfter(c, m, sos) {
				if c.Roomy() { // beyond the command's write limit, the rest goes with the matter's next change
					c.CopyToDutyRoom(words, site)
				}
			}
		}
	}
}

// wordsAfter lists the messages of a matter that follow an SOS, apart from those meant for other people only.
func wordsAfter(r kv.Source, m matter.Matter, sos state.Alert) (words []state.Message) {
	for _, p := range m.Parts {
		if p.Object != matter.MessageObject {
			continue
		}
		x, there := kv.Get[state.Message](r, table.Message.OfID(p.ID))
		if there && sos.IsFollowedBy(x) && (x.DutyRoom || x.DeskReader() != nil) && !x.Expired {
			words = append(words, x)
		}
	}
	return words
}

// isReadFarAway reports whether an event says that another site's duty room has read a message.
func isReadFarAway(c *apply.Change, e state.Event) bool {
	r, is := e.Data.(state.Receipt)
	return is && r.State >= state.Read && r.Recipient == state.DutyRoom(r.Recipient) &&
		r.Recipient.Site() != c.Self().Number
}

// noteTakersReading counts a caller's message as read here when the site that has taken their matter has read it. A
// third site's reading doesn't count, or the taker might never see the message.
func noteTakersReading(c *apply.Change, b *matter.Book, r state.Receipt) {
	m := b.Matter(matter.Deed{Part: r.Message})
	if m == nil || matter.SiteOf(m.TakenBy) != state.SiteName(r.Recipient.Site()) {
		return
	}
	if words, there := kv.Get[state.Message](c, table.Message.OfID(r.Message)); there && words.WaitsForReader() {
		c.MarkReadElsewhere(words, m.TakenBy)
		words, _ = kv.Get[state.Message](c, table.Message.OfID(r.Message))
		b.Follow(state.Event{Type: "message", Data: words})
	}
}
