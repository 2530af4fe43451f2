package ptt

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	commandTimeout = 900 * time.Millisecond
	retryEvery     = 500 * time.Millisecond // between two attempts to release
	releaseTries   = 3                      // attempts to release before the connection ends
)

// ErrAway means that there is no connection to the radio.
var ErrAway = errors.New("the radio is not there")

// Key is the push-to-talk switch of one transmitter. It is safe for concurrent use. Its methods take a second
// or two if the transmitter doesn't answer.
type Key struct {
	idleLimit  time.Duration
	epoch      time.Time
	lastActive atomic.Int64 // the speaker's last activity, since epoch

	mu           sync.Mutex // one command at a time
	setPTT       func(ctx context.Context, on bool) error
	on           bool        // the transmitter has confirmed that it is on
	maybeOn      bool        // it may be on without a confirmation, and has to be released
	idleReleased atomic.Bool // Watch has released it before the speaker called Release

	guardArmed   atomic.Bool // the transmitter may be on, so a second process releases it if this one dies
	armedChanged chan struct{}

	faultMu sync.Mutex
	fault   string
	stuck   bool // the fault is over when the transmitter is released
}

// Values of Key.stuck.
const (
	clearedByRelease = true
	keptAfterRelease = false
)

// New returns the key of a transmitter that may already be on. Watch releases it if there is no Press or
// Alive within idleLimit.
func New(idleLimit time.Duration) *Key {
	return &Key{idleLimit: idleLimit, epoch: time.Now(), maybeOn: true, armedChanged: make(chan struct{}, 1)}
}

// Connect sets the function that switches the transmitter, and releases the transmitter if it may be on.
func (k *Key) Connect(setPTT func(ctx context.Context, on bool) error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.setPTT = setPTT
	if k.on || k.maybeOn {
		k.unkey()
	}
}

// Disconnect releases the transmitter before the connection to it ends. If that fails, the next Connect does
// it.
func (k *Key) Disconnect() {
	k.mu.Lock()
	defer k.mu.Unlock()
	for n := 0; k.setPTT != nil && (k.on || k.maybeOn) && n < releaseTries; n++ {
		if n > 0 {
			time.Sleep(retryEvery / 2)
		}
		k.unkey()
	}
	k.setPTT = nil
}

// Press keys the transmitter. If it is on already, nothing changes.
func (k *Key) Press() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.lastActive.Store(int64(time.Since(k.epoch)))
	switch {
	case k.setPTT == nil:
		return ErrAway
	case k.on && !k.maybeOn:
		return nil
	}
	k.idleReleased.Store(false)
	k.notifyGuard(true)
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	err := k.setPTT(ctx, true)
	if err == nil {
		k.on, k.maybeOn = true, false
		k.clearFault()
		return nil
	}
	k.maybeOn = k.maybeOn || !isUnsupported(err) // a failed command may have keyed it all the same
	k.notifyGuard(k.on || k.maybeOn)
	k.setFault("the transmitter does not come on: "+err.Error(), k.maybeOn)
	return err
}

// isUnsupported reports whether the transmitter can't be keyed at all in this way.
func isUnsupported(err error) bool {
	var n interface{ Never() bool }
	return errors.As(err, &n) && n.Never()
}

// Release releases the transmitter. If that fails, Watch repeats it.
func (k *Key) Release() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.idleReleased.Store(false)
	if k.setPTT != nil && (k.on || k.maybeOn) {
		k.unkey()
	}
}

func (k *Key) unkey() {
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	err := k.setPTT(ctx, false)
	switch {
	case err == nil:
		k.on, k.maybeOn = false, false
		k.notifyGuard(false)
		k.faultMu.Lock()
		if k.stuck {
			k.fault, k.stuck = "", false
		}
		k.faultMu.Unlock()
	case isUnsupported(err) && !k.on:
		k.maybeOn = false
		k.setFault("the transmitter cannot be keyed: "+err.Error(), keptAfterRelease)
	default:
		k.maybeOn = true
		k.setFault("the transmitter may still be on: "+err.Error(), clearedByRelease)
	}
}

// Alive must be called while somebody speaks. It keys the transmitter again if Watch has released it.
func (k *Key) Alive() {
	k.lastActive.Store(int64(time.Since(k.epoch)))
	if k.idleReleased.Load() {
		_ = k.Press() // Fault reports the error
	}
}

// Watch releases the transmitter when necessary, until ctx ends. Its goroutine must not wait for the speaker.
func (k *Key) Watch(ctx context.Context) {
	for range jobs.Every(ctx, retryEvery) {
		k.mu.Lock()
		idle := time.Since(k.epoch) - time.Duration(k.lastActive.Load())
		if k.on && !k.maybeOn && idle > k.idleLimit {
			k.idleReleased.Store(true)
			k.maybeOn = true // so it is released below, and in each round until that works
		}
		if k.setPTT != nil && k.maybeOn {
			k.unkey()
			if !k.maybeOn && k.idleReleased.Load() {
				k.setFault(fmt.Sprintf("the transmitter was let go: nothing came to send for %s", k.idleLimit),
					keptAfterRelease)
			}
		}
		k.mu.Unlock()
	}
}

func (k *Key) clearFault() { k.setFault("", false) }

func (k *Key) setFault(fault string, stuck bool) {
	k.faultMu.Lock()
	defer k.faultMu.Unlock()
	k.fault, k.stuck = fault, stuck
}

// Fault returns what is wrong with the transmitter, in words for the console, or an empty string.
func (k *Key) Fault() string {
	k.faultMu.Lock()
	defer k.faultMu.Unlock()
	return k.fault
}
