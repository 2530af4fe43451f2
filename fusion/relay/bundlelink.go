package relay

import (
	"context"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// BundleLink is a link to a neighbour that takes whole bundles. Package transports documents its behaviour.
type BundleLink interface {
	Neighbour() fusion.Site
	Carries() []fusion.Site // the sites that a foreign node brings bundles to
	Profile() bearer.Profile
	Remote() string
	Clear() bool // the link isn't encrypted
	SendBundle(p bearer.Bundle) error
	ReceiveBundle(ctx context.Context) (bearer.Bundle, error)
	Done() <-chan struct{}
	Close(reason string)
}

// UpBundles takes over a link of whole bundles, like Up.
func (r *Relay) UpBundles(l BundleLink) {
	r.upWide(&bundleLink{BundleLink: l, relay: r, border: r.cfg.Borders[l.Neighbour()]}, l.Carries())
}

// bundleLink is a BundleLink with its border: the rules for a foreign node, such as signing, encryption and
// status reports. A bearer.Bundle on it holds either a bundle (NoAnswer), or the answer to one.
type bundleLink struct {
	BundleLink
	relay   *Relay
	border  queue.Border
	reports reporter
	sendMu  sync.Mutex // guards SendBundle
}

func (l *bundleLink) Profile() bearer.Profile {
	p := l.BundleLink.Profile()
	p.Bundles = true
	return p
}

func (l *bundleLink) sendSerialised(b bearer.Bundle) error {
	l.sendMu.Lock()
	defer l.sendMu.Unlock()
	return l.SendBundle(b)
}

func (l *bundleLink) send(x queue.Send) (err error) {
	b := x.Bundle
	isAnswer := b.Answer != bearer.NoAnswer
	if !isAnswer && bearer.IsForeign(l.Neighbour()) {
		if b.Data, err = l.border.Export(b.Data, l.relay.nodeID()); err != nil {
			return err // this closes the link, which is better than sending the bundle unprotected
		}
	}
	if err := l.sendSerialised(b); err != nil {
		return err
	}
	if !isAnswer || !l.border.Reports {
		return nil
	}
	// The bundle that we have just answered may have requested a status report.
	if report, due := l.reports.answered(b, l.relay.nodeID(), l.relay.cfg.Now()); due {
		return l.sendSerialised(report)
	}
	return nil
}

func (l *bundleLink) receive(ctx context.Context) (queue.Received, error) {
	for {
		b, err := l.ReceiveBundle(ctx)
		if err != nil || !l.handleReport(b) {
			return queue.Received{Bundle: b}, err
		}
	}
}

// handleReport handles bundles that aren't for the relay: reports on our bundles, and answers to reports that
// we sent. It returns true for these.
func (l *bundleLink) handleReport(p bearer.Bundle) bool {
	if p.Answer != bearer.NoAnswer {
		return p.Transfer&reportMark != 0 // our reports have this bit in their transfer numbers
	}
	if !l.border.Reports {
		return false
	}
	b, err := bundle.Decode(p.Data, bundle.Limits{})
	if err != nil {
		return false // the queue will count it as malformed
	}
	if !b.Primary.Is(bundle.AdminRecord) || b.Primary.Destination.NodeID() != l.relay.nodeID() {
		l.reports.noteRequest(p, b)
		return false
	}
	l.relay.reported.add(b, l.relay.nodeID(), l.relay.cfg.Now())
	// In a goroutine, because sending may block until this link's receiver reads again.
	l.relay.running.Go(func() {
		// If this fails, the foreign node sends the report again.
		_ = l.sendSerialised(bearer.Bundle{Answer: bearer.Taken, Transfer: p.Transfer})
	})
	return true
}

// nodeID is the site's node ID.
func (r *Relay) nodeID() bundle.EID { return bundle.Site(r.cfg.Self) }
