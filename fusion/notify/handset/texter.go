package handset

import (
	"context"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/owners"
)

// Texter is a notify.Texter for a device that queues its texts: a modem or a Beidou terminal.
type Texter struct {
	Gateway    string
	People     []Person      // are reached at their handsets
	Owners     owners.System // and so are these
	Mobiles    bool          // everybody else is reached at their mobile number
	Characters int
	Up         func() bool // the device could send now
	// Offer queues a text. withdraw removes it from the queue if that is still possible, and then calls its Done.
	Offer func(Text) (withdraw func(), err error)
}

// Name implements notify.Texter.
func (t Texter) Name() string { return t.Gateway }

// Address implements notify.Texter.
func (t Texter) Address(p notify.Person, _ string) (number string, characters int) {
	for _, x := range t.People {
		if x.Unit == p.Unit {
			return x.Number, t.Characters
		}
	}
	if number = t.Owners.Number(p.Unit); number == "" && t.Mobiles {
		number = p.Mobile()
	}
	return number, t.Characters
}

// Send implements notify.Texter. A device without a network refuses at once, so that the next gateway is
// tried.
func (t Texter) Send(ctx context.Context, x notify.Text) error {
	if !t.Up() {
		return fusion.E(fusion.CutOff, "gateway_down", "%s is unplugged or has no network", t.Gateway)
	}
	done := make(chan error, 1)
	withdraw, err := t.Offer(Text{
		To: x.To, Text: strings.TrimSpace(inbox.Printable(x.Text)), Level: x.Level, Expires: x.Expires,
		Done: func(err error) { done <- err }, Delivered: x.Delivered,
	})
	if err != nil {
		return err
	}
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	withdraw()
	select {
	case err := <-done:
		if fusion.FaultOf(err) != fusion.Conflict { // Conflict means that the text was withdrawn
			return err
		}
		return fusion.E(fusion.Busy, "text_not_sent", "%s did not get to the text in time, or its network refused it", t.Gateway)
	default:
		return fusion.E(fusion.Broken, "text_uncertain", "%s was still sending the text, so it may have left", t.Gateway)
	}
}
