package filesync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Store stores files on this node's disk. Package files implements it.
type Store interface {
	Has(name string) (size int64, ok bool)
	Touch(name string) (size int64, ok bool) // like Has, and protects the file from pruning
	OpenFile(name string) (*sealed.File, error)
	OpenPart(name string) (*sealed.File, error) // opens an incomplete file
	Receive(name string, size int64) (*files.Part, error)
	Walk(visit func(name string, size int64, at time.Time) bool) error
}

// Worth decides the order in which missing files are fetched: Urgent ones first, then those with Keep, and
// the newest first among equals.
type Worth struct {
	Urgent bool  // somebody is opening it, or it belongs to a message of flash precedence
	Keep   bool  // it belongs to something that is flagged to be kept
	At     int64 // ms
}

// Catalogue lists the files that the site's state names.
type Catalogue interface {
	// EachFile calls visit for every file that the state names, in any order, until visit fails.
	EachFile(visit func(name string) error) error
	// Worth returns how important a file is, and false if the state no longer names it.
	Worth(name string) (Worth, bool, error)
}

// Config configures a Keeper. Zero fields get the default in brackets.
type Config struct {
	Node   string // this node
	Store  Store
	Record Catalogue
	Peers  func() []Peer // the other nodes of the site, voters or not
	Dial   Dial
	Bursts Bursts // may be nil
	Rate   int    // octets per second sent to other nodes [DefaultRate]
	Now    func() time.Time
	Log    *slog.Logger

	MapPath func(fusion.ID) string // where this node keeps a base map; may be nil
}

// Keeper stores this node's copies of the site's files. It is safe for concurrent use.
type Keeper struct {
	cfg    Config
	store  Store
	client *client
	server *Server

	wake       chan struct{} // the list of missing files has changed
	surveyDue  chan struct{} // the record's files must be compared with those on the disk
	mu         sync.Mutex
	want       wantList
	lastAnswer map[string]time.Time // by node
}

// New returns a Keeper.
func New(cfg Config) *Keeper {
	if cfg.Rate <= 0 {
		cfg.Rate = DefaultRate
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	p := newSendLimiter(cfg.Rate)
	return &Keeper{
		cfg: cfg, store: cfg.Store, client: &client{dial: cfg.Dial, limiter: p}, wake: make(chan struct{}, 1),
		surveyDue: make(chan struct{}, 1), lastAnswer: make(map[string]time.Time),
		server: &Server{store: cfg.Store, bursts: cfg.Bursts, mapPath: cfg.MapPath, limiter: p, log: cfg.Log},
	}
}

// Serve answers other nodes until ctx ends.
func (k *Keeper) Serve(ctx context.Context, l net.Listener) error { return k.server.Serve(ctx, l) }

// Run fetches missing files and watches which nodes answer, until ctx ends.
func (k *Keeper) Run(ctx context.Context) error {
	var running sync.WaitGroup
	running.Go(func() { k.watchPeers(ctx) })
	running.Go(func() { k.runSurveys(ctx) })
	for range workers {
		running.Go(func() { k.work(ctx) })
	}
	running.Wait()
	k.client.close()
	return nil
}

const (
	pingEvery = time.Second
	aliveFor  = 3 * time.Second // since its last answer
)

// watchPeers pings every node regularly.
func (k *Keeper) watchPeers(ctx context.Context) {
	for range jobs.NowAndEvery(ctx, pingEvery) {
		var queries sync.WaitGroup
		for _, p := range k.cfg.Peers() {
			queries.Go(func() {
				if k.client.ping(ctx, p) == nil {
					k.noteAnswer(p.Node)
				}
			})
		}
		queries.Wait()
	}
}

func (k *Keeper) noteAnswer(node string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	_, known := k.lastAnswer[node]
	wasAlive := known && k.cfg.Now().Sub(k.lastAnswer[node]) < aliveFor
	k.lastAnswer[node] = k.cfg.Now()
	if !wasAlive { // it may have files that no other node had
		k.retryNow()
	}
}

// Alive reports whether a node has answered recently. This node is always alive.
func (k *Keeper) Alive(node string) bool {
	if node == k.cfg.Node {
		return true
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	last, ok := k.lastAnswer[node]
	return ok && k.cfg.Now().Sub(last) < aliveFor
}

// alivePeers lists the other nodes that answer.
func (k *Keeper) alivePeers() (list []Peer) {
	for _, p := range k.cfg.Peers() {
		if k.Alive(p.Node) {
			list = append(list, p)
		}
	}
	return list
}

// locate returns which of the answering nodes have each file.
func (k *Keeper) locate(ctx context.Context, names []string) map[string][]Peer {
	found := make(map[string][]Peer)
	var mu sync.Mutex
	var queries sync.WaitGroup
	for _, p := range k.alivePeers() {
		queries.Go(func() {
			sizes, err := k.client.have(ctx, p, names, withoutTouch)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			for i, size := range sizes {
				if size >= 0 { // negative: the node lacks the file
					found[names[i]] = append(found[names[i]], p)
				}
			}
		})
	}
	queries.Wait()
	return found
}

// Located reports whether a file is on this node or on another one that answers.
func (k *Keeper) Located(ctx context.Context, name string) bool {
	if _, here := k.store.Has(name); here {
		return true
	}
	return len(k.locate(ctx, []string{name})[name]) > 0
}

// get fetches a file from a node. It continues an interrupted transfer.
func (k *Keeper) get(ctx context.Context, from Peer, name string, background bool) error {
	sizes, err := k.client.have(ctx, from, []string{name}, withoutTouch)
	if err != nil {
		return err
	}
	if sizes[0] < 0 {
		return fusion.E(fusion.NotFound, "file_unknown", "node %s has no %s", from.Node, name)
	}
	part, err := k.store.Receive(name, sizes[0])
	if err != nil {
		return err
	}
	err = k.fill(ctx, from, part, name, sizes[0], background)
	return errors.Join(err, part.Close())
}

func (k *Keeper) fill(ctx context.Context, from Peer, part *files.Part, name string, size int64, background bool) error {
	for part.Offset() < size {
		reported, err := k.client.fetch(ctx, from, name, part.Offset(), MaxRange, background, part)
		if err != nil {
			return err
		}
		if reported != size {
			return fusion.E(fusion.Broken, "other_size", "node %s says that %s has %d bytes, and now %d", from.Node, name, size, reported)
		}
	}
	return part.Commit()
}

// Resume fills part, an incomplete file from another site, with what other nodes have received of it: one of
// them may have had the link to that site before. The hash is checked only when the file is complete.
func (k *Keeper) Resume(ctx context.Context, name string, part *files.Part) error {
	ctx, cancel := context.WithTimeout(ctx, resumeTimeout)
	defer cancel()
	for _, p := range k.alivePeers() {
		var available int64
		err := k.client.do(ctx, p, request{Kind: askParts, Names: []string{name}}, func(_ *link, a answer) error {
			if len(a.Sizes) != 1 {
				return fmt.Errorf("%w: %d sizes of a content", frame.ErrInvalid, len(a.Sizes))
			}
			available = min(a.Sizes[0], part.Size())
			return nil
		})
		for err == nil && part.Offset() < available {
			r := request{Kind: askFetchPart, Names: []string{name}, Offset: part.Offset(), Length: min(available-part.Offset(), MaxRange)}
			_, err = k.client.fetchRange(ctx, p, r, part)
		}
		if err != nil && ctx.Err() != nil {
			return err
		}
	}
	return nil
}

// resumeTimeout is how long Resume may take for one file.
const resumeTimeout = 30 * time.Second

// Copies asks every other node that answers what it has of a burst. The result is keyed by node.
func (k *Keeper) Copies(ctx context.Context, id fusion.ID) map[string]journal.Held {
	out := make(map[string]journal.Held)
	var mu sync.Mutex
	var queries sync.WaitGroup
	for _, p := range k.alivePeers() {
		queries.Go(func() {
			got, err := k.client.copies(ctx, p, []fusion.ID{id})
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			out[p.Node] = got[0]
		})
	}
	queries.Wait()
	return out
}
