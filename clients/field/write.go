package field

import (
	"context"
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Draft is a message to be sent.
type Draft struct {
	ID         fusion.ID         `json:"id"` // a repeated request has the same ID, so it is accepted once
	To         []fusion.Number   `json:"to"`
	Text       string            `json:"text"`
	Precedence fusion.Precedence `json:"precedence"`
	Lifetime   int               `json:"lifetime,omitempty"` // seconds
	Sign       bool              `json:"sign,omitempty"`
	attached   []state.Attachment
}

// Where says how far a message of this terminal has come.
type Where string

// The values of Where.
const (
	Here     Where = "accepted_here"    // on this disk
	AtHome   Where = "accepted_at_home" // in the home site's record
	Refused  Where = "refused"          // by the home site
	Expired  Where = "expired"          // its lifetime ended before it arrived
	Evicted  Where = "evicted"          // the store was full
	Received Where = "received"         // it came from elsewhere
)

// Entry is a message as the terminal shows it.
type Entry struct {
	state.Message
	FromName string             `json:"from_name,omitempty"`
	Where    Where              `json:"where"`
	Refusal  *state.SendRefusal `json:"refusal,omitempty"`
	// ExerciseOver says that the message's exercise has ended, so nobody waits for a signature.
	ExerciseOver bool `json:"exercise_over,omitempty"`
	// Mine says whether this terminal's user has read or signed for a received message.
	Mine     state.ReceiptState `json:"mine,omitempty"`
	Receipts []state.Receipt    `json:"receipts,omitempty"`
	// MineWaits says that the home site doesn't know of Mine yet.
	MineWaits bool `json:"mine_waits,omitempty"`
	// Names are those of the recipients, as far as the terminal knows them.
	Names map[fusion.Number]string `json:"names,omitempty"`
}

// checkDiskSpace returns an error if the disk has too little space for what the user writes.
func (t *Terminal) checkDiskSpace() error {
	if t.cfg.Room == nil {
		return nil
	}
	return t.cfg.Room()
}

// Write accepts a message into this terminal's outbox. It is on the disk when Write returns. A typed SOS first
// raises an alert, and may use the disk's reserve.
func (t *Terminal) Write(ctx context.Context, by string, d Draft) (Entry, error) {
	if d.isSOS() {
		if err := t.raiseTyped(ctx, by, d); err != nil {
			return Entry{}, err
		}
	} else if err := t.checkDiskSpace(); err != nil {
		return Entry{}, err
	}
	if d.ID.IsZero() {
		t.writeMu.Lock()
		defer t.writeMu.Unlock()
		var err error
		if d.ID, err = t.thinID(); err != nil {
			return Entry{}, err
		}
	}
	m := state.Message{From: t.unit, To: d.To, Text: d.Text, Attachments: d.attached, Precedence: d.Precedence, Lifetime: d.Lifetime, Sign: d.Sign}
	id, err := t.record.Do(ctx, command.MessagePost, d.ID, by, m)
	if err != nil {
		return Entry{}, err
	}
	return t.Entry(id)
}

// thinID returns an ID that the home site can compute itself, so that it takes no octets on a thin bearer. It
// is derived from the message's expected position among the ops for the home site. It returns zero if a
// refused message has used up that ID; the record then chooses a random one.
func (t *Terminal) thinID() (id fusion.ID, err error) {
	err = t.record.View(func(v *state.View) error {
		self, err := v.Site()
		if err != nil {
			return err
		}
		streams, err := v.Streams(t.home.Site) // the numbered sequences of our ops, by incarnation
		next := uint64(1)
		for _, s := range streams {
			if s.Incarnation == self.Incarnation {
				next = s.Last + 1
			}
		}
		id = compact.ThinID(self.Number, self.Incarnation, t.home.Site, next)
		if used, err2 := v.Used(id); used || err2 != nil {
			id, err = fusion.ID{}, errors.Join(err, err2)
		}
		return err
	})
	return id, err
}

// Entry returns one message.
func (t *Terminal) Entry(id fusion.ID) (Entry, error) {
	return state.Look(t.record, func(v *state.View) (Entry, error) {
		m, err := v.Message(id)
		if err != nil {
			return Entry{}, err
		}
		return t.entry(v, m)
	})
}

// Messages returns messages, the newest first.
func (t *Terminal) Messages(f state.MessageFilter) ([]Entry, error) {
	return state.Look(t.record, func(v *state.View) (out []Entry, err error) {
		list, err := v.Messages(f)
		for _, m := range list {
			e, err := t.entry(v, m)
			if err != nil {
				return nil, err
			}
			out = append(out, e)
		}
		return out, err
	})
}

func (t *Terminal) entry(v *state.View, m state.Message) (Entry, error) {
	e := Entry{Message: m, Where: Received}
	if u, err := v.Unit(m.From); err == nil {
		e.FromName = u.Name
	}
	var err error
	if e.Receipts, err = v.Receipts(m.ID); err != nil {
		return e, err
	}
	if e.Names, err = recipientNames(v, e); err != nil {
		return e, err
	}
	if m.From != t.unit {
		if e.ExerciseOver, err = v.ExerciseOver(m, t.home.Site); err != nil {
			return e, err
		}
		for _, r := range e.Receipts {
			if r.Recipient == t.unit {
				e.Mine = r.State
				e.MineWaits, err = v.ReceiptWaits(r)
			}
		}
		e.Receipts = nil
		return e, err
	}
	return e, t.fillProgress(v, &e)
}

func recipientNames(v *state.View, e Entry) (map[fusion.Number]string, error) {
	numbers := slices.Clone(e.To)
	for _, r := range e.Receipts {
		numbers = append(numbers, r.Recipient)
	}
	names := make(map[fusion.Number]string)
	for _, n := range numbers {
		name, err := v.NameOf(n)
		if err != nil {
			return nil, err
		}
		if name != "" {
			names[n] = name
		}
	}
	return names, nil
}

// fillProgress fills in how far a message of this terminal has come.
func (t *Terminal) fillProgress(v *state.View, e *Entry) error {
	e.Where = Here
	carried, err := v.Carriages(e.ID) // what has become of the message on its way to other sites
	if err != nil {
		return err
	}
	for _, c := range carried {
		switch c.State {
		case state.Arrived:
			e.Where = AtHome
		case state.ExpiredThere:
			e.Where = Expired
		case state.GivenUp:
			e.Where = Evicted
		}
	}
	r, refused, err := v.Refusal(e.ID)
	if err == nil && refused {
		e.Where, e.Refusal = Refused, &r
	}
	return err
}

// Mark records that this terminal's user has read a message, or signed for it.
func (t *Terminal) Mark(ctx context.Context, by string, id fusion.ID, to state.ReceiptState) error {
	_, err := t.record.Do(ctx, command.ReceiptAdd, fusion.ID{}, by, state.ReceiptChange{Message: id, Recipient: t.unit, State: to})
	return err
}

// Raise raises an emergency alert. Without a location it uses the last fix.
func (t *Terminal) Raise(ctx context.Context, by string, id fusion.ID, a state.Alert) (state.Alert, error) {
	a.Unit = t.unit
	if a.Lat == nil {
		if f, known := state.Find(t.record, (*state.View).Fix, t.unit); known {
			a.Lat, a.Lon = &f.Lat, &f.Lon
		}
	}
	id, err := t.record.Do(ctx, command.AlertRaise, id, by, a)
	if err != nil {
		return a, err
	}
	return state.Look(t.record, func(v *state.View) (state.Alert, error) { return v.Alert(id) })
}

// SetFix records the terminal's location.
func (t *Terminal) SetFix(ctx context.Context, by string, f state.Fix) error {
	f.Unit = t.unit
	_, err := t.record.Do(ctx, command.FixSet, fusion.ID{}, by, f)
	return err
}

// Status is the state of the terminal.
type Status struct {
	Unit fusion.Number    `json:"unit"`
	Name string           `json:"name"`
	Home relay.SiteStatus `json:"home"` // links, what waits, and when the site was last heard
	// Host is the site that stands in while the home isn't reached, if it has a link.
	Host   *relay.SiteStatus `json:"host,omitempty"`
	Alerts []state.Alert     `json:"alerts"`
	Groups []state.Group     `json:"groups"`
	Fix    *state.Fix        `json:"fix,omitempty"`
	Event  uint64            `json:"event"` // the last event, from which callers wait
	// Exercise is the exercise at the home site, which marks all that is written here meanwhile.
	Exercise string `json:"exercise,omitempty"`
	Help
}

// Help tells the user whether an alert can reach anybody, and whom to telephone otherwise.
type Help struct {
	Refused    bool   `json:"refused,omitempty"` // the home site refuses this terminal, so no alert is answered
	DutyNumber string `json:"duty_number,omitempty"`
}

// Status returns the state of the terminal.
func (t *Terminal) Status() (Status, error) {
	s := Status{Unit: t.unit, Name: t.cfg.Credential.Name}
	sites, err := t.relay.Status()
	if err != nil {
		return s, err
	}
	for _, x := range sites {
		if x.Site == t.home.Site {
			s.Home = x
		}
	}
	s.Host = hostOf(s.Home, sites)
	greeted := slices.ContainsFunc(s.Home.Links, relay.LinkStatus.Connected)
	s.Help = Help{Refused: t.refusal.isRefused(greeted), DutyNumber: t.cfg.DutyNumber}
	err = t.record.View(func(v *state.View) (err error) {
		if s.Alerts, err = v.OpenAlerts(); err != nil {
			return err
		}
		if s.Groups, err = v.Groups(); err != nil {
			return err
		}
		if s.Exercise, err = v.HomeExercise(); err != nil {
			return err
		}
		if f, err := v.Fix(t.unit); err == nil {
			s.Fix = &f
		}
		s.Event, err = v.LastEvent()
		return err
	})
	return s, err
}
