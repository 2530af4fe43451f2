package devices

import (
	"context"
	"crypto/sha256"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// Gateways runs and shows a node's gateways. overview.Gateways implements it.
type Gateways interface {
	Add(transports.Gateway) error
	AddShown(name, suffix string, state func() transports.GatewayState) (shownAs string)
	Remove(name string)
	Own() []transports.Gateway
}

// Device is an open device.
type Device struct {
	Spec  Spec
	Parts kind.Parts

	secrets [sha256.Size]byte
	turn    time.Duration // what Host.Turn has said of its net
	shownAs []string      // its names among the gateways
	failed  bool          // it passed a reload's trial, and still couldn't be opened
	stop    func()        // returns when its jobs have ended; nil: they haven't begun
}

// Set is a node's devices. The zero value has none, so parts that are opened earlier may keep a pointer to it.
type Set struct {
	gateways Gateways
	host     kind.Host
	shared   map[string]any // by the key of the kind
	list     atomic.Pointer[[]*Device]

	links    Links
	carrying chan struct{} // closed when links is set

	mu      sync.Mutex
	runCtx  context.Context // nil outside Run
	running sync.WaitGroup
}

// Open opens the devices with which the server starts. After an error, Abandon releases those before it.
func (s *Set) Open(kinds Kinds, specs Specs, host kind.Host, gateways Gateways) error {
	host.Turn = specs.Turn
	s.gateways, s.host, s.shared, s.carrying = gateways, host, make(map[string]any), make(chan struct{})
	for _, k := range kinds {
		if k.Shared != nil {
			s.shared[k.Key] = k.Shared(host)
		}
	}
	var list []*Device
	defer func() { s.list.Store(&list) }()
	for _, spec := range specs {
		d, err := s.open(spec, specs, nil)
		if err != nil {
			return spec.failure(err)
		}
		list = append(list, d)
	}
	s.show(list)
	return nil
}

// Abandon releases the devices of a server that never ran.
func (s *Set) Abandon() {
	for _, d := range s.All() {
		s.release(d)
	}
}

func (s *Set) hostFor(spec Spec, all Specs) kind.Host {
	h := s.host
	h.Key, h.Shared, h.Turn = spec.Kind.Key, s.shared[spec.Kind.Key], all.Turn
	return h
}

// open opens a device, and adds its gateways. old is the one that it replaces, or nil.
func (s *Set) open(spec Spec, all Specs, old *Device) (_ *Device, err error) {
	d := &Device{Spec: spec, secrets: spec.secrets(), turn: all.Turn(spec.Net)}
	if d.Parts, err = spec.Open(s.hostFor(spec, all)); err != nil {
		return nil, err
	}
	if old != nil && !old.failed && d.Parts.Succeed != nil {
		d.Parts.Succeed(old.Parts)
	}
	for _, gw := range d.Parts.Gateways {
		if err := s.gateways.Add(gw); err != nil {
			s.release(d)
			return nil, err
		}
		d.shownAs = append(d.shownAs, gw.Name())
	}
	return d, nil
}

// show lists what has nothing to run. That comes after all gateways, since its names yield to theirs. The last
// devices come first, so that a trunk keeps its name beside a bearer's peer.
func (s *Set) show(list []*Device) {
	for _, d := range slices.Backward(list) {
		for _, x := range d.Parts.Shown {
			d.shownAs = append(d.shownAs, s.gateways.AddShown(x.Name, x.Suffix, x.State))
		}
	}
}

// release returns when a device has stopped, and given up its ports.
func (s *Set) release(d *Device) {
	var stopping sync.WaitGroup
	s.mu.Lock()
	if d.stop != nil {
		stopping.Go(d.stop)
	}
	d.stop = func() {} // a Run that begins only now must not start it
	s.mu.Unlock()
	for _, name := range d.shownAs {
		s.gateways.Remove(name)
	}
	stopping.Wait()
	if d.Parts.Close != nil {
		d.Parts.Close()
	}
}
