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
	clientsPerNode = 2               // this many post, and as many talk
	attemptTimeout = 3 * time.Second // until another node is asked
	retryPause     = 20 * time.Millisecond
	pace           = 120 * time.Millisecond // average pause between two actions of a client
)

// startClients starts the clients.
func (r *run) startClients(ctx context.Context, clients *sync.WaitGroup) {
	number := 0
	start := func(work func(*client, context.Context)) {
		number++
		c := &client{run: r, number: number, node: number % len(r.site.Nodes),
			rand: rand.New(rand.NewPCG(r.cfg.Seed, uint64(100+number)))}
		clients.Go(func() {
			for ctx.Err() == nil {
				work(c, ctx)
				// The loop's condition handles the end.
				_ = delivery.Pause(ctx, time.Duration(c.rand.Int64N(int64(2*pace))))
			}
		})
	}
	for range clientsPerNode * len(r.site.Nodes) {
		start((*client).post)
		start((*client).talk)
	}
	for range len(r.site.Nodes) {
		start((*client).edit)
		start((*client).sign)
	}
}

// client is a simulated client of the site. It notes each request and its answer in one of the run's
// histories (log, receipts, groups, floor), which are checked for linearizability at the end.
type client struct {
	run     *run
	number  int
	node    int // the node that it asks
	rand    *rand.Rand
	console *console // for a client that talks
}

func (c *client) newID() (id fusion.ID) {
	for i := range id {
		id[i] = byte(c.rand.Uint32())
	}
	return id
}

// retryUntilAnswered repeats a request, each time at the next node. Errors for which isFinal returns true
// count as answers. If there is no answer, it returns ctx's error.
func (c *client) retryUntilAnswered(ctx context.Context, ask func(context.Context, *peer.API) error,
	isFinal func(error) bool) error {
	for {
		attemptCtx, cancel := context.WithTimeout(ctx, attemptTimeout)
		err := ask(attemptCtx, c.run.site.Nodes[c.node].Admin())
		cancel()
		if err == nil || isFinal(err) {
			return err
		}
		c.node = (c.node + 1) % len(c.run.site.Nodes)
		if delivery.Pause(ctx, retryPause) != nil {
			return ctx.Err()
		}
	}
}

func neverFinal(error) bool { return false }

// post sends a message.
func (c *client) post(ctx context.Context) {
	id := c.newID()
	m := wire.MessageRequest{To: []fusion.Number{c.run.unit}, Text: "演练 " + id.String(), Precedence: fusion.Routine}
	var got state.Message
	recordAnswer := c.run.log.Append(c.number)
	err := c.retryUntilAnswered(ctx, func(ctx context.Context, api *peer.API) (err error) {
		got, err = delivery.Post(ctx, api, id, m)
		return err
	}, neverFinal)
	if err != nil {
		return
	}
	entry := delivery.Entry{Kind: delivery.Message, ID: id.String(), Sum: m.Text, To: c.run.unit}
	if c.run.acked.Acknowledged(entry) != nil {
		return
	}
	if got.Seq == 0 {
		return // accepted by this node alone; the site has not ordered it yet
	}
	recordAnswer(got.Seq)
	select {
	case c.run.toSign <- id:
	default:
	}
}

// sign sends three receipts for a message. The last one is a step back, which must change nothing.
func (c *client) sign(ctx context.Context) {
	var message fusion.ID
	select {
	case message = <-c.run.toSign:
	case <-ctx.Done():
		return
	}
	for _, to := range []state.ReceiptState{state.Delivered, state.Signed, state.Read} {
		recordAnswer := c.run.receipts.Push(c.number, message.String(), int(to))
		id := c.newID()
		var got state.Receipt
		err := c.retryUntilAnswered(ctx, func(ctx context.Context, api *peer.API) error {
			got = state.Receipt{}
			return api.CallAs(ctx, id, http.MethodPost, "/messages/"+message.String()+"/receipts", map[string]any{"recipient": c.run.unit, "state": to}, &got)
		}, neverFinal)
		// The state is 0 if only this node has accepted the receipt: the site has not ordered it yet.
		if err != nil || got.State == 0 {
			const noAnswer = -1
			recordAnswer(noAnswer)
			return
		}
		recordAnswer(int(got.State))
	}
}

// editedGroups is how many groups are edited.
const editedGroups = 3

// edit renames a group, unless somebody else has changed it in the meantime.
func (c *client) edit(ctx context.Context) {
	number := fusion.NewNumber(1, uint16(40+c.rand.IntN(editedGroups)))
	g := state.Group{Number: number, Kind: state.TalkGroup, Precedence: fusion.Routine}
	err := c.retryUntilAnswered(ctx, func(ctx context.Context, api *peer.API) error {
		groups, err := peer.List[state.Group](ctx, api, "/groups")
		if i := slices.IndexFunc(groups, func(g state.Group) bool { return g.Number == number }); i >= 0 {
			g = groups[i]
		}
		return err
	}, neverFinal)
	if err != nil {
		return
	}
	id, seen := c.newID(), g.Name
	g.Name = "g" + id.String()[:16]
	swap := c.run.groups.Swap(c.number, number.String(), seen, g.Name)
	stale := func(err error) bool { return refused(err, "revision_conflict") }
	err = c.retryUntilAnswered(ctx, func(ctx context.Context, api *peer.API) error {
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
