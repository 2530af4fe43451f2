package handset

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Config describes a gateway and the people behind it.
type Config struct {
	Name   string        `yaml:"-"`     // the gateway's name
	By     string        `yaml:"-"`     // how people see it: 短信 (SMS), 北斗 (Beidou)
	Via    string        `yaml:"-"`     // the same for package presence: satellite, beidou
	Unit   fusion.Number `yaml:"unit"`  // the sender of strangers' messages; 0: none
	Inbox  fusion.Number `yaml:"inbox"` // gets the texts; 0: Deps.Inbox
	People []Person      `yaml:"handsets"`
	// Systems are the names under which the address book has further handsets of this gateway: see state.Radio.
	Systems []string `yaml:"-"`
	// Roams says that the gateway may move between nodes, so each must know what the others have sent.
	Roams bool `yaml:"-"`
	// ListedOnly makes everybody but the handsets' owners a stranger, even with a mobile from the address book.
	ListedOnly bool `yaml:"-"`
	// MayBeLost reports whether a handset counts as a stranger's, though it has an owner. It may be nil.
	MayBeLost func(number string) bool `yaml:"-"`
}

// Person is somebody with a handset.
type Person struct {
	Number string        `yaml:"number"` // may have leading zeros
	Unit   fusion.Number `yaml:"unit"`
}

// Owners returns People, and those whose handsets a book has under Systems. The book may be nil.
func (c Config) Owners(book *owners.Book) owners.System {
	listed := make([]owners.Handset, len(c.People))
	for i, p := range c.People {
		listed[i] = owners.Handset(p)
	}
	return book.System(listed, c.Systems...)
}

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	// WriteOrHold commits a command that only adds something, or holds it on this node's disk.
	WriteOrHold(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Deps are what a Desk needs.
type Deps struct {
	Record Record
	Book   *owners.Book                            // may be nil
	Inbox  func() (fusion.Number, bool)            // the position that gets texts by default, if there is one
	Heard  func(unit fusion.Number, via string)    // marks a unit as present
	Send   func(Text) (withdraw func(), err error) // is Texter.Offer; it is called only after Run
	Up     func() bool                             // the gateway could send now
	Sent   inbox.Memory                            // remembers what was sent
	Spool  *inbox.Spool                            // keeps the texts of Later
	// Inboxes is called only when the server runs.
	Inboxes func() *inbox.Service
	// Admits reports whether a message with an exercise's mark may leave through a gateway.
	Admits func(gateway, mark string) bool
	Log    *slog.Logger

	// Outcomes is told which messages have left. It may be nil.
	Outcomes *Outcomes
	// Replied reports whether a text confirms a warning (see notify.Sender.RepliedAfter). It may be nil.
	Replied func(ctx context.Context, number, text string, otherText time.Time) (bool, error)
	// Counted says where a text's figure was counted (see notify.Sender.Counted). It may be nil.
	Counted func(number, text string) (mark string, leftOver bool)
	// RefusedPlea gets each text that the disk has refused, unless it was understood. It may be nil.
	RefusedPlea func(fusion.ID, state.Message)
	// Raise raises an alert without waiting (see escalation.Alarms.RaiseOf).
	Raise func(device, key string, alert func() state.Alert)
	// RaisesHelp reports whether Replied has raised an alert for a text (see notify.Sender.RaisesHelp). It may be nil.
	RaisesHelp func(number, text string) bool
	// Owners returns the units that have the given number in the address book. It may be nil.
	Owners func(number string) []fusion.Number
}

// Text is a text for a person.
type Text struct {
	// Key is the same whenever one message is offered to one handset, at any node, until the network gives it up. It is
	// zero for other texts.
	Key       fusion.ID
	To, Text  string
	Level     fusion.Precedence
	Expires   time.Time
	Done      func(error) // is called when the text has been sent, or has failed; before any reply is passed on
	Delivered func(bool)  // is called if the network tells what became of it; may be nil
}

// Desk exchanges texts between the record and the people behind a gateway.
type Desk struct {
	cfg    Config
	deps   Deps
	people owners.System
	work   *jobs.Backlog[any, func(context.Context) error]

	replies *lru.Cache[fusion.ID, bool] // whether the latest texts confirmed a warning, by their IDs

	outbox  *inbox.Outbox
	inboxes map[fusion.Number]*inbox.Inbox // only offerUnsent uses them
}

const (
	pollInterval = 2 * time.Second
	maxWork      = 256
	// maxReplies is how many texts are remembered, to recognise those that the network delivers again.
	maxReplies = 50_000
	// recordTimeout limits each piece of queued work.
	recordTimeout = 30 * time.Second
)

// New makes a Desk.
func New(cfg Config, d Deps) *Desk {
	o := &Desk{cfg: cfg, deps: d, people: cfg.Owners(d.Book),
		inboxes: make(map[fusion.Number]*inbox.Inbox),
		work:    jobs.NewBacklog[any, func(context.Context) error](maxWork),
		outbox:  inbox.NewOutbox(d.Sent, d.Log.With("gateway", cfg.Name))}
	o.replies, _ = lru.New[fusion.ID, bool](maxReplies) // fails only for a size below 1
	return o
}

// People returns the owners of the gateway's handsets.
func (o *Desk) People() owners.System { return o.people }

// Run processes what the gateway reports, and looks for messages to the people behind it, until ctx ends.
func (o *Desk) Run(ctx context.Context) {
	o.Resume()
	var offering sync.WaitGroup
	defer offering.Wait()
	offering.Go(func() { // a call for help mustn't wait for a round of all handsets
		for jobs.Pause(ctx, pollInterval) {
			o.adoptSent()
			o.offerUnsent()
			o.shareOutcomes()
		}
	})
	for {
		select {
		case <-ctx.Done():
			return
		case <-o.work.Ready():
			workCtx, cancel := context.WithTimeout(ctx, recordTimeout)
			if err := o.work.Take()(workCtx); err != nil && ctx.Err() == nil {
				o.deps.Log.WarnContext(ctx, "what came from outside was not taken", "gateway", o.cfg.Name, "error", err)
			}
			cancel()
		}
	}
}

// unitAt returns the unit whose handset has a number, or 0.
func (o *Desk) unitAt(number string) fusion.Number {
	if o.cfg.MayBeLost != nil && o.cfg.MayBeLost(number) {
		return 0
	}
	return o.people.Unit(number)
}

// listedAs returns the number by which warnings know a handset's owner, who may have several.
func (o *Desk) listedAs(number string) string {
	return cmp.Or(o.people.Number(o.unitAt(number)), number)
}

// mayBeKnown reports whether a number may stand for somebody in the address book or on a warning's list.
func (o *Desk) mayBeKnown(number string) bool { return !o.cfg.ListedOnly || o.unitAt(number) != 0 }

// markPresent returns the unit behind a number, and marks it as present. It returns 0 for a stranger.
func (o *Desk) markPresent(from string) fusion.Number {
	unit := o.unitAt(from)
	if unit != 0 {
		o.deps.Heard(unit, o.cfg.Via)
	}
	return unit
}

// Check reports people whose number is invalid or a duplicate, or who have no unit.
func (c Config) Check() error {
	var errs []error
	seen := make(map[string]bool)
	for _, x := range c.People {
		n := strings.TrimLeft(x.Number, "0")
		invalid := strings.Trim(n, "+0123456789") != "" || n == ""
		if invalid || seen[n] || x.Unit == 0 {
			errs = append(errs, fmt.Errorf("handset %q: a number of its own, and a unit", x.Number))
		} else {
			seen[n] = true
		}
	}
	return errors.Join(errs...)
}
