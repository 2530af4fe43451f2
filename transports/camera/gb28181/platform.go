package gb28181

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// platformClient is the connection to a higher platform (上级平台), for which we are a device. The platform sees
// the configured sources.
type platformClient struct {
	server *Server
	cfg    Platform
	offers map[ID]Offer
	tasks  taskQueue

	mu          sync.Mutex
	addr        netip.AddrPort
	up          bool
	since       time.Time
	why         string
	calls       map[*platformCall]bool
	subscribers map[string]*subscriber // by Call-ID
}

// Times and limits for a higher platform.
const (
	registerTime        = time.Hour
	keepAliveEvery      = time.Minute
	maxMissedKeepAlives = 3                // unanswered signs of life before we register again
	firstRegisterRetry  = time.Second      // first pause after a failed registration
	maxRegisterRetry    = 15 * time.Second // longest pause
	linkCheckEvery      = time.Second      // between checks of the TCP connection
	// Some platforms always close the connection after use. Two closes in a row within this time show that.
	quickCloseWindow = 5 * time.Second
	maxPlatformCalls = 64 // sources that it may watch at the same time
)

func newPlatformClient(s *Server, cfg Platform) *platformClient {
	cfg.Expires, cfg.Alive = cmp.Or(cfg.Expires, registerTime), cmp.Or(cfg.Alive, keepAliveEvery)
	u := &platformClient{server: s, cfg: cfg, offers: make(map[ID]Offer), subscribers: make(map[string]*subscriber),
		calls: make(map[*platformCall]bool), tasks: taskQueue{server: s}, since: s.deps.Now(),
		why: "it has not answered yet"}
	for _, o := range cfg.Cameras {
		u.offers[o.ID] = o
	}
	return u
}

func (u *platformClient) hop() hop {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.cfg.TCP {
		return hop{"TCP", u.addr}
	}
	return hop{"UDP", u.addr}
}

// run keeps us registered (GB/T 28181 §9.1) and sends signs of life (§9.6) until ctx ends. A restarting
// platform is back soon, so the first pauses are short.
func (u *platformClient) run(ctx context.Context) {
	backoff := jobs.Backoff{First: firstRegisterRetry, Longest: maxRegisterRetry}
	backoff.Reconnect(ctx, maxRegisterRetry, func() { u.setReachable(false, u.serve(ctx)) })
}

// setReachable records whether the platform is reachable. If it isn't, it can't hang up any more, so its
// calls end here.
func (u *platformClient) setReachable(up bool, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.up != up {
		u.since = u.server.deps.Now()
		u.server.deps.Log.Info("GB/T 28181: a higher platform", "name", u.cfg.Name, "up", up, "error", err)
	}
	u.up, u.why = up, ""
	if err != nil {
		u.why = err.Error()
	}
	if !up {
		for w := range u.calls {
			w.cancel()
		}
	}
}

// serve registers, then renews the registration and sends keep-alives until one of them fails or ctx ends.
func (u *platformClient) serve(ctx context.Context) error {
	if err := u.resolve(ctx); err != nil {
		return err
	}
	a := u.hop().to.Addr()
	u.server.guard.HoldHost(a) // the flood limits don't treat the platform as a stranger
	defer u.server.guard.ReleaseHost(a)
	life, err := u.register(ctx, u.cfg.Expires)
	if err != nil {
		return err
	}
	u.setReachable(true, nil)
	keepAlive, missed := time.NewTicker(u.cfg.Alive), 0
	defer keepAlive.Stop()
	linkCheck := time.NewTicker(linkCheckEvery)
	defer linkCheck.Stop()
	lastUsed, quickCloses := u.server.deps.Now(), 0
	for renew := time.After(life * 2 / 3); ; {
		select {
		case <-ctx.Done():
			graceCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			defer cancel()
			_, _ = u.register(graceCtx, 0) // signs off; if this fails, the platform notices later by itself
			return nil
		case <-renew:
			if life, err = u.register(ctx, u.cfg.Expires); err != nil {
				return err
			}
			renew, lastUsed = time.After(life*2/3), u.server.deps.Now()
		case <-linkCheck.C:
			closesAfterEachUse := quickCloses > 1 // then a closed connection is no sign of a restart
			if closesAfterEachUse || u.connected() {
				continue
			}
			quickCloses++
			if u.server.deps.Now().Sub(lastUsed) > quickCloseWindow {
				quickCloses = 0
			}
			// The connection is gone, so the platform may have restarted and forgotten us.
			if life, err = u.register(ctx, u.cfg.Expires); err != nil {
				return err
			}
			renew, lastUsed = time.After(life*2/3), u.server.deps.Now()
		case <-keepAlive.C:
			lastUsed = u.server.deps.Now()
			if err = u.keepAlive(ctx); err == nil {
				missed = 0
				continue
			}
			var r refusal
			missed++
			if missed >= maxMissedKeepAlives || errors.As(err, &r) {
				return err
			}
		}
	}
}

// connected reports whether the TCP connection to the platform exists. Over UDP it is always true.
func (u *platformClient) connected() bool {
	st := u.server.runningStack()
	if st == nil || !u.cfg.TCP {
		return true
	}
	return sipstack.Connected(st.ua, "tcp", u.hop().to)
}

func (u *platformClient) resolve(ctx context.Context) error {
	host, port, err := net.SplitHostPort(u.cfg.Address)
	if err != nil {
		return err
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return err
	}
	list, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.addr = netip.AddrPortFrom(list[0].Unmap(), uint16(n))
	return nil
}

// register registers with the platform, or signs off if life is 0. It returns how long the registration
// lasts.
func (u *platformClient) register(ctx context.Context, life time.Duration) (time.Duration, error) {
	d := u.newDialog(u.cfg.User)
	d.target.User = string(u.cfg.ID)
	res, err := d.do(ctx, sip.REGISTER, "", nil, sip.NewHeader("Expires", seconds(life)))
	if err != nil {
		return 0, err
	}
	return granted(res, u.cfg.User, life), nil
}

// newDialog makes a dialog with the platform, about an ID in its domain.
func (u *platformClient) newDialog(id ID) *dialog {
	d := u.server.newDialog(u.hop(), u.cfg.User, id, u.cfg.ID.Domain())
	d.proof = u.proof()
	return d
}

// proof returns our credentials. Some platforms ask for them with every request.
func (u *platformClient) proof() sipstack.Proof {
	return sipstack.Proof{User: string(u.cfg.User), Password: u.cfg.Password}
}

// granted returns how long a registration lasts: the value at our Contact, or else the Expires header, but
// never longer than requested (RFC 3261 §10.2.4).
func granted(res *sip.Response, own ID, asked time.Duration) time.Duration {
	text := ""
	if h := res.GetHeader("Expires"); h != nil {
		text = h.Value()
	}
	for _, h := range res.GetHeaders("Contact") {
		if c, ok := h.(*sip.ContactHeader); ok && c.Address.User == string(own) {
			text = c.Params.GetOr("expires", text)
		}
	}
	n, err := strconv.ParseUint(strings.TrimSpace(text), 10, 31)
	if err != nil || n == 0 {
		return asked
	}
	return min(asked, time.Duration(n)*time.Second)
}

func (u *platformClient) keepAlive(ctx context.Context) error {
	return u.send(ctx, message{XMLName: element("Notify"), CmdType: "Keepalive", SN: u.server.nextSN(),
		DeviceID: u.cfg.User, Status: "OK"})
}

func (u *platformClient) send(ctx context.Context, m message) error {
	body, err := encode(m)
	if err != nil {
		return err
	}
	_, err = u.newDialog(u.cfg.ID).do(ctx, sip.MESSAGE, contentXML, body)
	return err
}

// platformOf finds the higher platform that a request comes from.
func (s *Server) platformOf(req *sip.Request) *platformClient {
	src, id := sourceOf(req), ID(sipstack.User(req.From().Address))
	for _, u := range s.platforms {
		u.mu.Lock()
		matches := u.cfg.ID == id && u.addr.Addr() == src.Addr()
		u.mu.Unlock()
		if matches {
			return u
		}
	}
	return nil
}

// onMessage answers a higher platform's questions. The standard requires a separate message for each answer.
func (u *platformClient) onMessage(req *sip.Request, tx sip.ServerTransaction) {
	m, _, err := decode(document(req))
	if err != nil {
		u.server.bad.document.Add(1)
		u.server.answer(tx, req, 400, "Bad document")
		return
	}
	// Handled before the answer, so that commands stay in order and never queue behind a question.
	if m.CmdType == "DeviceControl" {
		u.control(m)
		u.server.answer(tx, req, 200, "OK")
		return
	}
	u.server.answer(tx, req, 200, "OK")
	u.tasks.add(func(ctx context.Context) {
		if err := u.handleCommand(ctx, m); err != nil {
			u.server.deps.Log.Info("GB/T 28181: a higher platform does not take an answer", "name", u.cfg.Name,
				"asked", m.CmdType, "error", err)
		}
	})
}

func (u *platformClient) handleCommand(ctx context.Context, m message) error {
	reply := message{XMLName: element("Response"), CmdType: m.CmdType, SN: m.SN, DeviceID: m.DeviceID}
	switch m.CmdType {
	case "Catalog":
		return u.sendCatalogue(ctx, reply)
	case "DeviceInfo":
		reply.Result, reply.DeviceName = "OK", u.cfg.Name
		reply.Manufacturer, reply.Model = "Guantong", "Guantong"
		reply.Channel = strconv.Itoa(len(u.cfg.Cameras))
	case "DeviceStatus":
		reply.Result, reply.Online, reply.Status = "OK", "ONLINE", "OK"
	case "RecordInfo":
		return u.sendRecordings(ctx, m, reply)
	case "PresetQuery":
		reply.Presets = &presetList{Num: "0"}
		if src := u.source(m.DeviceID); src != nil {
			list, _ := src.Presets() // without presets the list stays empty
			for _, p := range list {
				reply.Presets.Items = append(reply.Presets.Items, presetItem{strconv.Itoa(p.Number), p.Name})
			}
			reply.Presets.Num = strconv.Itoa(len(reply.Presets.Items))
		}
	default:
		u.server.bad.commands.Add(1)
		return nil
	}
	return u.send(ctx, reply)
}

// platformMoveLimit is how long a camera movement from a platform may last. The platform sends only its
// start and its end.
const platformMoveLimit = 15 * time.Second

// control steers a camera if the platform may do so, or requests a key frame.
func (u *platformClient) control(m message) {
	src := u.source(m.DeviceID)
	if src == nil {
		u.server.bad.commands.Add(1)
		return
	}
	origin := u.server.deps.Video.Origin(src.Info().ID)
	switch {
	case m.IFrame != "" || m.IFrame22 != "": // a key frame request, as spelled in 2016 and in 2022
		origin.KeyFrame(0)
	case m.PTZCmd != "" && u.offers[m.DeviceID].Steer:
		cmd, ok := steerOf(m.PTZCmd)
		cmd.By, cmd.Lasts = u.cfg.Name, platformMoveLimit
		refused := func(err error) {
			if err != nil {
				u.server.bad.commands.Add(1)
			}
		}
		if !ok {
			u.server.bad.commands.Add(1)
		} else if _, err := src.Point(cmd, refused); err != nil { // Point steers without waiting for the camera
			refused(err)
		}
	default:
		u.server.bad.commands.Add(1)
	}
}

// source returns the source that is offered under an ID, or nil if it doesn't exist now.
func (u *platformClient) source(id ID) *video.Source {
	o, ok := u.offers[id]
	if !ok {
		return nil
	}
	for _, i := range u.server.deps.Video.List() {
		if i.Name == o.Source || i.ID.String() == o.Source {
			return u.server.deps.Video.Source(i.ID)
		}
	}
	return nil
}

func (u *platformClient) origin(id ID) video.Origin {
	if src := u.source(id); src != nil {
		return u.server.deps.Video.Origin(src.Info().ID)
	}
	return nil
}

// sendCatalogue sends the offered cameras, one in each message, since a datagram has no room for more.
func (u *platformClient) sendCatalogue(ctx context.Context, r message) error {
	r.SumNum = strconv.Itoa(len(u.cfg.Cameras))
	if len(u.cfg.Cameras) == 0 {
		r.Devices = &deviceList{Num: "0"}
		return u.send(ctx, r)
	}
	for _, o := range u.cfg.Cameras {
		r.Devices = &deviceList{Num: "1", Items: []deviceItem{u.item(o)}}
		if err := u.send(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// item returns a camera's catalogue entry.
func (u *platformClient) item(o Offer) deviceItem {
	it := deviceItem{
		DeviceID: o.ID, Name: o.Source, Manufacturer: "Guantong", Model: "Guantong", Owner: "0",
		CivilCode: string(u.cfg.User[:6]), // an ID begins with the code of its division
		Address:   "0", Parental: "0", ParentID: string(u.cfg.User),
		SafetyWay: "0", RegisterWay: "1", Secrecy: "0", Status: "OFF",
	}
	if src := u.source(o.ID); src != nil && src.Info().Online {
		it.Status = "ON"
	}
	return it
}

// sendRecordings sends the list of recordings that the camera itself has stored.
func (u *platformClient) sendRecordings(ctx context.Context, query, reply message) error {
	from, fromOK := parseTime(query.StartTime)
	to, toOK := parseTime(query.EndTime)
	reply.SumNum, reply.Records = "0", &recordList{Num: "0"}
	archive, ok := u.origin(query.DeviceID).(video.Archive)
	if !ok || !fromOK || !toOK {
		return u.send(ctx, reply)
	}
	archive.Recordings(from, to, func(list []video.Clip, _ error) {
		u.tasks.add(func(ctx context.Context) {
			if len(list) == 0 {
				_ = u.send(ctx, reply)
			}
			reply.SumNum = strconv.Itoa(len(list))
			for _, c := range list {
				it := recordItem{DeviceID: query.DeviceID, Name: c.Name,
					StartTime: c.From.In(fusion.Beijing()).Format(timeLayout),
					EndTime:   c.To.In(fusion.Beijing()).Format(timeLayout), Secrecy: "0", Type: "time"}
				reply.Records = &recordList{Num: "1", Items: []recordItem{it}}
				if u.send(ctx, reply) != nil {
					return // the platform asks again
				}
			}
		})
	})
	return nil
}
