package inbox

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Refusals calls tell with each message that this node had held without a quorum, and that the site has refused
// after all. tell must not block.
type Refusals func(tell func(m state.Message, reason string)) (cancel func())

// Deps is what a Service needs. Refusals may be nil.
type Deps struct {
	Dispatch dispatch.Services
	Refusals Refusals
	NewID    func() fusion.ID
	Now      func() time.Time
}

// Service makes the inboxes of a node's devices.
type Service struct {
	Reader
	deps   Deps
	record dispatch.Record
}

// New makes a Service. It starts nothing.
func New(d Deps) *Service { return &Service{deps: d, record: d.Dispatch.Committer.Record} }

// Person reads a device's present rights. An error with the fault NotAllowed means that the device has ended.
type Person func(*state.View) (*dispatch.Visibility, error)

// As returns the Person for an actor that is read anew each time, such as by dispatch.ForUnit.
func (s *Service) As(actor func(*state.View) (*dispatch.Actor, error)) Person {
	return func(v *state.View) (*dispatch.Visibility, error) {
		a, err := actor(v)
		if err != nil {
			return nil, err
		}
		return s.deps.Dispatch.Viewer.Of(v, a)
	}
}

// Inbox is one device's. It is safe for concurrent use, and needn't be closed.
type Inbox struct {
	service *Service
	person  Person
	device  Device
	known   atomic.Pointer[dispatch.Visibility] // as last read
	shown   shown
}

// Attach returns an inbox for a device.
func (s *Service) Attach(p Person, d Device) *Inbox {
	b := &Inbox{service: s, person: p, device: d}
	_, _ = b.actor() // for a call for help while the record can't be read
	return b
}

func (b *Inbox) now() state.Millis { return state.MillisOf(b.service.deps.Now()) }

// read runs a query with the person's present rights.
func read[T any](b *Inbox, query func(*survey) (T, error)) (T, error) {
	return state.Look(b.service.record, func(v *state.View) (none T, _ error) {
		vis, err := b.person(v)
		if err != nil {
			return none, err
		}
		b.known.Store(vis)
		return query(b.service.survey(v, vis, b.device, b.now()))
	})
}

func (b *Inbox) actor() (*dispatch.Actor, error) {
	return read(b, func(s *survey) (*dispatch.Actor, error) { return s.vis.Actor, nil })
}

// Open is Reader.Open for this device.
func (b *Inbox) Open() ([]Item, error) {
	return read(b, func(s *survey) ([]Item, error) { return b.service.Open(s.v, s.vis, s.device, s.now) })
}

// Locate records where the device is. A time of 0 means now.
func (b *Inbox) Locate(ctx context.Context, f state.Fix) error {
	a, err := b.actor()
	if err != nil {
		return err
	}
	f.Unit = a.Unit.Number
	return b.service.deps.Dispatch.Locations.Report(ctx, a, b.service.deps.NewID(), f)
}
