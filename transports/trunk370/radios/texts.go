package radios

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// TextDeps are what Texts need.
type TextDeps struct {
	Record  Record
	Inboxes func() *inbox.Service // is called only after Run
	Sent    inbox.Memory          // remembers what was sent
	Spool   *inbox.Spool
	// Admits reports whether a gateway takes part in an exercise.
	Admits func(gateway, mark string) bool
	Log    *slog.Logger
}

// Texts carries messages between groups and the text messages of radios. A radio's text becomes a
// message of its slot's unit and names the radio, whose number is only a claim. An answer to that unit goes to
// the radio that wrote last.
type Texts struct {
	deps    TextDeps
	routes  []route
	reports map[string]*Reports // by gateway
	outbox  *inbox.Outbox

	mu         sync.Mutex
	lastAuthor map[fusion.Number]author // by the unit of a slot: the radio that wrote last
}

// gateway sends texts to radios. *trunk370.Gateway implements it.
type gateway interface {
	Name() string
	State() transports.GatewayState
	Write(trunk370.Outgoing) error
}

// route is a group whose radios take texts on a slot.
type route struct {
	gateway     gateway
	slot        byte
	unit, group fusion.Number
}

// addressee names the route's group, or its unit, for the outbox.
func (rt route) addressee(n fusion.Number) string {
	return fmt.Sprintf("%s/%d/%s", rt.gateway.Name(), rt.slot, n)
}

// author is a radio that has written, and the route by which an answer reaches it.
type author struct {
	route
	radio uint32
	since state.Millis // when the first radio wrote; earlier messages to the unit answer nothing
}

const pollEvery = time.Second

// NewTexts makes Texts. Call Add before Run.
func NewTexts(d TextDeps) *Texts {
	return &Texts{deps: d, reports: make(map[string]*Reports), outbox: inbox.NewOutbox(d.Sent, d.Log),
		lastAuthor: make(map[fusion.Number]author)}
}

// Add adds the groups of a system. A slot without a unit can't write, so it is left out.
func (r *Texts) Add(g gateway, reports *Reports) {
	r.reports[g.Name()] = reports
	for _, slot := range reports.cfg.Slots {
		for _, group := range slot.Routes {
			if slot.Unit != 0 {
				r.routes = append(r.routes, route{gateway: g, slot: slot.Number, unit: slot.Unit, group: group.Group})
			}
		}
	}
}

// Run carries texts both ways until ctx ends.
func (r *Texts) Run(ctx context.Context) error {
	if len(r.reports) == 0 {
		return nil
	}
	for gateway := range r.reports {
		r.deps.Spool.Serve(gateway, r.take)
	}
	for range jobs.Every(ctx, pollEvery) {
		r.offerUnsent()
	}
	return nil
}
