package standing

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/transports"
)

// Exchange makes and takes the calls. telephone.StandingCalls implements it.
type Exchange interface {
	// Claim passes each answered call from the device to take, until release is called.
	Claim(to transports.LineTarget, take func(Call)) (release func())
	// Dial calls the device, and returns the call while it rings. Its errors are *fusion.Error.
	Dial(ctx context.Context, to transports.LineTarget) (Call, error)
	// HangUpLost ends a call of a dead process at the device. It takes that call's Dialog, and doesn't block.
	HangUpLost(to transports.LineTarget, dialog string)
}

// Call is a call of an Exchange. It ends by itself within seconds if the device dies or forgets it.
type Call interface {
	transports.CheckedCall
	Answered() <-chan struct{}
	Ended() <-chan struct{}
	// Refused reports, after the end, whether the device has refused the call.
	Refused() bool
	// Dialog describes an answered call for HangUpLost. It is never empty.
	Dialog() string
}

// DialogFile keeps the dialogs of this node's calls across a crash, by unit. sealed.JSON implements it.
type DialogFile interface {
	Load() (map[fusion.Number]string, error)
	Save(map[fusion.Number]string) error
}

// Deps are what Lines needs.
type Deps struct {
	Exchange  Exchange
	Node      string
	Topics    gossip.Open
	HasLeader func() bool // this node is in touch with most of its site
	File      DialogFile
	Log       *slog.Logger
}

// Lines implements transports.Lines. A node has one.
type Lines struct {
	deps  Deps
	nodes *gossip.Table[share] // by unit

	mu      sync.Mutex
	dialogs map[fusion.Number]string // as in the file
}

const (
	lostNodeGrace = time.Minute // how long the dialogs of a lost node are known
	maxLines      = 1000        // of one other node
)

// New starts sharing the state of lines with the site's other nodes.
func New(d Deps) *Lines {
	saved, err := d.File.Load()
	if err != nil {
		d.Log.Warn("standing calls from before the restart can't be hung up", "error", err)
	}
	l := &Lines{deps: d, dialogs: make(map[fusion.Number]string), nodes: gossip.NewTable[share](gossip.TableConfig{
		Open: d.Topics, Name: "standing lines", Grace: lostNodeGrace, Limit: maxLines, Log: d.Log})}
	maps.Copy(l.dialogs, saved)
	return l
}

// Line implements transports.Lines.
func (l *Lines) Line(to transports.LineTarget, serve func(context.Context, transports.Call)) transports.Line {
	return &line{Lines: l, to: to, serve: serve, since: time.Now(), loss: notCalledYet}
}

func (l *Lines) savedDialog(unit fusion.Number) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.dialogs[unit]
}

// saveDialog stores the dialog of a line's call. It is empty if there is no call.
func (l *Lines) saveDialog(unit fusion.Number, dialog string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dialogs[unit] = dialog
	if dialog == "" {
		delete(l.dialogs, unit)
	}
	if err := l.deps.File.Save(l.dialogs); err != nil {
		l.deps.Log.Warn("after a crash, a standing call couldn't be hung up", "unit", unit, "error", err)
	}
}
