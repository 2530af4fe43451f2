package chaos

import (
	"context"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	perNode = 2               // of each kind of client
	attempt = 3 * time.Second // until another node is asked
	retry   = 20 * time.Millisecond
	pace    = 120 * time.Millisecond // average pause between two actions of a client
)

// employ starts the clients.
func (r *run) employ(ctx context.Context, clients *sync.WaitGroup) {
	number := 0
	start := func(work func(*client, context.Context)) {
		number++
		c := &client{r: r, number: number, at: number % len(r.s.Nodes), rand: rand.New(rand.NewPCG(r.c.Seed, uint64(100+number)))}
		clients.Go(func() {
			for ctx.Err() == nil {
				work(c, ctx)
				// The loop's condition handles the end.
				_ = delivery.Pause(ctx, time.Duration(c.rand.Int64N(int64(2*pace))))
			}
		})
	}
	for range perNode * len(r.s.Nodes) {
		start((*client).post)
		start((*client).talk)
	}
	for range len(r.s.Nodes) {
		start((*client).edit)
		start((*client).sign)
	}
}

// client is a simulated client of the site.
type client struct {
	r      *run
	number int
	at     int // the node that it asks
	rand   *rand.Rand
	seat   *seat // for a client that talks
}

func (c *client) id() (id fusion.ID) {
	for i := range id {
		id[i] = byte(c.rand.Uint32())
	}
	return id
}

// persist repeats a request until it is answered, each time at the next node. Errors for which final returns
// true count as answers. If there is no answer, persist returns ctx's error.
func (c *client) persist(ctx context.Context, ask func(context.Context, *peer.API) error, final func(error) bool) error {
	for {
		one, cancel := context.WithTimeout(ctx, attempt)
		err := ask(one, c.r.s.Nodes[c.at].Admin())
		cancel()
		if err == nil || final(err) {
			return err
		}
		c.at = (c.at + 1) % len(c.r.s.Nodes)
		if delivery.Pause(ctx, retry) != nil {
			return ctx.Err()
		}
	}
}

func never(error) bool { return false }

// post sends a message.
func (c *client) post(ctx context.Context) {
	id := c.id()
	m := wire.MessageRequest{To: []fusion.Number{c.r.unit}, Text: "演练 " + id.String(), Precedence: fusion.Routine}
	var got state.Message
	accepted := c.r.log.Append(c.number)
	err := c.persist(ctx, func(ctx context.Context, api *peer.API) (err error) {
		got, err = delivery.Post(ctx, api, id, m)
		return err
	}, never)
	if err != nil || c.r.acked.Acknowledged(delivery.Entry{Kind: delivery.Message, ID: id.String(), Sum: m.Text, To: c.r.unit}) != nil {
		return
	}
	if got.Seq == 0 {
		return // accepted by this node alone; the site has not ordered it yet
	}
	accepted(got.Seq)
	select {
	case c.r.ripe <- id:
	default:
	}
}

// sign signs for a message, step by step.
func (c *client) sign(ctx context.Context) {
	var message fusion.ID
	select {
	case message = <-c.r.ripe:
	case <-ctx.Done():
		return
	}
	for _, to := range []state.ReceiptState{state.Delivered, state.Signed, state.Read} {
		at := c.r.signs.Push(c.number, message.String(), int(to))
		id := c.id()
		var got state.Receipt
		err := c.persist(ctx, func(ctx context.Context, api *peer.API) error {
			got = state.Receipt{}
			return api.CallAs(ctx, id, http.MethodPost, "/messages/"+message.String()+"/receipts", map[string]any{"recipient": c.r.unit, "state": to}, &got)
		}, never)
		// 0: accepted by this node alone; the site has not ordered it yet.
		if err != nil || got.State == 0 {
			at(-1)
			return
		}
		at(int(got.State))
	}
}

// edited is how many groups are edited.
const edited = 3

// edit renames a group, unless somebody else has changed it in the meantime.
func (c *client) edit(ctx context.Context) {
	number := fusion.NewNumber(1, uint16(40+c.rand.IntN(edited)))
	g := state.Group{Number: number, Kind: state.TalkGroup, Precedence: fusion.Routine}
	err := c.persist(ctx, func(ctx context.Context, api *peer.API) error {
		groups, err := peer.List[state.Group](ctx, api, "/groups")
		if i := slices.IndexFunc(groups, func(g state.Group) bool { return g.Number == number }); i >= 0 {
			g = groups[i]
		}
		return err
	}, never)
	if err != nil {
		return
	}
	id, seen := c.id(), g.Name
	g.Name = "g" + id.String()[:16]
	swap := c.r.groups.Swap(c.number, number.String(), seen, g.Name)
	stale := func(err error) bool { return refused(err, "revision_conflict") }
	err = c.persist(ctx, func(ctx context.Context, api *peer.API) error {
		return api.CallAs(ctx, id, http.MethodPut, "/groups/"+number.String(), g, nil)
	}, stale)
	switch {
	case err == nil:
		swap.Done(true)
	case stale(err):
		swap.Done(false)
	default:
		swap.Lost()
	}
}
