package gbcamera

import (
	"context"
	"crypto/md5"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
)

// endpoint sends and receives SIP on a UDP socket, or on one TCP connection to the server.
type endpoint struct {
	id      string // own ID
	domain  string
	udp     *net.UDPConn
	tcp     net.Conn
	handle  func(*sip.Request, netip.AddrPort) reply
	readers sync.WaitGroup

	omitHeader    atomic.Pointer[string] // header that its answers lack; nil: none
	answersToDrop atomic.Int32           // so many 2xx answers to its INVITEs are still to be ignored

	mu       sync.Mutex
	waiting  map[string]chan *sip.Response // by branch
	answered map[string]string             // answers by branch, for repeated requests
	order    []string                      // keys of answered, the oldest first
	faults   []string
}

// reply is the answer to a request. Code 0 means no answer.
type reply struct {
	code        int
	reason      string
	headers     string // additional lines
	contentType string
	body        string
	then        func() // runs after sending
	// Repeats the answer until it is acknowledged; nil: only a repeated request gets it again.
	retransmit func(send func())
}

// dial opens an endpoint for a server.
func dial(id, domain, server string, tcp bool, handle func(*sip.Request, netip.AddrPort) reply) (*endpoint, error) {
	e := &endpoint{id: id, domain: domain, handle: handle, waiting: make(map[string]chan *sip.Response), answered: make(map[string]string)}
	var err error
	if tcp {
		if e.tcp, err = net.Dial("tcp", server); err != nil {
			return nil, fmt.Errorf("gbcamera: %w", err)
		}
		e.readers.Go(e.readTCP)
		return e, nil
	}
	if e.udp, err = net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}); err != nil {
		return nil, fmt.Errorf("gbcamera: %w", err)
	}
	_ = e.udp.SetReadBuffer(1 << 20)
	e.readers.Go(e.readUDP)
	return e, nil
}

func (e *endpoint) close() {
	if e.udp != nil {
		_ = e.udp.Close()
	}
	if e.tcp != nil {
		_ = e.tcp.Close()
	}
	e.readers.Wait()
}

// fault notes a violation of the standard by the other side.
func (e *endpoint) fault(format string, args ...any) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.faults) < 100 {
		e.faults = append(e.faults, fmt.Sprintf(format, args...))
	}
}

// Faults returns the other side's violations of the standard.
func (e *endpoint) Faults() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return append([]string(nil), e.faults...)
}

func (e *endpoint) local() netip.AddrPort {
	ap, _ := netip.ParseAddrPort(e.localAddr().String())
	return netip.AddrPortFrom(ap.Addr().Unmap(), ap.Port())
}

func (e *endpoint) localAddr() net.Addr {
	if e.tcp != nil {
		return e.tcp.LocalAddr()
	}
	return e.udp.LocalAddr()
}

func (e *endpoint) transport() string {
	if e.tcp != nil {
		return "TCP"
	}
	return "UDP"
}

func (e *endpoint) write(text string, to netip.AddrPort) {
	if e.tcp != nil {
		_, _ = e.tcp.Write([]byte(text)) // the reader notices a lost connection
		return
	}
	_, _ = e.udp.WriteToUDPAddrPort([]byte(text), to)
}

func (e *endpoint) readUDP() {
	buf := make([]byte, 65_535)
	for {
		n, from, err := e.udp.ReadFromUDPAddrPort(buf)
		if err != nil {
			if errors.Is(err, net.ErrClosed) {
				return
			}
			continue
		}
		m, err := sip.ParseMessage(append([]byte(nil), buf[:n]...))
		if err != nil {
			e.fault("a datagram of %d octets that is no SIP: %v", n, err)
			continue
		}
		e.dispatch(m, netip.AddrPortFrom(from.Addr().Unmap(), from.Port()))
	}
}

func (e *endpoint) readTCP() {
	stream := sip.NewParser().NewSIPStream()
	buf := make([]byte, 65_535)
	from, _ := netip.ParseAddrPort(e.tcp.RemoteAddr().String())
	for {
		n, err := e.tcp.Read(buf)
		if err != nil {
			return
		}
		err = stream.ParseSIPStream(buf[:n], func(m sip.Message) { e.dispatch(m, from) })
		if err != nil && !errors.Is(err, sip.ErrParseSipPartial) {
			e.fault("a stream that is no SIP: %v", err)
			return
		}
	}
}

func (e *endpoint) dispatch(m sip.Message, from netip.AddrPort) {
	via := m.Via()
	if via == nil || m.CallID() == nil || m.CSeq() == nil || m.From() == nil || m.To() == nil {
		e.fault("a message without Via, Call-ID, CSeq, From or To")
		return
	}
	branch, _ := via.Params.Get("branch")
	if !strings.HasPrefix(branch, "z9hG4bK") { // the magic cookie of RFC 3261
		e.fault("branch %q", branch)
	}
	if res, ok := m.(*sip.Response); ok {
		if res.IsSuccess() && res.CSeq().MethodName == sip.INVITE {
			if left := e.answersToDrop.Add(-1); left >= 0 {
				return // as if the network had lost the answer
			}
		}
		e.mu.Lock()
		ch := e.waiting[branch]
		e.mu.Unlock()
		if ch != nil {
			select {
			case ch <- res:
			default:
			}
		}
		return
	}
	req := m.(*sip.Request)
	key := branch + string(req.Method)
	e.mu.Lock()
	cached, repeated := e.answered[key]
	e.mu.Unlock()
	if repeated {
		if cached != "" {
			e.write(cached, from)
		}
		return
	}
	e.answer(req, from, key)
}

func (e *endpoint) answer(req *sip.Request, from netip.AddrPort, key string) {
	if tag, _ := req.From().Params.Get("tag"); tag == "" {
		e.fault("%s without a From tag", req.Method)
	}
	r := e.handle(req, from)
	text := ""
	if r.code != 0 && req.Method != sip.ACK {
		text = e.response(req, r)
		e.write(text, from)
	}
	e.mu.Lock()
	e.answered[key] = text
	e.order = append(e.order, key)
	if len(e.order) > 500 {
		delete(e.answered, e.order[0])
		e.order = e.order[1:]
	}
	e.mu.Unlock()
	if r.then != nil {
		r.then()
	}
	if r.retransmit != nil {
		r.retransmit(func() { e.write(text, from) })
	}
}

func (e *endpoint) response(req *sip.Request, r reply) string {
	var b strings.Builder
	fmt.Fprintf(&b, "SIP/2.0 %d %s\r\n", r.code, r.reason)
	for _, h := range req.GetHeaders("Via") {
		fmt.Fprintf(&b, "Via: %s\r\n", h.Value())
	}
	to := req.To().Value()
	if tag, _ := req.To().Params.Get("tag"); tag == "" {
		to += ";tag=" + e.id[len(e.id)-6:]
	}
	fmt.Fprintf(&b, "From: %s\r\nTo: %s\r\nCall-ID: %s\r\nCSeq: %s\r\n%s", req.From().Value(), to, req.CallID().Value(),
		req.CSeq().Value(), r.headers)
	if r.contentType != "" {
		fmt.Fprintf(&b, "Contact: <sip:%s@%s>\r\nContent-Type: %s\r\n", e.id, e.local(), r.contentType)
	}
	fmt.Fprintf(&b, "Content-Length: %d\r\n\r\n%s", len(r.body), r.body)
	if name := e.omitHeader.Load(); name != nil && *name != "" {
		return withoutHeader(b.String(), *name)
	}
	return b.String()
}

// withoutHeader removes a header from a message.
func withoutHeader(text, name string) string {
	before, rest, found := strings.Cut(text, "\r\n"+name+": ")
	if !found {
		return text
	}
	_, after, _ := strings.Cut(rest, "\r\n")
	return before + "\r\n" + after
}

// call is a dialog that this side started, or a single request.
type call struct {
	id, tag, remoteTag string
	to                 string // called user
	seq                int
}

// matches reports whether a request of the other side belongs to the dialog.
func (c *call) matches(req *sip.Request) bool {
	from, _ := req.From().Params.Get("tag")
	to, _ := req.To().Params.Get("tag")
	return req.CallID().Value() == c.id && from == c.remoteTag && to == c.tag
}

func (e *endpoint) newCall(to string) *call {
	return &call{id: fmt.Sprintf("%016x@%s", rand.Uint64(), e.local().Addr()), tag: fmt.Sprintf("%08x", rand.Uint32()), to: to}
}

// request sends a request and waits for the final answer. Over UDP it repeats the request (RFC 3261 §17.1.2).
func (e *endpoint) request(ctx context.Context, c *call, method, headers, contentType, body string,
	server netip.AddrPort) (*sip.Response, error) {
	c.seq++
	branch := fmt.Sprintf("z9hG4bK%016x", rand.Uint64())
	text := e.formatRequest(c, method, c.seq, branch, headers, contentType, body)
	ch := make(chan *sip.Response, 4)
	e.mu.Lock()
	e.waiting[branch] = ch
	e.mu.Unlock()
	defer func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		delete(e.waiting, branch)
	}()
	e.write(text, server)
	wait := 500 * time.Millisecond
	var retransmit <-chan time.Time
	if e.tcp == nil {
		retransmit = time.After(wait)
	}
	for {
		select {
		case res := <-ch:
			if res.StatusCode < 200 {
				retransmit = nil
				continue
			}
			if method == "INVITE" {
				c.remoteTag, _ = res.To().Params.Get("tag")
				e.write(e.formatRequest(c, "ACK", c.seq, fmt.Sprintf("z9hG4bK%016x", rand.Uint64()), "", "", ""), server)
			}
			return res, nil
		case <-ctx.Done():
			return nil, fmt.Errorf("gbcamera: %s: %w", method, ctx.Err())
		case <-retransmit:
			e.write(text, server)
			wait = min(2*wait, 4*time.Second)
			retransmit = time.After(wait)
		}
	}
}

// requestOK is request for callers that only accept 200. Any other answer is ErrRefused.
func (e *endpoint) requestOK(ctx context.Context, c *call, method, headers, contentType, body string,
	server netip.AddrPort) (*sip.Response, error) {
	res, err := e.request(ctx, c, method, headers, contentType, body, server)
	if err == nil && res.StatusCode != 200 {
		err = fmt.Errorf("%w: %d", ErrRefused, res.StatusCode)
	}
	return res, err
}

func (e *endpoint) formatRequest(c *call, method string, seq int, branch, headers, contentType, body string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s sip:%s@%s SIP/2.0\r\nVia: SIP/2.0/%s %s;rport;branch=%s\r\n", method, c.to, e.domain, e.transport(), e.local(), branch)
	their := ""
	if c.remoteTag != "" {
		their = ";tag=" + c.remoteTag
	}
	to := c.to
	if method == "REGISTER" {
		to = e.id
	}
	fmt.Fprintf(&b, "From: <sip:%s@%s>;tag=%s\r\nTo: <sip:%s@%s>%s\r\nCall-ID: %s\r\nCSeq: %d %s\r\n",
		e.id, e.id[:domainDigits], c.tag, to, e.domain, their, c.id, seq, method)
	fmt.Fprintf(&b, "Contact: <sip:%s@%s>\r\nMax-Forwards: 70\r\nUser-Agent: gbcamera\r\n%s", e.id, e.local(), headers)
	if contentType != "" {
		fmt.Fprintf(&b, "Content-Type: %s\r\n", contentType)
	}
	fmt.Fprintf(&b, "Content-Length: %d\r\n\r\n%s", len(body), body)
	return b.String()
}

func md5hex(s string) string {
	h := md5.Sum([]byte(s))
	return hex.EncodeToString(h[:])
}

// param returns a parameter of a digest header.
func param(header, name string) string {
	_, rest, _ := strings.Cut(header, name+`="`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

// xmlValue returns the content of an XML element.
func xmlValue(text, element string) string {
	_, rest, _ := strings.Cut(text, "<"+element+">")
	value, _, _ := strings.Cut(rest, "</"+element+">")
	return strings.TrimSpace(value)
}

// sdpValue returns the value of an SDP line.
func sdpValue(sdp, prefix string) string {
	for l := range strings.Lines(sdp) {
		if v, ok := strings.CutPrefix(l, prefix); ok {
			return strings.TrimSpace(v)
		}
	}
	return ""
}
