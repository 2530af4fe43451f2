package tak

import (
	"context"
	"crypto/rsa"
	"errors"
	"log/slog"
	"net"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/state"
)

// Settings is the section tak of the configuration.
type Settings struct {
	Listen     string `yaml:"listen" address:"host:port"`
	Announce   string `yaml:"announce" address:"host:port"`
	MaxClients int    `yaml:"max_clients"`
}

// Check reports settings that can't work.
func (s Settings) Check() error {
	host, _, err := net.SplitHostPort(s.Listen)
	switch {
	case s.MaxClients < 1:
		return errors.New("tak.max_clients: must be at least 1")
	case err == nil && s.Announce == "" && (host == "" || net.ParseIP(host).IsUnspecified()):
		return errors.New("tak.announce: write the host:port at which apps reach this site, such as 192.0.2.10:8089")
	}
	return nil
}

// Deps has a Gateway's dependencies.
type Deps struct {
	// LogIn finds the device that a certificate names. An error with the fault NotAllowed means that there is none.
	LogIn  func(ctx context.Context, device fusion.ID, remote string) (Account, error)
	Record interface {
		state.Record
		Next(ctx context.Context, after uint64) ([]state.Event, error)
	}
	// Keep tries an alert until it is stored, and doesn't wait: escalation.Alarms.RaiseOf.
	Keep      func(device, key string, alert func() state.Alert)
	Help      func(help.Call) bool // gets what a device sends that may not log in: help.Gate.Hear
	Authority *Authority
	NewKey    func() (*rsa.PrivateKey, error) // makes a device's key; nil: a random one
	Now       func() time.Time
	Log       *slog.Logger
}

// Limits of connections that haven't shown a certificate.
const (
	maxLoggingIn         = 1024
	maxLoggingInBySource = 64
	loginTime            = 10 * time.Second
)

// Limits of one device. Rates are for a second.
const (
	eventRate, eventBurst = 20, 200
	feedRate, feedBurst   = 500, 2 * maxTargets
	drawRate, drawBurst   = 1, state.MaxTAKDrawings
	octetRate, octetBurst = 512 << 10, 2 << 20
	maxText               = 1000 // characters
	maxTargets            = 2000 // of a feed
	maxQueued             = 256  // messages, drawings and receipts that wait for the record
	maxRemembered         = 1024 // texts that it was sent
	maxWriters            = 64   // people who are its contacts because they have written
	maxNamed              = 1024 // contacts in one text
	maxCopied             = 64   // texts whose copies are awaited
	maxSentItems          = 20000

	positionPause = 2 * time.Second // only the last position within it is recorded
	alertPause    = time.Second
	warnPause     = 30 * time.Minute // between two warnings of lost beacons
	paintEvery    = time.Second
	maxSilence    = 5 * time.Minute
	writeTime     = 30 * time.Second
	commitTime    = 15 * time.Second
)
