package federation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Desk is a console, played by the Go client, that stays at one node.
type Desk struct {
	Client  *sdk.Client
	Session *sdk.Session
	Line    *media.Line
	floor   chan talk.Indication
}

// OpenDesk connects a client that is logged in, and waits up to a minute for its media. receive and the
// functions of h may be nil; h.Media isn't called.
func OpenDesk(ctx context.Context, client *sdk.Client, receive func(media.Packet), h sdk.Handler) (d *Desk, err error) {
	d = &Desk{Client: client, floor: make(chan talk.Indication, 64)}
	if d.Line, err = media.NewLine(media.Config{Receive: receive}); err != nil {
		return nil, err
	}
	up, floor := make(chan bool, 16), h.Floor
	h.Media = func(connected bool) { sendOrDrop(up, connected) }
	h.Floor = func(i talk.Indication) {
		if floor != nil {
			floor(i)
		}
		sendOrDrop(d.floor, i)
	}
	const newEventsOnly = -1
	if d.Session, err = client.Open(ctx, newEventsOnly, h); err == nil {
		err = d.Line.Attach(ctx, d.Session.Offer)
	}
	wait, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for connected := false; err == nil && !connected; {
		select {
		case connected = <-up:
		case <-wait.Done():
			err = fmt.Errorf("no media: %w", wait.Err())
		}
	}
	if err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// sendOrDrop passes a value on. If the reader is far behind, the value is dropped, because nobody waits for
// it any more.
func sendOrDrop[T any](to chan T, v T) {
	select {
	case to <- v:
	default:
	}
}

// Close ends the session. Its node may be gone, so errors don't matter.
func (d *Desk) Close() {
	if d.Session != nil {
		_ = d.Session.Close()
	}
	_ = d.Line.Close()
}

// Press requests the floor, waits for the grant and returns the burst's ID. An answer of a kind in giveUp
// ends the wait with an error.
func (d *Desk) Press(ctx context.Context, p sdk.Press, giveUp ...talk.Kind) (burst fusion.ID, err error) {
	for len(d.floor) > 0 { // makes room for the answer
		<-d.floor
	}
	request, err := d.Session.Press(ctx, p)
	for err == nil {
		select {
		case i := <-d.floor:
			if i.Request == request && i.Kind == talk.Granted {
				return i.Burst, nil
			}
			if i.Request == request && slices.Contains(giveUp, i.Kind) {
				err = fmt.Errorf("the answer is %s", i.Kind)
			}
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return burst, fmt.Errorf("the floor was not granted: %w", err)
}
