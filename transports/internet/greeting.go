package internet

import (
	"bufio"
	"context"
	"encoding/binary"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/quic-go/quic-go"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The two ends of a link exchange greetings on its only bidirectional stream, which the dialling end opens. An older
// release never reads that stream. Greetings are rare, so that an idle link stays idle.

const (
	greetEvery = 10 * time.Minute
	greetCheck = time.Second // how often our greeting is checked for changes
	greetRetry = 30 * time.Second
	// maxGreetingTrip limits the error of a clock's reading to half as much.
	maxGreetingTrip = 6 * time.Second
	maxGreeting     = 4096 // octets
	clockStep       = 3000 // ms by which our clock must jump to be told at once
)

// Greeting is what one end of a link says about its site.
type Greeting struct {
	Addresses []string       `cbor:"1,keyasint,omitempty"` // of its node ports
	Clock     clocks.Reading `cbor:"2,keyasint"`
	// Outlook is only for field terminals.
	Outlook *tree.Outlook `cbor:"3,keyasint,omitempty"`
	// Above has the addresses of the sites above ours. Only the Children get it, for their terminals.
	Above    map[fusion.Site][]string `cbor:"4,keyasint,omitempty"`
	Children tree.Set                 `cbor:"-"`
}

// Greeter makes and takes greetings.
type Greeter interface {
	Greeting() Greeting
	// Greeted gets a neighbour's greeting, and the address from which it came. After an error it soon gets another.
	Greeted(site fusion.Site, from string, g Greeting) error
	// Parted says that the link to a site has ended.
	Parted(site fusion.Site)
}

// note is a frame of the stream. Only an answer counts, since only its delay is known.
type note struct {
	Asks   bool      `cbor:"1,keyasint,omitempty"`
	News   bool      `cbor:"2,keyasint,omitempty"` // the sender's greeting has changed
	Answer *Greeting `cbor:"3,keyasint,omitempty"`
}

// greetings is the exchange on one link.
type greetings struct {
	link    *link
	greeter Greeter
	askAt   time.Time
	askedAt time.Time // zero: no question is open
	told    Greeting
	toldAt  time.Time // zero: the other end knows that it must ask
}

// greet exchanges greetings until the link ends.
func (l *link) greet(ctx context.Context, greeter Greeter) {
	open := l.conn.AcceptStream
	if l.outgoing {
		open = l.conn.OpenStreamSync
	}
	stream, err := open(l.conn.Context())
	if err != nil {
		return
	}
	notes := make(chan note)
	l.workers.Go(func() { l.readNotes(stream, notes) })
	ticker := jobs.NewTicker(ctx, greetCheck)
	g := greetings{link: l, greeter: greeter}
	for in := (note{}); writeNote(stream, g.next(in)) == nil; {
		select {
		case in = <-notes:
		case <-ticker.Next():
			in = note{}
		case <-l.Done():
			return
		}
	}
}

// next handles a note, which is empty at a tick, and returns the one to send.
func (g *greetings) next(in note) (out note) {
	if in.Answer != nil && !g.askedAt.IsZero() {
		trip, from := time.Since(g.askedAt), g.link.conn.RemoteAddr().String()
		in.Answer.Clock.Time += trip.Milliseconds() / 2
		g.askedAt, g.askAt = time.Time{}, time.Now().Add(greetEvery)
		if trip > maxGreetingTrip || g.greeter.Greeted(g.link.peer.Site, from, *in.Answer) != nil {
			g.askAt = time.Now().Add(greetRetry)
		}
	}
	now := time.Now()
	if in.News {
		g.askAt = now.Add(greetCheck / 2) // at a tick, which limits how often a neighbour is heard
	}
	if g.askedAt.IsZero() && !now.Before(g.askAt) {
		out.Asks, g.askedAt = true, now
	}
	if in.Asks {
		g.told, g.toldAt = g.greeting(), now
		out.Answer = &g.told
	} else if !g.toldAt.IsZero() && g.greeting().differsFrom(g.told, now.Sub(g.toldAt)) {
		out.News, g.toldAt = true, time.Time{}
	}
	return out
}

func (g *greetings) greeting() Greeting {
	x := g.greeter.Greeting()
	if !g.link.peer.Site.Terminal() {
		x.Outlook = nil
	}
	if !x.Children.Has(g.link.peer.Site) {
		x.Above = nil
	}
	return x
}

func (g Greeting) differsFrom(old Greeting, age time.Duration) bool {
	jump, stepped := g.Clock.Time-old.Clock.Time-age.Milliseconds(), g.Clock.Stepped-old.Clock.Stepped
	if g.Clock.Time == 0 { // a field terminal tells no time
		jump = 0
	}
	old.Clock.Time, old.Clock.Stepped = g.Clock.Time, g.Clock.Stepped
	return max(jump, -jump, stepped, -stepped) > clockStep || g.Clock != old.Clock ||
		!slices.Equal(g.Addresses, old.Addresses) || !reflect.DeepEqual(g.Outlook, old.Outlook) ||
		!maps.EqualFunc(g.Above, old.Above, slices.Equal)
}

func writeNote(stream *quic.Stream, n note) error {
	if n == (note{}) {
		return nil
	}
	body, err := command.Marshal(n)
	if err == nil {
		_, err = stream.Write(append(binary.AppendUvarint(nil, uint64(len(body))), body...))
	}
	return err
}

// readNotes stops at a malformed note. The link stays, since it works without greetings.
func (l *link) readNotes(stream *quic.Stream, notes chan<- note) {
	defer stream.CancelRead(0)
	for r := bufio.NewReaderSize(stream, 256); ; {
		var n note
		body, err := readFrame(r, nil)
		if err != nil || len(body) > maxGreeting || command.UnmarshalLoose(body, &n) != nil {
			return
		}
		select {
		case notes <- n:
		case <-l.Done():
			return
		}
	}
}
