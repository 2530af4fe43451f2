package partnerlink

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	interval = time.Second     // between pictures; a withdrawal takes this long at most
	patience = 5 * time.Second // a link that is silent for so long is cut

	maxFrame                  = 8 << 20 // octets
	octetRate, octetBurst     = 4 << 20, 2 * maxFrame
	pictureRate, pictureBurst = 2, 20
	speechRate, speechBurst   = 1000, 5000 // frames of all joint groups; a talker sends 50 a second
	speechQueue               = 256        // frames
	movesBurst                = 5
)

// closeRemoved is the WebSocket's last word if we have removed the partner. The other side shows it as faultRemoved.
const (
	closeRemoved = 4001
	faultRemoved = "removed"
)

var (
	errReplaced  = errors.New("a new link has replaced it")
	errNotLeader = errors.New("this node no longer leads")
	errQuorum    = errors.New("this node has lost or regained its quorum")
)

// ends says of which of a link's two nodes something holds.
type ends struct{ here, there bool }

// link is one connection to a partner's site.
type link struct {
	*Links
	partner state.Partner
	dialled string // the address, if we have called
	standIn ends   // as when the link was made
	conn    *websocket.Conn
	stop    context.CancelCauseFunc

	ours   atomic.Pointer[partner.Sight]
	theirs atomic.Pointer[partner.Picture]
	told   atomic.Pointer[[]string] // its addresses, until they are stored
	moves  *rate.Limiter            // of those, since each is a command

	pictures  chan []byte // to send
	outgoing  chan frame
	incoming  chan frame
	floorNews chan floorNews
	changed   chan struct{} // one of the two pictures is new
	notes     chan partner.Text
	readEnded chan struct{}
}

// serve runs a link until it fails or ctx ends.
func (l *Links) serve(ctx context.Context, p state.Partner, conn *websocket.Conn, dialled string, standIn ends) {
	ctx, stop := context.WithCancelCause(ctx)
	k := &link{Links: l, partner: p, conn: conn, stop: stop, pictures: make(chan []byte), dialled: dialled,
		moves: rate.NewLimiter(rate.Every(time.Minute), movesBurst), standIn: standIn,
		outgoing: make(chan frame, speechQueue), incoming: make(chan frame, 16), floorNews: make(chan floorNews, 256),
		changed: make(chan struct{}, 1), notes: make(chan partner.Text, 16), readEnded: make(chan struct{})}
	l.add(k)
	var end PartnerLink
	conn.SetCloseHandler(func(code int, _ string) error {
		if code == closeRemoved {
			end.Fault = faultRemoved
		}
		return nil
	})
	var all sync.WaitGroup
	for _, job := range []func(context.Context) error{k.read, k.write, k.show, k.joinGroups, k.copyTexts} {
		all.Go(func() { stop(job(ctx)) })
	}
	<-ctx.Done()
	if fusion.ReasonOf(context.Cause(ctx)) == "partner_unknown" {
		k.sayRemoved()
	}
	_ = conn.Close() // ends read and write
	all.Wait()
	l.report(k, end)
	if cause := context.Cause(ctx); errors.Is(cause, partner.ErrTooMuch) || errors.Is(cause, partner.ErrMalformed) {
		k.refuse(cause)
	}
	l.deps.Log.Info("the link to a partner has ended", "partner", p.Name, "cause", context.Cause(ctx))
}

// sayRemoved tells the other side, to which the end would look like a cut. It gets a moment to read that.
func (k *link) sayRemoved() {
	farewell := websocket.FormatCloseMessage(closeRemoved, "")
	if k.conn.WriteControl(websocket.CloseMessage, farewell, time.Now().Add(interval)) == nil {
		select {
		case <-k.readEnded:
		case <-time.After(interval):
		}
	}
}

func (k *link) refuse(err error) { _ = k.deps.Gate.Refuse(k.partner.ID, err) }

// show computes our picture each interval, and sends what has changed. An empty change is the heartbeat.
func (k *link) show(ctx context.Context) error {
	sent, addresses := sentParts{}, ""
	for range jobs.NowAndEvery(ctx, interval) {
		if !k.leads() {
			return errNotLeader
		}
		addresses = k.tellAddresses(addresses)
		sight, err := k.deps.Gate.See(k.partner.ID)
		if err != nil {
			return err
		}
		if k.deps.StandsIn() != k.standIn.here {
			return errQuorum // only a new link tells the other side how far to trust our picture
		}
		k.ours.Store(&sight)
		jobs.Poke(k.changed)
		change, err := sent.change(sight.Picture)
		if err != nil {
			return err
		}
		select {
		case k.pictures <- change:
		case <-ctx.Done():
		}
	}
	return nil
}

func (k *link) write(ctx context.Context) (err error) {
	var f frame
	for err == nil {
		select {
		case <-ctx.Done():
			return nil
		case f = <-k.outgoing:
			err = k.send(websocket.BinaryMessage, f.data[:f.size])
		case change := <-k.pictures:
			err = k.send(websocket.TextMessage, change)
		}
	}
	return err
}

func (k *link) send(kind int, data []byte) error {
	_ = k.conn.SetWriteDeadline(time.Now().Add(patience)) // it only notes the time
	return k.conn.WriteMessage(kind, data)
}

func (k *link) read(ctx context.Context) error {
	defer close(k.readEnded)
	k.conn.SetReadLimit(maxFrame)
	octets := rate.NewLimiter(octetRate, octetBurst)
	pictures, speech := rate.NewLimiter(pictureRate, pictureBurst), rate.NewLimiter(speechRate, speechBurst)
	theirs := emptyPicture()
	paced := newPacers(func(f *frame) {
		select {
		case k.incoming <- *f:
		case <-ctx.Done():
		}
	})
	defer paced.flush()
	for {
		_ = k.conn.SetReadDeadline(time.Now().Add(patience)) // on a closed connection the read fails too
		kind, data, err := k.conn.ReadMessage()
		isPicture := kind == websocket.TextMessage
		switch {
		case errors.Is(err, websocket.ErrReadLimit):
			return partner.ErrTooMuch
		case err != nil:
			return err
		case !octets.AllowN(time.Now(), len(data)), isPicture && !pictures.Allow(), !isPicture && !speech.Allow():
			return partner.ErrTooMuch
		case isPicture:
			if theirs, err = applyChange(theirs, data); err != nil {
				return err
			}
			k.theirs.Store(new(theirs))
			jobs.Poke(k.changed)
			continue
		}
		f, err := parseFrame(data)
		if err != nil {
			return err
		}
		if f.kind() == addressesFrame {
			if err := k.takeAddresses(&f); err != nil {
				return err
			}
			continue
		}
		ours := k.ours.Load()
		paced.put(&f, ours != nil && ours.Groups[f.group()] != 0)
	}
}

// pair is a joint group that both sides have agreed to.
type pair struct {
	ours, theirs fusion.ID // as in the two pictures
	group        fusion.Number
	exercises    bool
}

// pairs compares the two pictures. One side offers a group, and the other names it in Joins.
func pairs(ours *partner.Sight, theirs *partner.Picture) (list []pair) {
	if ours == nil || theirs == nil {
		return nil
	}
	for _, a := range ours.Picture.Groups {
		for _, b := range theirs.Groups {
			if a.Talk && b.Talk && !b.ID.IsZero() && (a.Joins == b.ID || (a.Joins.IsZero() && b.Joins == a.ID)) {
				list = append(list, pair{a.ID, b.ID, ours.Groups[a.ID], a.Exercises && b.Exercises})
				break
			}
		}
	}
	return list
}
