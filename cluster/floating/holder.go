package floating

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"time"
)

const (
	lifetime   = 3 * time.Second        // the kernel removes the address after this time without renewal
	checkEvery = 500 * time.Millisecond // how often the leader is checked
	renewEvery = time.Second
)

// announceAfter lists when a newly acquired address is announced on the LAN. That is done several times,
// because the previous node may still have it.
var announceAfter = [...]time.Duration{0, 500 * time.Millisecond, time.Second, 2 * time.Second, 4 * time.Second, 8 * time.Second}

// Address is an IP address on a network device.
type Address struct {
	Prefix netip.Prefix
	Device string
}

// Parse reads "10.0.0.9/24 eth0" or "10.0.0.9/24 dev eth0".
func Parse(s string) (Address, error) {
	f := strings.Fields(s)
	if len(f) == 3 && f[1] == "dev" {
		f = []string{f[0], f[2]}
	}
	const maxDeviceName = 15 // IFNAMSIZ, less the final NUL
	if len(f) != 2 || len(f[1]) > maxDeviceName {
		return Address{}, fmt.Errorf("floating: %q is not ADDRESS/BITS DEVICE", s)
	}
	p, err := netip.ParsePrefix(f[0])
	if err != nil {
		return Address{}, fmt.Errorf("floating: %w", err)
	}
	if a := p.Addr(); a.IsUnspecified() || a.IsLoopback() || a.IsMulticast() || a.Zone() != "" {
		return Address{}, fmt.Errorf("floating: %s cannot move between machines", a)
	}
	return Address{p, f[1]}, nil
}

// Kernel adds and removes addresses.
type Kernel interface {
	Add(a Address, lifetime time.Duration) error // also renews it
	Remove(a Address) error                      // no error if it isn't there
	Announce(a Address) error                    // tells the other hosts on the LAN
}

// Holder holds the address while its node leads.
type Holder struct {
	address Address
	leads   func() bool
	kernel  Kernel
	log     *slog.Logger

	held          bool
	acquiredAt    time.Time
	renewedAt     time.Time
	announcements int
	lastError     string
}

// New returns a Holder, which does nothing before Run.
func New(a Address, leads func() bool, k Kernel, log *slog.Logger) *Holder {
	return &Holder{address: a, leads: leads, kernel: k, log: log}
}

// Run holds the address while the node leads. When ctx ends, it gives the address up.
func (h *Holder) Run(ctx context.Context) error {
	h.drop() // an earlier process may have left it
	tick := time.NewTicker(checkEvery)
	defer tick.Stop()
	for {
		h.Step(time.Now())
		select {
		case <-ctx.Done():
			h.drop()
			return nil
		case <-tick.C:
		}
	}
}

// Step checks once whether the node leads, and takes, renews or gives up the address.
func (h *Holder) Step(now time.Time) {
	if !h.leads() {
		if h.held {
			h.drop()
			h.log.Info("the floating address is given up", "address", h.address.Prefix.String(), "device", h.address.Device)
		}
		return
	}
	if h.held && now.Sub(h.renewedAt) >= lifetime { // it could not be renewed, or this process was suspended
		h.drop()
		h.log.Warn("the floating address has expired", "address", h.address.Prefix.String(), "device", h.address.Device)
	}
	clockWentBack := now.Before(h.renewedAt)
	if !h.held || now.Sub(h.renewedAt) >= renewEvery || clockWentBack {
		if err := h.kernel.Add(h.address, lifetime); err != nil {
			h.logOnce(err)
			return
		}
		h.renewedAt = now
	}
	if !h.held {
		h.held, h.acquiredAt = true, now
		h.announcements, h.lastError = 0, ""
		h.log.Info("the floating address is here", "address", h.address.Prefix.String(), "device", h.address.Device)
	}
	if h.announcements < len(announceAfter) && now.Sub(h.acquiredAt) >= announceAfter[h.announcements] {
		h.announcements++
		if err := h.kernel.Announce(h.address); err != nil {
			h.logOnce(err)
		}
	}
}

// drop gives up the address. If it can't be removed, it expires.
func (h *Holder) drop() {
	h.held = false
	if err := h.kernel.Remove(h.address); err != nil {
		h.logOnce(err)
	}
}

// logOnce logs an error unless it repeats the last one.
func (h *Holder) logOnce(err error) {
	if err.Error() != h.lastError {
		h.lastError = err.Error()
		h.log.Error("the floating address does not follow the leader", "address", h.address.Prefix.String(), "error", err)
	}
}

// ErrUnsupported means that addresses can't be moved on this system.
var ErrUnsupported = errors.New("floating: addresses are moved on Linux only")
