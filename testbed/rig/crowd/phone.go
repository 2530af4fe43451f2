package crowd

import (
	"context"
	"crypto/tls"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Person says whose page a Phone is.
type Person struct {
	Name   string
	Code   string          // of the invitation
	Token  string          // without a Code: the session of a console, which only listens and talks
	Groups []fusion.Number // to listen to
	Seed   uint64
}

// Phone is one page, whose methods any goroutine may call.
type Phone struct {
	Octets    atomic.Int64 // of all WebSocket messages received
	Packets   atomic.Int64 // of speech received
	HeardMS   atomic.Int64 // length of those packets
	Confirmed atomic.Int64 // warnings whose confirmation the server has taken

	site      *Site
	person    Person
	tls       *tls.Config
	http      *http.Client
	life      context.Context
	end       context.CancelFunc
	work      sync.WaitGroup
	enrolment struct {
		ID, Secret string
		Unit       fusion.Number
	}
	token, node atomic.Value // strings
	link        atomic.Pointer[link]
	spread      time.Duration // of its attempts to return; only stayConnected and its reader use it
	loaded      atomic.Bool   // the essential lists have arrived
	hasKinds    atomic.Bool   // the kinds of reports have arrived
	notices     sync.Map      // the IDs of known warnings

	// Only the goroutine that reads the WebSocket uses these.
	seq, incarnation int64
	sparse           bool        // gaps in the events are known to be empty
	lapses           []time.Time // heartbeat time-outs, the newest first

	mu       sync.Mutex // also guards the link's timing and requests
	rand     *rand.Rand
	speechAt time.Time // when speech last began or ended
}

// Open starts a page, which runs until Close is called or ctx ends.
func (s *Site) Open(ctx context.Context, who Person) *Phone {
	p := &Phone{site: s, person: who, tls: peer.PinnedAny(s.trusted), rand: rand.New(rand.NewPCG(who.Seed, 0))}
	p.tls.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	transport := &http.Transport{TLSClientConfig: p.tls.Clone(), TLSHandshakeTimeout: requestTime,
		ForceAttemptHTTP2: true, MaxConnsPerHost: 6, MaxIdleConnsPerHost: 1}
	if s.HTTP2 {
		transport.MaxConnsPerHost = 1
	}
	p.http = &http.Client{Transport: transport, Timeout: requestTime}
	p.life, p.end = context.WithCancel(ctx)
	p.node.Store(s.server.HTTP)
	p.token.Store(who.Token)
	p.loaded.Store(p.isConsole())
	p.seq = -1
	p.work.Go(p.run)
	return p
}

// Close closes the page and waits for its work to end.
func (p *Phone) Close() {
	p.end()
	p.work.Wait()
	p.http.CloseIdleConnections()
}

// Ready reports whether the page has its lists, its groups and a connection for speech.
func (p *Phone) Ready() bool {
	l := p.link.Load()
	return l != nil && l.settled.Load() && l.mediaUp.Load() && l.media.Load() != nil
}

// Node returns the host and port of the node that the page uses.
func (p *Phone) Node() string { return p.node.Load().(string) }

// CallForHelp raises an SOS, and reports whether the server has taken it.
func (p *Phone) CallForHelp(ctx context.Context) bool {
	return p.insist(ctx, time.Second, request{http.MethodPost, "/alerts", fields{"text": "求救"}, nil})
}

func (p *Phone) isConsole() bool { return p.person.Code == "" }

func (p *Phone) isNewPage() bool { return !p.site.Released && !p.isConsole() }

func (p *Phone) run() {
	if !p.isConsole() {
		body := fields{"code": p.person.Code, "name": p.person.Name}
		if !p.insist(p.life, time.Second, request{http.MethodPost, "/phones", body, &p.enrolment}) || !p.logIn() {
			return
		}
		p.work.Go(p.reportPlace)
	}
	p.stayConnected()
}

func (p *Phone) logIn() bool {
	var reply struct{ Token string }
	body := fields{"id": p.enrolment.ID, "secret": p.enrolment.Secret}
	ok := p.insist(p.life, time.Second, request{http.MethodPost, "/phones/session", body, &reply})
	p.token.Store(reply.Token)
	return ok
}

// upTo returns a random time below the limit.
func (p *Phone) upTo(limit time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Duration(p.rand.Float64() * float64(limit))
}

// grown is the page's exponential back-off, as in wire/again.ts.
func (p *Phone) grown(first time.Duration, failures int) time.Duration {
	wait := min(first<<min(max(failures, 0), 8), 15*time.Second)
	return wait + p.upTo(wait)
}
