package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// A carrier is an alert that the system raises for parts of the duty queue (texts, calls, reports) that no dispatcher
// has attended to. Each carried part gets a mark in the store, so that it is carried only once.

// CarrierSubject declares the commands that raise a carrier, and that delete the marks of parts which no longer wait.
func CarrierSubject() Subject {
	return Subject{Commands: Commands{
		command.AlertCarry: OnCommand[state.Carrying]{
			Run: (*Change).carry, Class: FollowUp, Reserve: UseWholeReserve,
		},
		command.CarriedTidy: OnCommand[state.CarriedTidying]{
			Run: (*Change).tidyCarried, Class: FollowUp, Reserve: UseWholeReserve, Repeatable: true,
		},
	}}
}

func (c *Change) carry(x state.Carrying) error {
	if len(x.Parts) > state.MaxCarriedParts || slices.Index(state.CarriedCodes(), x.Kind) < 1 {
		return refuse.Bad("bad_payload", "a carrier has a known kind, and takes at most %d parts at once",
			state.MaxCarriedParts)
	}
	isNew := func(part fusion.ID) bool { return !kv.Has(c, state.CarriedPartsKey().ID(part)) }
	if !slices.ContainsFunc(x.Parts, isNew) {
		return nil // an earlier leader has carried them
	}
	a := state.Alert{ID: c.Cmd.ID, Unit: fusion.NewNumber(c.Self().Number, 0), By: c.Cmd.By, Text: x.Text, Lat: x.Lat,
		Lon: x.Lon, State: state.AlertRaised, Raised: c.At(), First: min(max(x.Since, 0), c.At()), Stage: soundStage,
		Exercise: x.Exercise, Device: state.CarrierDevice + x.Matter.String(), Carries: x.Kind}.Mended()
	c.Target = a.ID.String()
	if carrier := c.raiseCarrier(a); !carrier.IsZero() {
		for _, part := range x.Parts {
			c.Set(state.CarriedPartsKey().ID(part), carrier[:])
		}
	}
	return nil
}

// maxTakenUnread limits the open carriers of unread texts that dispatchers have taken, since a site above accepts only
// 200 open alerts from us. Beyond it, a new carrier replaces the oldest.
const maxTakenUnread = 30

// raiseCarrier opens a carrier, or adds its text to the open one about the same matter. It returns the ID of the alert
// that has the text now, or zero if the text must wait for the next carrier.
func (c *Change) raiseCarrier(a state.Alert) fusion.ID {
	open := slices.DeleteFunc(state.OpenAlerts(c), func(x state.Alert) bool {
		return x.Device != a.Device || x.Carries == ""
	})
	slices.SortStableFunc(open, func(x, y state.Alert) int { return cmp.Compare(x.Raised, y.Raised) })
	untaken := slices.IndexFunc(open, func(x state.Alert) bool { return x.State == state.AlertRaised })
	// A taken carrier of unread texts stays open beside the new one: its dispatcher may still be calling the writers.
	opensBesideTaken := untaken < 0 && a.Carries == state.CarriedUnread && len(open) < maxTakenUnread
	if len(open) == 0 || opensBesideTaken {
		c.MadeObject = true
		c.openAlert(a)
		return a.ID
	}
	i := max(untaken, 0) // the untaken carrier, or else the oldest
	switch old := open[i]; {
	case old.State != state.AlertRaised:
		a.Pressed, c.MadeObject = c.At(), true
		if a.Carries != state.CarriedUnread {
			a = withPress(old, a)
		}
		c.replaceAlert(old, a, c.Cmd.ID)
		return c.Cmd.ID
	case !old.TakesMore():
		return fusion.ID{}
	case a.Carries == state.CarriedUnread:
		old.Text = a.Text
		c.saveAlert(old)
	default:
		c.gather(old, a)
	}
	return open[i].ID
}

func (c *Change) tidyCarried(x state.CarriedTidying) error {
	if len(x.Parts) > state.MaxCarriedParts {
		return refuse.Bad("bad_payload", "at most %d marks are deleted at once", state.MaxCarriedParts)
	}
	if !kv.Has(c, state.CarryingBeganKey()) {
		c.Save(state.CarryingBeganKey(), c.At())
	}
	for _, part := range x.Parts {
		c.Delete(state.CarriedPartsKey().ID(part))
	}
	return nil
}

// briefOctets is how much of a carrier's text crosses a thin link: about four short messages.
const briefOctets = 330

// briefText returns an alert's text for thin links. A list of unread texts is cut to its count and its first texts.
func briefText(a state.Alert) string {
	if a.Carries != state.CarriedUnread {
		return a.Text
	}
	end, lines := 0, 0
	for line := range strings.Lines(a.Text) {
		if lines++; lines > 2 && end+len(line) > briefOctets {
			break
		}
		end += len(line)
	}
	return strings.TrimSuffix(a.Text[:end], "\n")
}

// carriedCode encodes a carrier's kind for an op. It is 0 if a destination is too old for the field, since that site
// would keep the op unread until its upgrade.
func (c *Change) carriedCode(a state.Alert, to []fusion.Site) uint8 {
	isOlder := func(s fusion.Site) bool { return state.MayRun03(c, s) }
	if a.Carries == "" || slices.ContainsFunc(to, isOlder) {
		return 0
	}
	return uint8(slices.Index(state.CarriedCodes(), a.Carries))
}
