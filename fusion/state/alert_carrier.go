package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A carrier is an alert that takes something up the ladder for which no dispatcher has come, such as an unread
// plea. Package fusion/duty/queue decides when. A carrier has no unit and no group, so only desks see it.

// MaxCarriedParts limits the parts that one command names.
const MaxCarriedParts = 2000

// maxTakenUnread limits the carriers of unread texts that stay with their takers, since a site above accepts only 200
// open alerts from us. Beyond it, a new one replaces the oldest.
const maxTakenUnread = 30

const carrierDevice = "queue " // the matter's ID follows

// carrierSubject declares carriers. The queue's watch has the marks deleted when their parts no longer wait.
func carrierSubject() subject {
	return subject{commands: commands{
		command.AlertCarry: onCommand[Carrying]{
			run: (*change).carry, class: FollowUp, reserve: wholeReserve,
		},
		command.CarriedTidy: onCommand[CarriedTidying]{
			run: (*change).tidyCarried, class: FollowUp, reserve: wholeReserve, repeatable: true,
		},
	}}
}

// Carried says what a carrier is about.
type Carried string

// The things that are carried.
const (
	CarriedPlea       Carried = "plea"       // texts with words of distress
	CarriedCasualties Carried = "casualties" // reports of people who are dead, missing, trapped or injured
	CarriedUnread     Carried = "unread"     // all other unread texts, and missed calls
)

// carriedCodes gives each kind its number in an op. An SOS has 0.
func carriedCodes() []Carried { return []Carried{"", CarriedPlea, CarriedCasualties, CarriedUnread} }

// Carrying raises the carrier of a matter, or adds to it.
type Carrying struct {
	Matter   fusion.ID   `json:"matter"`
	Kind     Carried     `json:"kind"`
	Parts    []fusion.ID `json:"parts"` // the texts, calls and reports that no carrier has had yet
	Since    Millis      `json:"since"` // when the first of them came
	Text     string      `json:"text"`
	Lat      *float64    `json:"lat,omitempty"`
	Lon      *float64    `json:"lon,omitempty"`
	Exercise string      `json:"exercise,omitempty"`
}

// CarriedTidying deletes the marks of parts that no longer wait. The first one also notes when carrying began.
type CarriedTidying struct {
	Parts []fusion.ID `json:"parts,omitempty"`
}

func carriedPartsKey() kv.Key  { return tCarried.Named("p") } // part → its carrier
func carryingBeganKey() kv.Key { return tCarried.Named("b") }

// Matter returns the matter that one of this site's own carriers is about. It is zero for any other alert.
func (a Alert) Matter() fusion.ID {
	if a.Carries == "" || !a.isFrom(carrierDevice) {
		return fusion.ID{}
	}
	id, _ := fusion.ParseID(a.Device[len(carrierDevice):]) // carry has written it
	return id
}

// TakesMore reports whether an untaken carrier can take further parts. One for unread texts can't once it has gone
// up, since the site above would take texts that it was never told of.
func (a Alert) TakesMore() bool { return a.Carries != CarriedUnread || len(a.Calls) == 0 }

// briefOctets is what a thin link carries of unread texts: some four short messages.
const briefOctets = 330

// briefText returns the text for thin links. Of unread texts it has the count, and the first ones.
func (a Alert) briefText() string {
	if a.Carries != CarriedUnread {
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

func (c *change) carry(x Carrying) error {
	if len(x.Parts) > MaxCarriedParts || slices.Index(carriedCodes(), x.Kind) < 1 {
		return bad("bad_payload", "a carrier has a known kind, and takes at most %d parts at once", MaxCarriedParts)
	}
	isNew := func(part fusion.ID) bool { return !kv.Has(c, carriedPartsKey().ID(part)) }
	if !slices.ContainsFunc(x.Parts, isNew) {
		return nil // an earlier leader has carried them
	}
	a := Alert{ID: c.cmd.ID, Unit: fusion.NewNumber(c.self().Number, 0), By: c.cmd.By, Text: x.Text, Lat: x.Lat,
		Lon: x.Lon, State: AlertRaised, Raised: c.at(), First: min(max(x.Since, 0), c.at()), Stage: soundStage,
		Exercise: x.Exercise, Device: carrierDevice + x.Matter.String(), Carries: x.Kind}.Mended()
	c.target = a.ID.String()
	if carrier := c.raiseCarrier(a); !carrier.IsZero() {
		for _, part := range x.Parts {
			c.Set(carriedPartsKey().ID(part), carrier[:])
		}
	}
	return nil
}

// raiseCarrier returns the alert that has the new words now, or zero if they must wait for the next one.
func (c *change) raiseCarrier(a Alert) fusion.ID {
	open := slices.DeleteFunc(openAlerts(c), func(x Alert) bool { return x.Device != a.Device || x.Carries == "" })
	slices.SortStableFunc(open, func(x, y Alert) int { return cmp.Compare(x.Raised, y.Raised) })
	i := slices.IndexFunc(open, func(x Alert) bool { return x.State == AlertRaised })
	// A taken carrier of unread texts stays: the next one has other texts, and its taker may be calling these writers.
	if len(open) == 0 || (i < 0 && a.Carries == CarriedUnread && len(open) < maxTakenUnread) {
		c.madeObject = true
		c.openAlert(a)
		return a.ID
	}
	i = max(i, 0)
	switch old := open[i]; {
	case old.State != AlertRaised:
		if a.Pressed, c.madeObject = c.at(), true; a.Carries != CarriedUnread {
			a = old.withPress(a)
		}
		c.replaceAlert(old, a, c.cmd.ID)
		return c.cmd.ID
	case !old.TakesMore():
		return fusion.ID{}
	case a.Carries == CarriedUnread:
		old.Text = a.Text
		c.saveAlert(old)
	default:
		c.gather(old, a)
	}
	return open[i].ID
}

func (c *change) tidyCarried(x CarriedTidying) error {
	if len(x.Parts) > MaxCarriedParts {
		return bad("bad_payload", "at most %d marks are deleted at once", MaxCarriedParts)
	}
	if !kv.Has(c, carryingBeganKey()) {
		c.Save(carryingBeganKey(), c.at())
	}
	for _, part := range x.Parts {
		c.Delete(carriedPartsKey().ID(part))
	}
	return nil
}

// carriedCode returns a carrier's number for an op. Older sites would hold that op back, and get only the text.
func (c *change) carriedCode(a Alert, to []fusion.Site) uint8 {
	isOlder := func(s fusion.Site) bool { return mayRun03(c, s) }
	if a.Carries == "" || slices.ContainsFunc(to, isOlder) {
		return 0
	}
	return uint8(slices.Index(carriedCodes(), a.Carries))
}

// carried returns what an op's alert carries. The kind of a later release counts as a plea.
func (x alertOp) carried() Carried {
	if codes := carriedCodes(); int(x.Carries) < len(codes) {
		return codes[x.Carries]
	}
	return CarriedPlea
}

// CarriedParts returns the carrier of each part that has had one.
func (v *View) CarriedParts() (map[fusion.ID]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.ID]fusion.ID {
		carriers := map[fusion.ID]fusion.ID{}
		kv.Scan(r, carriedPartsKey(), nil, ascending, func(k kv.Key, carrier []byte) bool {
			carriers[k.LastID()] = fusion.ID(carrier)
			return true
		})
		return carriers
	})
}

// CarryingBegan returns when this site began to raise carriers, or 0.
func (v *View) CarryingBegan() (Millis, error) {
	at, _, err := kv.Find[Millis](v.r, carryingBeganKey())
	return at, err
}
