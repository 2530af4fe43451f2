package gbcamera

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/rtp"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// PlatformConfig configures a Platform.
type PlatformConfig struct {
	ID       string // 20 digits
	User     string // user who may register
	Password string
	Speed    int           // speed at which recordings are downloaded; 0: they are played
	Grants   int           // longest registration that it grants, in s; 0: any
	Slow     time.Duration // how long it takes to open the TCP connection for pictures
	NoSSRC   bool          // its calls have no y= line
	Subject  bool          // it calls the registered user, and names the camera in the Subject
	Asks     bool          // it requires the password with every request
}

// Platform is a higher GB/T 28181 platform. The server under test registers with it as a user, and the
// platform watches, steers and replays that user's cameras. Its method fault notes the server's violations
// of the standard. A document is an XML body; a query and its answers have the same serial number (SN).
type Platform struct {
	*endpoint
	cfg   PlatformConfig
	nonce string

	stateMu       sync.Mutex
	userAddr      netip.AddrPort // address of the registered user
	keepAlives    int
	registrations int
	answers       map[string][]string // received documents, by SN
	notifications map[string][]string // documents from subscriptions, by CmdType
	subscriptions map[string]bool     // by Call-ID
	views         map[string]*View
	newDocument   chan struct{} // closed and replaced at each document
}

// View is a call for pictures.
type View struct {
	platform *Platform
	call     *call
	stream   *stream
	file     *os.File
	done     chan struct{}

	mu             sync.Mutex
	first          time.Time // when the first packet came
	frames         int       // packets with the RTP marker
	partialPicture []byte    // since the last marker; the file gets only whole pictures, since a call may end within one
	lost           int       // missing packets
	nextSeq        uint16
	hungUp         bool
}

// StartPlatform starts a platform that waits for a registration.
func StartPlatform(cfg PlatformConfig) (*Platform, error) {
	p := &Platform{
		cfg:           cfg,
		nonce:         fmt.Sprintf("%016x", rand.Uint64()),
		answers:       make(map[string][]string),
		notifications: make(map[string][]string),
		subscriptions: make(map[string]bool),
		views:         make(map[string]*View),
		newDocument:   make(chan struct{}),
	}
	var err error
	p.endpoint, err = dial(cfg.ID, cfg.User[:domainDigits], "", false, p.handle) // no server, no TCP: it listens on UDP
	return p, err
}

// Addr returns its address.
func (p *Platform) Addr() string { return p.local().String() }

// Close ends it.
func (p *Platform) Close() { p.endpoint.close() }

// Alive returns the number of keep-alives received, or -1 if nobody is registered.
func (p *Platform) Alive() int {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	if !p.userAddr.IsValid() {
		return -1
	}
	return p.keepAlives
}

// Registered returns the number of registrations.
func (p *Platform) Registered() int {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	return p.registrations
}

func (p *Platform) handle(req *sip.Request, from netip.AddrPort) reply {
	if u := req.From().Address.User; u != p.cfg.User && !p.inOwnCall(req) {
		p.fault("%s from %s", req.Method, u)
	}
	if p.cfg.Asks || req.Method == sip.REGISTER {
		if refusal, ok := p.authenticate(req); !ok {
			return refusal
		}
	}
	switch req.Method {
	case sip.REGISTER:
		return p.register(req, from)
	case sip.MESSAGE:
		text := string(req.Body())
		if plain, err := simplifiedchinese.GB18030.NewDecoder().String(text); err == nil {
			text = plain
		}
		p.storeDocument(req, text)
		return reply{code: 200, reason: "OK"}
	case sip.NOTIFY:
		return p.handleNotify(req)
	case sip.BYE:
		p.stateMu.Lock()
		v := p.views[req.CallID().Value()]
		p.stateMu.Unlock()
		if v == nil {
			return reply{code: 481, reason: "Unknown"}
		}
		v.mu.Lock()
		v.hungUp = true
		v.mu.Unlock()
		v.stream.close()
		return reply{code: 200, reason: "OK"}
	}
	return reply{code: 405, reason: "Method Not Allowed"}
}

// inOwnCall reports whether a request from a camera belongs to one of this platform's calls.
func (p *Platform) inOwnCall(req *sip.Request) bool {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	return p.views[req.CallID().Value()] != nil
}

// authenticate reports whether a request has the right digest. If not, refusal is the answer.
func (p *Platform) authenticate(req *sip.Request) (refusal reply, ok bool) {
	h := req.GetHeader("Authorization")
	if h == nil {
		return reply{code: 401, reason: "Unauthorized", headers: fmt.Sprintf(
			"WWW-Authenticate: Digest realm=\"%s\", nonce=\"%s\", algorithm=MD5\r\n", p.cfg.ID[:domainDigits], p.nonce)}, false
	}
	v := h.Value()
	want := md5hex(md5hex(p.cfg.User+":"+p.cfg.ID[:domainDigits]+":"+p.cfg.Password) + ":" + p.nonce + ":" +
		md5hex(string(req.Method)+":"+param(v, "uri")))
	if param(v, "username") != p.cfg.User || param(v, "nonce") != p.nonce || param(v, "response") != want {
		p.fault("%s with a wrong digest: %s", req.Method, v)
		return reply{code: 403, reason: "Forbidden"}, false
	}
	return reply{}, true
}

func (p *Platform) register(req *sip.Request, from netip.AddrPort) reply {
	expires := req.GetHeader("Expires")
	if expires == nil {
		p.fault("REGISTER without Expires")
		return reply{code: 400, reason: "Expires"}
	}
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	p.userAddr = from
	if expires.Value() == "0" {
		p.userAddr = netip.AddrPort{}
	}
	if p.userAddr.IsValid() {
		p.registrations++
	}
	if p.cfg.Grants > 0 && p.userAddr.IsValid() {
		return reply{code: 200, reason: "OK",
			headers: fmt.Sprintf("Contact: <sip:%s@%s>;expires=%d\r\n", p.cfg.User, from, p.cfg.Grants)}
	}
	return reply{code: 200, reason: "OK", headers: "Expires: " + expires.Value() + "\r\n"}
}

func (p *Platform) storeDocument(req *sip.Request, text string) {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	switch xmlValue(text, "CmdType") {
	case "Keepalive":
		p.keepAlives++
	case "MediaStatus":
		if v := p.views[req.CallID().Value()]; v == nil || !v.call.matches(req) {
			p.fault("the end of a recording is reported outside its call")
		}
	default:
		sn := xmlValue(text, "SN")
		p.answers[sn] = append(p.answers[sn], text)
	}
	close(p.newDocument)
	p.newDocument = make(chan struct{})
}

// Ask sends a query. It waits until the answers contain as many entries as they announce, or for the only
// answer. root is the query's XML root element, kind its CmdType, id its DeviceID, and rest any further XML.
func (p *Platform) Ask(ctx context.Context, root, kind, id, rest string) ([]string, error) {
	sn, err := p.sendDocument(ctx, root, kind, id, rest)
	if err != nil {
		return nil, err
	}
	for {
		p.stateMu.Lock()
		list, newDocument := append([]string(nil), p.answers[sn]...), p.newDocument
		p.stateMu.Unlock()
		if len(list) > 0 {
			total, err := strconv.Atoi(xmlValue(list[0], "SumNum"))
			singleAnswer := err != nil // only a list announces a total
			if received := strings.Count(strings.Join(list, ""), "<Item>"); singleAnswer || received >= total {
				return list, nil
			}
		}
		select {
		case <-newDocument:
		case <-ctx.Done():
			return list, fmt.Errorf("gbcamera: %s: %w", kind, ctx.Err())
		}
	}
}

// Follow subscribes to Catalog, MobilePosition or Alarm for this many seconds; 0 ends the subscription. To
// refresh or end a subscription, pass the value that Follow returned.
func (p *Platform) Follow(ctx context.Context, subscription any, event, kind, rest string, expires int) (any, error) {
	c, existing := subscription.(*call)
	if !existing {
		c = p.newCall(p.cfg.User)
	}
	p.stateMu.Lock()
	p.subscriptions[c.id] = true
	p.stateMu.Unlock()
	text := fmt.Sprintf("<?xml version=\"1.0\" encoding=\"GB2312\"?>\r\n<Query>\r\n<CmdType>%s</CmdType>\r\n<SN>%d</SN>\r\n<DeviceID>%s</DeviceID>\r\n%s</Query>\r\n", kind, 1+rand.IntN(1e8), p.cfg.User, rest)
	res, err := p.requestOK(ctx, c, "SUBSCRIBE", fmt.Sprintf("Event: %s\r\nExpires: %d\r\n", event, expires),
		"Application/MANSCDP+xml", text, p.registeredAddr())
	if err == nil && res.GetHeader("Expires") == nil {
		p.fault("a subscription is taken without Expires")
	}
	return c, err
}

// Notes returns the documents received through subscriptions.
func (p *Platform) Notes(kind string) []string {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	return append([]string(nil), p.notifications[kind]...)
}

func (p *Platform) handleNotify(req *sip.Request) reply {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	if !p.subscriptions[req.CallID().Value()] {
		return reply{code: 481, reason: "Unknown"}
	}
	if req.GetHeader("Event") == nil || req.GetHeader("Subscription-State") == nil {
		p.fault("NOTIFY without Event or Subscription-State")
	}
	text := string(req.Body())
	if plain, err := simplifiedchinese.GB18030.NewDecoder().String(text); err == nil {
		text = plain
	}
	p.notifications[xmlValue(text, "CmdType")] = append(p.notifications[xmlValue(text, "CmdType")], text)
	return reply{code: 200, reason: "OK"}
}

// Order sends a control document, which has no answer document.
func (p *Platform) Order(ctx context.Context, id, rest string) error {
	_, err := p.sendDocument(ctx, "Control", "DeviceControl", id, rest)
	return err
}

func (p *Platform) registeredAddr() netip.AddrPort {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	return p.userAddr
}

func (p *Platform) sendDocument(ctx context.Context, root, kind, id, rest string) (sn string, err error) {
	sn = fmt.Sprint(1 + rand.IntN(1e8))
	text := fmt.Sprintf("<?xml version=\"1.0\" encoding=\"GB2312\"?>\r\n<%s>\r\n<CmdType>%s</CmdType>\r\n<SN>%s</SN>\r\n<DeviceID>%s</DeviceID>\r\n%s</%s>\r\n", root, kind, sn, id, rest, root)
	_, err = p.requestOK(ctx, p.newCall(id), "MESSAGE", "", "Application/MANSCDP+xml", text, p.registeredAddr())
	return sn, err
}

// Watch calls a camera and writes its program stream to a file. tcpRole is "active" or "passive"; empty means
// UDP. The two times select a recording; zero means live.
func (p *Platform) Watch(ctx context.Context, id, tcpRole, file string, from, to time.Time) (*View, error) {
	s, port, err := openStream(tcpRole)
	if err != nil {
		return nil, err
	}
	// The SSRC is 0 (live) or 1 (a recording), five digits of the platform's ID, and a serial number.
	ssrcDigits := "0" + p.cfg.ID[3:8] + "0001"
	kind, period, uriLine := "Play", "0 0", ""
	isRecording := !from.IsZero()
	if isRecording {
		kind = "Playback"
		ssrcDigits = "1" + ssrcDigits[1:]
		period = fmt.Sprintf("%d %d", from.Unix(), to.Unix())
		uriLine = "u=" + id + ":0\r\n"
	}
	transport, attributes := "RTP/AVP", ""
	if isRecording && p.cfg.Speed > 0 {
		kind, attributes = "Download", fmt.Sprintf("a=downloadspeed:%d\r\n", p.cfg.Speed)
	}
	if tcpRole != "" {
		transport = "TCP/RTP/AVP"
		attributes += "a=setup:" + tcpRole + "\r\na=connection:new\r\n"
	}
	offer := fmt.Sprintf("v=0\r\no=%s 0 0 IN IP4 127.0.0.1\r\ns=%s\r\n%sc=IN IP4 127.0.0.1\r\nt=%s\r\nm=video %d %s 96 98\r\na=rtpmap:96 PS/90000\r\na=rtpmap:98 H264/90000\r\n%sa=recvonly\r\n",
		p.cfg.ID, kind, uriLine, period, port, transport, attributes)
	if !p.cfg.NoSSRC {
		offer += "y=" + ssrcDigits + "\r\n"
	}
	callee := id
	if p.cfg.Subject {
		callee = p.cfg.User
	}
	v := &View{platform: p, call: p.newCall(callee), stream: s, done: make(chan struct{})}
	if v.file, err = os.Create(file); err != nil {
		return nil, err
	}
	p.stateMu.Lock()
	p.views[v.call.id] = v
	p.stateMu.Unlock()
	res, err := p.requestOK(ctx, v.call, "INVITE", fmt.Sprintf("Subject: %s:%s,%s:0\r\n", id, ssrcDigits, p.cfg.ID),
		"APPLICATION/SDP", offer, p.registeredAddr())
	if err != nil {
		return nil, err
	}
	host, remotePort, media := hostPort(string(res.Body()))
	answeredSSRC := sdpValue(string(res.Body()), "y=")
	if p.cfg.NoSSRC {
		ssrcDigits = answeredSSRC
	}
	validSSRC := answeredSSRC == ssrcDigits && len(ssrcDigits) == 10 && ssrcDigits != "0000000000"
	if media != "video" || !validSSRC || !strings.Contains(string(res.Body()), "PS/90000") {
		p.fault("an answer that does not fit: %q", res.Body())
	}
	ssrc, _ := strconv.ParseUint(ssrcDigits, 10, 32)
	go func() {
		defer close(v.done)
		defer func() { _ = v.file.Close() }()
		if tcpRole == "active" {
			time.Sleep(p.cfg.Slow)
		}
		if tcpRole != "" && s.connect(tcpRole, host, remotePort) != nil {
			return
		}
		_ = s.receive(func(r *rtp.Packet) { v.addPacket(r, uint32(ssrc)) })
	}()
	return v, nil
}

func (v *View) addPacket(r *rtp.Packet, ssrc uint32) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if r.SSRC != ssrc || r.PayloadType != payloadPS {
		v.platform.fault("media of SSRC %d and type %d", r.SSRC, r.PayloadType)
	}
	if v.first.IsZero() {
		v.first = time.Now()
	} else {
		v.lost += int(r.SequenceNumber - v.nextSeq)
	}
	v.nextSeq = r.SequenceNumber + 1
	v.partialPicture = append(v.partialPicture, r.Payload...)
	if r.Marker {
		v.frames++
		_, _ = v.file.Write(v.partialPicture)
		v.partialPicture = v.partialPicture[:0]
	}
}

// Seen returns when the first packet came, how many pictures have arrived, and how many packets are missing.
func (v *View) Seen() (first time.Time, frames, lost int) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.first, v.frames, v.lost
}

// Over reports whether the other side has hung up.
func (v *View) Over() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.hungUp
}

// Play sends playback control (MANSRTSP).
func (v *View) Play(ctx context.Context, text string) error {
	_, err := v.platform.requestOK(ctx, v.call, "INFO", "", "Application/MANSRTSP", text, v.platform.registeredAddr())
	return err
}

// Hang hangs up and closes the file.
func (v *View) Hang(ctx context.Context) error {
	var err error
	if !v.Over() {
		_, err = v.platform.requestOK(ctx, v.call, "BYE", "", "", "", v.platform.registeredAddr())
	}
	v.stream.close()
	<-v.done
	return err
}
