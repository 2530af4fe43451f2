package gbcamera

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/rtp"
	"golang.org/x/text/encoding/simplifiedchinese"
)

// Config configures a Device.
type Config struct {
	ID       string // 20 digits
	Server   string // host:port
	Platform string // the server's ID
	Password string
	User     string // for the digest; empty: ID
	TCP      bool   // SIP over TCP
	Name     string
	Cameras  []string // IDs; empty: the device itself is the only camera
	Clip     *Clip    // the video that it sends
	// Heard receives the group's speech, in G.711 A-law.
	Heard func(pcma []byte)
	// Sound returns 40 ms from its microphone to send with the pictures: 320 octets of G.711 A-law. Nil: no
	// sound.
	Sound  func() []byte
	Quirks Quirks
	// Called takes the place of Clip: it is given the way to send at each call for pictures, and must not block.
	Called func(Write)
}

// Write sends one RTP packet of a program stream.
type Write func(timestamp uint32, marker bool, payload []byte) error

// Quirks are faults of real devices, and deliberate false claims.
type Quirks struct {
	NoMap     bool // its program stream has no program stream map
	NoMarks   bool // the last packet of a picture has no marker
	WrongSSRC bool // it uses another SSRC than agreed
	Charset   bool // it writes UTF-8 and declares GB2312
	Promises  bool // it answers calls but sends no pictures
	Claims    int  // additional cameras that it claims to have, in an endless catalogue
	// Transport of its call for speech: empty for UDP, or its own role over TCP, "active" or "passive".
	Speech  string
	Loses   int    // number of lost answers to its calls, and of lost ACKs of calls to it
	Refuses string // CmdType of documents that it refuses
	Without string // header that its answers lack
}

const (
	domainDigits = 10 // an ID begins with its SIP domain
	payloadPCMA  = 8  // RTP payload type of G.711 A-law
	payloadPS    = 96 // RTP payload type of a program stream
	speechSSRC   = 200009999
)

// Device is a GB/T 28181 device; the platform is the server that it registers with. The device notes the
// platform's violations of the standard with fault, and tests read them with Faults.
type Device struct {
	*endpoint
	cfg    Config
	server netip.AddrPort
	life   context.Context
	cancel context.CancelFunc
	jobs   sync.WaitGroup

	Sent           atomic.Int64 // sent pictures
	Reports        atomic.Int64 // received RTCP reports about its stream
	Claimed        atomic.Int64 // sent catalogue entries of cameras that don't exist
	Smaller        atomic.Int64 // calls for its smaller stream
	keyFrameWanted atomic.Bool

	stateMu       sync.Mutex
	calls         map[string]*videoCall // by Call-ID
	ptzCommands   []string              // PTZCmd values, in order
	callKinds     []string              // kinds of calls for pictures, in order, with the speed of a download
	speeds        []int64               // playback speeds that were requested, in order
	subscriptions map[string]string     // Call-ID of each subscription, by CmdType
	voice         *voiceCall
}

type videoCall struct {
	stop  context.CancelFunc
	speed atomic.Int64
	start func()       // starts the stream when the call is acknowledged
	acks  atomic.Int32 // ACKs so far; the first Quirks.Loses of them are ignored
}

type voiceCall struct {
	call      *call
	stream    *stream
	ssrc      uint32
	timestamp uint32
}

// ErrRefused means that the platform refuses a device.
var ErrRefused = errors.New("gbcamera: refused")

// Start opens a device. It sends nothing until it registers.
func Start(cfg Config) (*Device, error) {
	server, err := netip.ParseAddrPort(cfg.Server)
	if err != nil {
		return nil, fmt.Errorf("gbcamera: %w", err)
	}
	d := &Device{cfg: cfg, server: server, calls: make(map[string]*videoCall), subscriptions: make(map[string]string)}
	if len(cfg.Cameras) == 0 {
		d.cfg.Cameras = []string{cfg.ID}
	}
	d.life, d.cancel = context.WithCancel(context.Background())
	d.endpoint, err = dial(cfg.ID, cfg.Platform[:domainDigits], cfg.Server, cfg.TCP, d.handle)
	if err != nil {
		return nil, err
	}
	d.omitHeader.Store(&d.cfg.Quirks.Without)
	d.answersToDrop.Store(int32(d.cfg.Quirks.Loses))
	return d, nil
}

// Close ends the device without notice.
func (d *Device) Close() {
	d.cancel()
	d.endpoint.close()
	d.jobs.Wait()
}

// Register registers the device, or ends the registration if life is 0. It returns ErrRefused if the platform
// refuses.
func (d *Device) Register(ctx context.Context, life time.Duration) error {
	c := d.newCall(d.cfg.Platform)
	expires := fmt.Sprintf("Expires: %d\r\n", int(life.Seconds()))
	res, err := d.request(ctx, c, "REGISTER", expires, "", "", d.server)
	if err != nil {
		return err
	}
	if res.StatusCode != 401 {
		d.fault("a registration without a password is answered %d", res.StatusCode)
		return fmt.Errorf("%w: %d", ErrRefused, res.StatusCode)
	}
	h := res.GetHeader("WWW-Authenticate")
	if h == nil {
		return errors.New("gbcamera: a 401 without a challenge")
	}
	realm, nonce := param(h.Value(), "realm"), param(h.Value(), "nonce")
	uri, user := fmt.Sprintf("sip:%s@%s", d.cfg.Platform, d.domain), cmp.Or(d.cfg.User, d.cfg.ID)
	response := md5hex(md5hex(user+":"+realm+":"+d.cfg.Password) + ":" + nonce + ":" + md5hex("REGISTER:"+uri))
	auth := fmt.Sprintf(`Authorization: Digest username="%s", realm="%s", nonce="%s", uri="%s", response="%s", algorithm=MD5`+"\r\n", user, realm, nonce, uri, response)
	if res, err = d.requestOK(ctx, c, "REGISTER", expires+auth, "", "", d.server); err != nil {
		return err
	}
	if res.GetHeader("Date") == nil {
		d.fault("a registration is not told the time")
	}
	return nil
}

// sendDocument sends a document and returns the answer's status code.
func (d *Device) sendDocument(ctx context.Context, text string) (int, error) {
	text = "<?xml version=\"1.0\" encoding=\"GB2312\"?>\r\n" + text
	if !d.cfg.Quirks.Charset {
		coded, err := simplifiedchinese.GBK.NewEncoder().String(text)
		if err != nil {
			return 0, err
		}
		text = coded
	}
	res, err := d.request(ctx, d.newCall(d.cfg.Platform), "MESSAGE", "", "Application/MANSCDP+xml", text, d.server)
	if err != nil {
		return 0, err
	}
	return res.StatusCode, nil
}

// Alive sends a keep-alive. It returns ErrRefused if the platform doesn't know the device any more.
func (d *Device) Alive(ctx context.Context) error {
	code, err := d.sendDocument(ctx, fmt.Sprintf("<Notify>\r\n<CmdType>Keepalive</CmdType>\r\n<SN>1</SN>\r\n<DeviceID>%s</DeviceID>\r\n<Status>OK</Status>\r\n</Notify>\r\n", d.cfg.ID))
	if err == nil && code != 200 {
		err = fmt.Errorf("%w: %d", ErrRefused, code)
	}
	return err
}

// Locate reports a position, for this device's ID or another one's.
func (d *Device) Locate(ctx context.Context, id string, lat, lon float64) error {
	_, err := d.sendDocument(ctx, fmt.Sprintf("<Notify>\r\n<CmdType>MobilePosition</CmdType>\r\n<SN>2</SN>\r\n<DeviceID>%s</DeviceID>\r\n<Time>%s</Time>\r\n<Longitude>%.6f</Longitude>\r\n<Latitude>%.6f</Latitude>\r\n"+
		"<Speed>1.0</Speed>\r\n<Direction>0</Direction>\r\n<Altitude>20</Altitude>\r\n</Notify>\r\n", id, time.Now().In(time.FixedZone("", 8*3600)).Format("2006-01-02T15:04:05"), lon, lat))
	return err
}

// Alarm reports the alarm key.
func (d *Device) Alarm(ctx context.Context, text string) error {
	_, err := d.sendDocument(ctx, fmt.Sprintf("<Notify>\r\n<CmdType>Alarm</CmdType>\r\n<SN>3</SN>\r\n<DeviceID>%s</DeviceID>\r\n<AlarmPriority>1</AlarmPriority>\r\n<AlarmMethod>2</AlarmMethod>\r\n"+
		"<AlarmTime>%s</AlarmTime>\r\n<AlarmDescription>%s</AlarmDescription>\r\n<Longitude>121.47</Longitude>\r\n<Latitude>31.23</Latitude>\r\n</Notify>\r\n",
		d.cfg.ID, time.Now().In(time.FixedZone("", 8*3600)).Format("2006-01-02T15:04:05"), text))
	return err
}

// Change reports a change in the catalogue (ON, OFF, VLOST, DEFECT, ADD, DEL, UPDATE) to a platform that has
// subscribed.
func (d *Device) Change(ctx context.Context, camera, event string) error {
	d.stateMu.Lock()
	id := d.subscriptions["Catalog"]
	d.stateMu.Unlock()
	if id == "" {
		return errors.New("gbcamera: nobody follows the catalogue")
	}
	c := d.newCall(d.cfg.Platform)
	c.id = id
	text := fmt.Sprintf("<?xml version=\"1.0\" encoding=\"GB2312\"?>\r\n<Notify>\r\n<CmdType>Catalog</CmdType>\r\n<SN>4</SN>\r\n<DeviceID>%s</DeviceID>\r\n<SumNum>1</SumNum>\r\n<DeviceList Num=\"1\">\r\n"+
		"<Item>\r\n<DeviceID>%s</DeviceID>\r\n<Event>%s</Event>\r\n</Item>\r\n</DeviceList>\r\n</Notify>\r\n", d.cfg.ID, camera, event)
	_, err := d.requestOK(ctx, c, "NOTIFY", "Event: Catalog\r\nSubscription-State: active;expires=3600\r\n",
		"Application/MANSCDP+xml", text, d.server)
	return err
}

// Orders returns the camera commands received, in order, as 16 digits each.
func (d *Device) Orders() []string {
	d.stateMu.Lock()
	defer d.stateMu.Unlock()
	return append([]string(nil), d.ptzCommands...)
}

// Calls returns the calls for pictures received, in order: "Play", "Playback", "Download 4".
func (d *Device) Calls() []string {
	d.stateMu.Lock()
	defer d.stateMu.Unlock()
	return append([]string(nil), d.callKinds...)
}

// Speeds returns the playback speeds requested, in order; 0 is a pause.
func (d *Device) Speeds() []int64 {
	d.stateMu.Lock()
	defer d.stateMu.Unlock()
	return append([]int64(nil), d.speeds...)
}

// Follows reports whether the platform has subscribed to Catalog, MobilePosition or Alarm.
func (d *Device) Follows(what string) bool {
	d.stateMu.Lock()
	defer d.stateMu.Unlock()
	return d.subscriptions[what] != ""
}

// Films returns the number of present calls for pictures.
func (d *Device) Films() int {
	d.stateMu.Lock()
	defer d.stateMu.Unlock()
	return len(d.calls)
}

func (d *Device) handle(req *sip.Request, _ netip.AddrPort) reply {
	if req.From().Address.User != d.cfg.Platform {
		d.fault("%s from %s, who is not the platform", req.Method, req.From().Address.User)
	}
	switch req.Method {
	case sip.MESSAGE:
		return d.handleDocument(req)
	case sip.SUBSCRIBE:
		what := xmlValue(string(req.Body()), "CmdType")
		if req.GetHeader("Event") == nil || req.GetHeader("Expires") == nil {
			d.fault("SUBSCRIBE without Event or Expires")
		}
		d.stateMu.Lock()
		d.subscriptions[what] = req.CallID().Value()
		d.stateMu.Unlock()
		return reply{code: 200, reason: "OK", headers: "Expires: 3600\r\n"}
	case sip.INVITE:
		return d.handleInvite(req)
	case sip.ACK:
		if f := d.videoCallOf(req); f != nil && f.acks.Add(1) > int32(d.cfg.Quirks.Loses) {
			f.start()
		}
		return reply{}
	case sip.BYE:
		return d.bye(req)
	case sip.INFO:
		return d.play(req)
	}
	return reply{code: 405, reason: "Method Not Allowed"}
}

func (d *Device) videoCallOf(req *sip.Request) *videoCall {
	d.stateMu.Lock()
	defer d.stateMu.Unlock()
	return d.calls[req.CallID().Value()]
}

func (d *Device) bye(req *sip.Request) reply {
	id := req.CallID().Value()
	d.stateMu.Lock()
	f, v := d.calls[id], d.voice
	delete(d.calls, id)
	if v != nil && v.call.id == id {
		d.voice = nil
		v.stream.close()
	}
	d.stateMu.Unlock()
	if f != nil {
		f.stop()
	} else if v == nil || v.call.id != id {
		return reply{code: 481, reason: "Unknown"}
	}
	return reply{code: 200, reason: "OK"}
}

// commandDigits matches a pan, tilt and zoom (PTZ) command in hex, such as A50F0100000000B5.
var commandDigits = regexp.MustCompile(`^A50F[0-9A-F]{12}$`)

// handleDocument answers a query or an order of the platform.
func (d *Device) handleDocument(req *sip.Request) reply {
	if t := req.ContentType(); t == nil || !strings.EqualFold(t.Value(), "Application/MANSCDP+xml") {
		d.fault("a document of type %v", t)
	}
	text := string(req.Body())
	kind, sn, id := xmlValue(text, "CmdType"), xmlValue(text, "SN"), xmlValue(text, "DeviceID")
	if _, err := strconv.Atoi(sn); err != nil || kind == "" {
		d.fault("a document without CmdType or SN: %q", text)
	}
	if kind == d.cfg.Quirks.Refuses {
		return reply{code: 403, reason: "Forbidden"}
	}
	ok := reply{code: 200, reason: "OK"}
	// later accepts the request, and runs f once that reply is sent.
	later := func(f func(context.Context)) reply {
		ok.then = func() {
			d.jobs.Go(func() {
				ctx, cancel := context.WithTimeout(d.life, time.Minute)
				defer cancel()
				f(ctx)
			})
		}
		return ok
	}
	answer := func(rest string) reply {
		return later(func(ctx context.Context) {
			_, _ = d.sendDocument(ctx, fmt.Sprintf("<Response>\r\n<CmdType>%s</CmdType>\r\n<SN>%s</SN>\r\n<DeviceID>%s</DeviceID>\r\n%s</Response>\r\n", kind, sn, id, rest))
		})
	}
	switch kind {
	case "Catalog":
		return later(func(ctx context.Context) { d.catalogue(ctx, sn) })
	case "DeviceInfo":
		return answer(fmt.Sprintf("<DeviceName>%s</DeviceName>\r\n<Result>OK</Result>\r\n<Manufacturer>Testbed</Manufacturer>\r\n<Model>1</Model>\r\n", d.cfg.Name))
	case "PresetQuery":
		return answer("<PresetList Num=\"1\">\r\n<Item><PresetID>1</PresetID><PresetName>大门</PresetName></Item>\r\n</PresetList>\r\n")
	case "RecordInfo":
		return answer(fmt.Sprintf("<Name>x</Name><SumNum>1</SumNum>\r\n<RecordList Num=\"1\">\r\n<Item>\r\n<DeviceID>%s</DeviceID>\r\n<Name>录像</Name>\r\n<StartTime>%s</StartTime>\r\n<EndTime>%s</EndTime>\r\n<Secrecy>0</Secrecy>\r\n</Item>\r\n</RecordList>\r\n",
			id, xmlValue(text, "StartTime"), xmlValue(text, "EndTime")))
	case "DeviceControl":
		d.handleControl(text)
	case "Broadcast":
		if xmlValue(text, "TargetID") != d.cfg.ID || xmlValue(text, "SourceID") == "" {
			d.fault("a broadcast for %s by %s", xmlValue(text, "TargetID"), xmlValue(text, "SourceID"))
		}
		return later(func(ctx context.Context) {
			_, _ = d.sendDocument(ctx, fmt.Sprintf("<Response>\r\n<CmdType>Broadcast</CmdType>\r\n<SN>%s</SN>\r\n<DeviceID>%s</DeviceID>\r\n<Result>OK</Result>\r\n</Response>\r\n", sn, d.cfg.ID))
			d.callForSpeech(ctx, xmlValue(text, "SourceID"))
		})
	}
	return ok
}

// handleControl handles a request for a key frame, or a PTZ command: 8 octets, the last of them a checksum.
func (d *Device) handleControl(text string) {
	if cmd := xmlValue(text, "PTZCmd"); cmd != "" {
		sum, raw := 0, make([]int64, 8)
		if commandDigits.MatchString(cmd) {
			for i := range raw {
				raw[i], _ = strconv.ParseInt(cmd[2*i:2*i+2], 16, 16)
			}
			for _, b := range raw[:7] {
				sum += int(b)
			}
		}
		if !commandDigits.MatchString(cmd) || int64(sum%256) != raw[7] {
			d.fault("camera command %q", cmd)
		}
		d.stateMu.Lock()
		d.ptzCommands = append(d.ptzCommands, cmd)
		d.stateMu.Unlock()
		return
	}
	// The standard's 2016 edition has the misspelling IFameCmd.
	if xmlValue(text, "IFameCmd") == "Send" || xmlValue(text, "IFrameCmd") == "Send" {
		d.keyFrameWanted.Store(true)
	}
}

// catalogue sends its cameras, two in each message, then those that it only claims to have.
func (d *Device) catalogue(ctx context.Context, sn string) {
	total := len(d.cfg.Cameras) + d.cfg.Quirks.Claims
	item := func(id, name string) string {
		return fmt.Sprintf("<Item>\r\n<DeviceID>%s</DeviceID>\r\n<Name>%s</Name>\r\n<Manufacturer>Testbed</Manufacturer>\r\n<Model>1</Model>\r\n<CivilCode>%s</CivilCode>\r\n<ParentID>%s</ParentID>\r\n<Status>ON</Status>\r\n<Info><PTZType>1</PTZType></Info>\r\n</Item>\r\n",
			id, name, d.cfg.ID[:6], d.cfg.ID)
	}
	send := func(items string, n int) bool {
		code, err := d.sendDocument(ctx, fmt.Sprintf("<Response>\r\n<CmdType>Catalog</CmdType>\r\n<SN>%s</SN>\r\n<DeviceID>%s</DeviceID>\r\n<SumNum>%d</SumNum>\r\n<DeviceList Num=\"%d\">\r\n%s</DeviceList>\r\n</Response>\r\n", sn, d.cfg.ID, total, n, items))
		return err == nil && code == 200
	}
	for i := 0; i < len(d.cfg.Cameras); i += 2 {
		items, n := "", 0
		for _, id := range d.cfg.Cameras[i:min(i+2, len(d.cfg.Cameras))] {
			items += item(id, fmt.Sprintf("%s%d号", d.cfg.Name, i+n+1))
			n++
		}
		if !send(items, n) {
			return
		}
	}
	const batchSize = 100
	for i := 0; i < d.cfg.Quirks.Claims; i += batchSize {
		var items strings.Builder
		for n := range batchSize {
			items.WriteString(item(fmt.Sprintf("%s131%07d", d.cfg.ID[:domainDigits], i+n), "假"))
		}
		if !send(items.String(), batchSize) {
			return
		}
		d.Claimed.Add(batchSize)
	}
}

// subject matches an INVITE's Subject header: "<sender's ID>:<SSRC>,<receiver's ID>:<a number>".
var subject = regexp.MustCompile(`^(\d{20}):(\d{10}),(\d{20}):\d+$`)

func receivesProgramStream(offer string) bool {
	return strings.Contains(offer, "a=recvonly") && strings.Contains(offer, "a=rtpmap:96 PS/90000")
}

// handleInvite answers a call for pictures. They start when the platform has acknowledged the answer.
func (d *Device) handleInvite(req *sip.Request) reply {
	offer := string(req.Body())
	host, port, media := hostPort(offer)
	y := sdpValue(offer, "y=") // the SSRC in 10 digits; the first is 1 for a recording
	s := req.GetHeader("Subject")
	if s == nil || !subject.MatchString(s.Value()) || subject.FindStringSubmatch(s.Value())[2] != y {
		d.fault("Subject %v with y=%s", s, y)
	}
	kind := sdpValue(offer, "s=")
	validSSRC := len(y) == 10 && (y[0] == '1') == (kind != "Play")
	if !validSSRC || media != "video" || !receivesProgramStream(offer) {
		d.fault("an offer that is not as it should be: %q", offer)
	}
	if sdpValue(offer, "a=streamnumber:") == "1" {
		d.Smaller.Add(1)
	}
	if d.cfg.Clip == nil && d.cfg.Called == nil {
		return reply{code: 488, reason: "No camera"}
	}
	tcpRole := map[string]string{"active": "passive", "passive": "active"}[sdpValue(offer, "a=setup:")]
	out, ownPort, err := openStream(tcpRole)
	if err != nil {
		return reply{code: 500, reason: "No port"}
	}
	ssrc, _ := strconv.ParseUint(y, 10, 32)
	if d.cfg.Quirks.WrongSSRC {
		ssrc += 7
	}
	ctx, stop := context.WithCancel(d.life)
	f := &videoCall{stop: stop}
	f.speed.Store(1)
	if kind == "Download" {
		n, err := strconv.ParseInt(sdpValue(offer, "a=downloadspeed:"), 10, 64)
		if err != nil || n < 1 {
			d.fault("a download without its speed: %q", offer)
		}
		f.speed.Store(max(n, 1))
	}
	acked := make(chan struct{})
	f.start = sync.OnceFunc(func() {
		close(acked)
		d.jobs.Go(func() {
			defer out.close()
			if d.cfg.Quirks.Promises || out.connect(tcpRole, host, port) != nil {
				<-ctx.Done()
				return
			}
			d.jobs.Go(func() { out.reports(func(b []byte, from int) { d.checkReport(b, uint32(ssrc), from, port) }) })
			d.sendClip(ctx, out, uint32(ssrc), kind == "Play", &f.speed)
			if kind != "Play" && ctx.Err() == nil { // NotifyType 121 says that the recording has ended
				_, _ = d.sendDocument(ctx, fmt.Sprintf("<Notify>\r\n<CmdType>MediaStatus</CmdType>\r\n<SN>9</SN>\r\n<DeviceID>%s</DeviceID>\r\n<NotifyType>121</NotifyType>\r\n</Notify>\r\n", req.To().Address.User))
			}
			<-ctx.Done()
		})
	})
	retransmit := func(send func()) { // RFC 3261 §13.3.1.4
		d.jobs.Go(func() {
			for wait := 500 * time.Millisecond; ; wait = min(2*wait, 4*time.Second) {
				select {
				case <-ctx.Done():
					return
				case <-acked:
					return
				case <-time.After(wait):
					send()
				}
			}
		})
	}
	d.stateMu.Lock()
	d.callKinds = append(d.callKinds, strings.TrimSpace(kind+" "+sdpValue(offer, "a=downloadspeed:")))
	d.calls[req.CallID().Value()] = f
	d.stateMu.Unlock()
	transport, setup := "RTP/AVP", ""
	if tcpRole != "" {
		transport, setup = "TCP/RTP/AVP", "a=setup:"+tcpRole+"\r\na=connection:new\r\n"
	}
	sdp := fmt.Sprintf("v=0\r\no=%s 0 0 IN IP4 127.0.0.1\r\ns=%s\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=video %d %s 96\r\na=sendonly\r\na=rtpmap:96 PS/90000\r\n%sy=%s\r\n", d.cfg.ID, kind, ownPort, transport, setup, y)
	return reply{code: 200, reason: "OK", contentType: "application/sdp", body: sdp, retransmit: retransmit}
}

// play handles playback control.
func (d *Device) play(req *sip.Request) reply {
	f, text := d.videoCallOf(req), string(req.Body())
	if f == nil {
		return reply{code: 481, reason: "Unknown"}
	}
	switch {
	case strings.HasPrefix(text, "PAUSE "):
		f.speed.Store(0)
	case strings.HasPrefix(text, "PLAY "):
		f.speed.Store(1)
		if v, err := strconv.ParseFloat(sdpValue(text, "Scale:"), 64); err == nil {
			f.speed.Store(int64(v))
		}
	default:
		d.fault("INFO %q", text)
	}
	d.stateMu.Lock()
	d.speeds = append(d.speeds, f.speed.Load())
	d.stateMu.Unlock()
	return reply{code: 200, reason: "OK"}
}

// callForSpeech calls the source of a broadcast and listens to it.
func (d *Device) callForSpeech(ctx context.Context, source string) {
	tcpRole := d.cfg.Quirks.Speech
	s, port, err := openStream(tcpRole)
	if err != nil {
		return
	}
	transport, setup := "RTP/AVP", ""
	if tcpRole != "" {
		transport, setup = "TCP/RTP/AVP", "a=setup:"+tcpRole+"\r\na=connection:new\r\n"
	}
	const y = "0200009999" // speechSSRC
	offer := fmt.Sprintf("v=0\r\no=%s 0 0 IN IP4 127.0.0.1\r\ns=Play\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio %d %s 8\r\na=sendrecv\r\n%sa=rtpmap:8 PCMA/8000\r\ny=%s\r\nf=v/////a/1/8/1\r\n", d.cfg.ID, port, transport, setup, y)
	c := d.newCall(source)
	res, err := d.request(ctx, c, "INVITE", fmt.Sprintf("Subject: %s:%s,%s:1\r\n", source, y, d.cfg.ID), "APPLICATION/SDP", offer, d.server)
	if err != nil || res.StatusCode != 200 {
		if ctx.Err() == nil { // otherwise the device was closed meanwhile
			d.fault("a call for speech is refused: %v %v", res, err)
		}
		s.close()
		return
	}
	host, to, media := hostPort(string(res.Body()))
	if media != "audio" || sdpValue(string(res.Body()), "y=") != y {
		d.fault("the answer to a call for speech: %q", res.Body())
	}
	oppositeRole := map[string]string{"": "", "active": "passive", "passive": "active"}[tcpRole]
	if theirs := sdpValue(string(res.Body()), "a=setup:"); theirs != oppositeRole {
		d.fault("a call for speech with setup %q is answered with %q", tcpRole, theirs)
	}
	if err := s.connect(tcpRole, host, to); err != nil { // over UDP this only stores the address
		d.fault("speech by TCP: %v", err)
		return
	}
	d.stateMu.Lock()
	d.voice = &voiceCall{call: c, stream: s, ssrc: speechSSRC}
	d.stateMu.Unlock()
	d.jobs.Go(func() {
		_ = s.receive(func(p *rtp.Packet) {
			if p.PayloadType != payloadPCMA || p.SSRC != speechSSRC {
				d.fault("speech of type %d and SSRC %d", p.PayloadType, p.SSRC)
			}
			if d.cfg.Heard != nil {
				d.cfg.Heard(p.Payload)
			}
		})
	})
	d.jobs.Go(func() {
		<-d.life.Done()
		s.close()
	})
}

// Talks reports whether it has a call for speech.
func (d *Device) Talks() bool {
	d.stateMu.Lock()
	defer d.stateMu.Unlock()
	return d.voice != nil
}

// Speak sends 20 ms of speech: 160 octets of G.711 A-law.
func (d *Device) Speak(pcma []byte) error {
	d.stateMu.Lock()
	v := d.voice
	d.stateMu.Unlock()
	if v == nil {
		return errors.New("gbcamera: no call for speech")
	}
	v.timestamp += 160
	return v.stream.send(payloadPCMA, v.ssrc, v.timestamp, false, pcma)
}
