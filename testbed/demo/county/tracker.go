package county

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/demo/journey"
	"github.com/guantong-net/guantong/testbed/peer"
)

// shownJourneys is how many waiting and how many arrived messages the page lists.
const shownJourneys = 20

// tracker follows every message between places, whoever has written it.
type tracker struct {
	sites   sites
	handset handset
	log     journey.Log

	mu      sync.Mutex
	offsets map[*peer.Process]int // how far each server's log was read
}

// follow reads a site's events until ctx ends.
func (t *tracker) follow(ctx context.Context, s *site) {
	client, last := s.client(), int64(0)
	for range jobs.NowAndEvery(ctx, time.Second) {
		client.SetToken(s.token())
		_ = client.Events(ctx, last, func(e sdk.Event) error { // after an error, the event is read again
			var m state.Message
			if e.Type == "message" && !e.Gone && json.Unmarshal(e.Data, &m) == nil {
				if err := t.take(ctx, s, m, time.UnixMilli(int64(e.At))); err != nil {
					return err
				}
			}
			last = int64(e.Seq)
			return nil
		})
	}
}

func (t *tracker) take(ctx context.Context, at *site, m state.Message, recorded time.Time) error {
	message := journey.Message{From: t.placeOf(m.From), Text: m.Text, Written: time.UnixMilli(int64(m.At))}
	if message.From != at.id {
		k := journey.Key{ID: m.ID, To: at.id}
		t.readLogs(at)
		if message.From == handsetID && at.id == countyID {
			t.log.Came(k, beidou) // its only way, and one that the relay doesn't see
			message.Written = t.handset.lastSent(recorded)
		}
		t.log.Recorded(k, m.Seq, recorded)
		t.log.Written(k, message)
		return nil
	}
	routes, err := t.routes(ctx, at, m.ID)
	for k := range routes {
		t.log.Written(k, message)
	}
	return err
}

func (t *tracker) placeOf(sender fusion.Number) string {
	switch sender {
	case inCounty(terminalUnit):
		return terminalID
	case inCounty(handsetUnit):
		return handsetID
	}
	return t.sites.idOf(sender.Site())
}

// routes asks a message's own site how it goes to each of the others.
func (t *tracker) routes(ctx context.Context, from *site, id fusion.ID) (map[journey.Key]wire.CarriageInfo, error) {
	list, err := items[wire.CarriageInfo](ctx, from, fmt.Sprint("/messages/", id, "/carriage"))
	routes := make(map[journey.Key]wire.CarriageInfo)
	for _, c := range list {
		if to := t.sites.idOf(c.Site); to != "" {
			routes[journey.Key{ID: id, To: to}] = c
		}
	}
	return routes, err
}

// watchRoutes notes the bearers of the messages that wait, until ctx ends.
func (t *tracker) watchRoutes(ctx context.Context) {
	for range jobs.Every(ctx, 400*time.Millisecond) {
		shown, _ := t.log.List(shownJourneys)
		for _, j := range shown {
			from := t.sites.byID(j.From)
			if from == nil || !j.Arrived.IsZero() {
				continue
			}
			routes, _ := t.routes(ctx, from, j.ID) // a dark site sends by no bearer
			if route := routes[j.Key]; route.Handed == 0 && route.State != state.Arrived {
				t.log.Routed(j.Key, bearersOf(route.Hops))
			}
		}
	}
}

func bearersOf(hops []wire.CarriageHop) (bearers []string) {
	for _, h := range hops {
		bearers = append(bearers, bearerOf(h.Bearer, false))
	}
	slices.Sort(bearers)
	return slices.Compact(bearers)
}

// arrival is a line of a server's log.
type arrival struct {
	Time   time.Time
	Msg    string
	ID     fusion.ID
	Site   fusion.Site
	Bearer string
}

// readLogs notes by which bearers a site's new messages came.
func (t *tracker) readLogs(s *site) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var all []arrival
	for _, n := range s.nodes {
		p := n.process.Load()
		lines, next := p.Log().Lines(t.offsets[p])
		t.offsets[p] = next
		for line := range strings.Lines(lines) {
			if a := (arrival{}); json.Unmarshal([]byte(line), &a) == nil && a.Msg == relay.MessageCame {
				all = append(all, a)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b arrival) int { return a.Time.Compare(b.Time) })
	for _, a := range all {
		t.log.Came(journey.Key{ID: a.ID, To: s.id}, bearerOf(a.Bearer, a.Site == inCounty(terminalUnit).Terminal()))
	}
}
