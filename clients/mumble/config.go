package mumble

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/directory"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Settings is the section mumble of the configuration.
type Settings struct {
	Listen     string `yaml:"listen" address:"host:port"`
	Announce   string `yaml:"announce" address:"host:port"`
	TLSOnly    bool   `yaml:"tls_only"`
	MaxClients int    `yaml:"max_clients"`
}

// Check reports settings that can't work.
func (s Settings) Check() error {
	if s.MaxClients < 1 {
		return errors.New("mumble.max_clients: must be at least 1")
	}
	return nil
}

// Deps has a Gateway's dependencies.
type Deps struct {
	// LogIn finds the device that has or had a secret. An error with the fault NotAllowed means that there is none.
	LogIn  func(ctx context.Context, secret, remote string) (Account, error)
	Record interface {
		state.Record
		Next(ctx context.Context, after uint64) ([]state.Event, error)
	}
	Refusals inbox.Refusals
	// Keep tries an alert until it is stored, and doesn't wait: escalation.Alarms.RaiseOf.
	Keep        func(device, key string, alert func() state.Alert)
	Help        func(help.Call) bool // gets what an ended device writes: help.Gate.Hear
	Talks       directory.Joiner
	Membership  func(unit, group fusion.Number) (talk.JoinOptions, error)
	Speak       func(context.Context, notify.Speech) ([]int16, error) // reads a text out, at codec.PCMRate
	Certificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)
	NewID       func() fusion.ID
	Rand        io.Reader
	Log         *slog.Logger
}

// Limits of connections that haven't logged in.
const (
	maxLoggingIn         = 1024
	maxLoggingInBySource = 64
	maxLoginMessage      = 2 << 10 // octets
	maxLoginMessages     = 8
	loginTime            = 10 * time.Second
)

// Limits of one app. Rates are for a second.
const (
	maxMessage                = 16 << 10 // octets
	maxTextWithPictures       = 4 << 20  // octets
	maxText                   = 1000     // characters
	maxChannels               = 256
	maxSeats                  = 64
	messageRate, messageBurst = 20, 2 * maxChannels
	packetRate, packetBurst   = 200, 1000
	pressRate, pressBurst     = 2, 20
	maxBandwidth              = 72000            // bit/s with headers, which apps are asked to keep
	maxSilence                = 30 * time.Second // apps ping every 5 s
	commitTime                = 15 * time.Second
)
