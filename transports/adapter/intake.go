package adapter

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// Each lane has these limits for itself.
const (
	senderPerSecond, senderAtOnce       = 1, 20
	strangersPerSecond, strangersAtOnce = 1, 100 // for all of them together, since a program can invent numbers
	maxInLane                           = 1024
)

const (
	helpWorkers   = 64     // so that a call for help sounds even while the record hangs with others
	maxRemembered = 50_000 // stored inputs whose repetitions are answered at once
	storeTimeout  = 30 * time.Second
)

var errTooMany = refusal{why: "too many at once: repeat it later"}

// intake stores texts, places and calls for help, and acknowledges each once it is stored. The three have lanes of
// their own, and each sender has a share of a lane, so a flood holds up only its like.
type intake struct {
	store  func(context.Context, protocol.Message) error
	people owners.System
	health *health

	help, texts, places lane
	stored              *lru.Cache[fusion.ID, struct{}]

	mu      sync.Mutex
	storing map[fusion.ID]bool
}

type lane struct {
	inputs             chan arrival
	senders, strangers *quota.Rate
}

// arrival is an input, and the session that waits for its answer.
type arrival struct {
	protocol.Message
	key     fusion.ID
	session *session
}

func newIntake(people owners.System, h *health, store func(context.Context, protocol.Message) error) *intake {
	newLane := func() lane {
		return lane{make(chan arrival, maxInLane), quota.NewRate(senderPerSecond, senderAtOnce, time.Now),
			quota.NewRate(strangersPerSecond, strangersAtOnce, time.Now)}
	}
	in := &intake{store: store, people: people, health: h, help: newLane(), texts: newLane(), places: newLane(),
		storing: make(map[fusion.ID]bool)}
	in.stored, _ = lru.New[fusion.ID, struct{}](maxRemembered) // fails only for a size below 1
	return in
}

// keyOf is the same for each repetition of an input. The words count too, so a reused ID loses no other text.
func keyOf(m protocol.Message) fusion.ID {
	if m.ID == "" {
		m.ID = protocol.Word(rand.Text())
	}
	return fusion.ID{}.Derive(fmt.Sprintf("adapter input/1 %q %q %q %q", m.Type, m.From, m.ID, m.Text))
}

// take queues an input or refuses it for now. It doesn't wait.
func (in *intake) take(s *session, m protocol.Message) {
	x, l := arrival{m, keyOf(m), s}, in.laneOf(m)
	in.mu.Lock()
	defer in.mu.Unlock()
	switch {
	case in.storing[x.key]: // its answer will come
	case in.stored.Contains(x.key):
		s.reply(m.ID, nil)
	case len(l.inputs) < maxInLane && in.admits(l, m.From):
		in.storing[x.key] = true
		l.inputs <- x
	default:
		in.health.flooded("it brings more lines of the type " + m.Type + " than its limit allows")
		s.reply(m.ID, errTooMany)
	}
}

func (in *intake) laneOf(m protocol.Message) lane {
	switch {
	case m.Type == protocol.Place:
		return in.places
	case m.Type == protocol.SOS || help.MayBe(m.Text):
		return in.help
	}
	return in.texts
}

func (in *intake) admits(l lane, from protocol.Word) bool {
	if unit := in.people.Unit(string(from)); unit != 0 {
		return l.senders.Allow("unit " + unit.String())
	}
	return !l.strangers.Spent("") && l.senders.Allow("stranger "+string(from)) && l.strangers.Allow("")
}

// run stores inputs until ctx ends. Texts and places have one worker each, which keeps their order.
func (in *intake) run(ctx context.Context) {
	var workers sync.WaitGroup
	defer workers.Wait()
	workers.Go(func() { in.work(ctx, in.texts) })
	workers.Go(func() { in.work(ctx, in.places) })
	for range helpWorkers {
		workers.Go(func() { in.work(ctx, in.help) })
	}
}

func (in *intake) work(ctx context.Context, l lane) {
	for {
		select {
		case x := <-l.inputs:
			in.keep(ctx, x)
		case <-ctx.Done():
			return
		}
	}
}

func (in *intake) keep(ctx context.Context, x arrival) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	err := in.store(ctx, x.Message)
	if err == nil {
		in.stored.Add(x.key, struct{}{})
	} else {
		in.health.notStored(err)
		final := x.Type == protocol.Place && isCallersFault(err) // a text may be a call for help
		err = refusal{why: "it isn't stored: " + fusion.ReasonOf(err), final: final}
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	delete(in.storing, x.key)
	x.session.reply(x.ID, err)
}

func isCallersFault(err error) bool {
	fault := fusion.FaultOf(err)
	return fault == fusion.BadRequest || fault == fusion.NotAllowed || fault == fusion.NotFound
}
