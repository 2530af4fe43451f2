package gb28181

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/emiago/sipgo/sip"
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// device is a registered device: a camera, a recorder with cameras behind it, or a lower platform.
type device struct {
	server *Server
	id     ID
	cfg    Device
	tasks  taskQueue

	// Guarded by Server.mu.
	online           bool
	since            time.Time // when online last changed
	addr             netip.AddrPort
	transport        string // UDP or TCP
	registration     sipstack.Registration
	lastHeard        time.Time // time of the last sign of life
	info             message   // its DeviceInfo
	cameras          map[ID]*camera
	folders          map[ID]folder
	alarmBoxes       map[ID]bool // other entries of its catalogue: alarm inputs and outputs
	catalogueAskedAt time.Time   // when its catalogue was last requested
	lateCatalogue    *catalogue  // a catalogue that didn't complete in time; nil: none
	messageLimit     *rate.Limiter
	lastAllowed      map[string]time.Time // for rateAllows, which limits reports about units
	alarmWords       []string             // of the latest alarms; see isNews
	trouble          trouble
	subscriptions    map[string]*subscription
}

// onRegister registers devices (GB/T 28181 §9.1). s.bad counts the refusals by their reason.
func (s *Server) onRegister(req *sip.Request, tx sip.ServerTransaction) {
	id, src := ID(sipstack.User(req.From().Address)), sourceOf(req)
	credentials, ok := sipstack.CredentialsFor(req, s.cfg.ID.Domain())
	const firstChallenge, staleNonce = false, true
	if !ok {
		s.send(tx, s.challenge(req, src.Addr(), firstChallenge))
		return
	}
	cfg, ok := s.configFor(id)
	if !ok {
		s.noteRefusal(&s.bad.unknown, id, src)
		s.answer(tx, req, 403, "Forbidden")
		return
	}
	nonceState, issuedAt := s.nonces.Check(s.deps.Now(), credentials.Nonce, src.Addr())
	if nonceState != sipstack.Good {
		s.bad.stale.Add(1)
		s.send(tx, s.challenge(req, src.Addr(), nonceState == sipstack.Stale))
		return
	}
	digestOK := s.checkDigest(credentials, id, s.passwordOf(cfg))
	usesCommonPassword := cfg.Password == ""
	s.mu.Lock()
	// After too many wrong passwords, even the right one is refused for a while.
	allowed := s.lockouts.check(s.deps.Now(), src.Addr(), id, usesCommonPassword, digestOK)
	s.mu.Unlock()
	if !allowed {
		s.bad.guesses.Add(1) // not logged, since there may be very many
		s.answer(tx, req, 503, "Too many wrong passwords", sip.NewHeader("Retry-After", "30"))
		return
	}
	if !digestOK {
		s.noteRefusal(&s.bad.password, id, src)
		s.answer(tx, req, 403, "Forbidden")
		return
	}
	// Each nonce works once, so an overheard digest is useless.
	if s.nonces.Use(credentials.Nonce, issuedAt, credentials.Count()) != sipstack.Good {
		s.bad.stale.Add(1)
		s.send(tx, s.challenge(req, src.Addr(), staleNonce))
		return
	}
	lifetime := expiresOf(req) // 0: the device unregisters
	d, fresh, restarted := s.admit(id, cfg, req, lifetime)
	if d == nil {
		s.answer(tx, req, 503, "Full")
		return
	}
	headers := []sip.Header{
		sip.NewHeader("Date", s.deps.Now().In(fusion.Beijing()).Format("2006-01-02T15:04:05.000")),
		sip.NewHeader("Expires", seconds(lifetime)),
	}
	if c := req.Contact(); c != nil && lifetime > 0 {
		headers = append(headers, sip.HeaderClone(c))
	}
	s.answer(tx, req, 200, "OK", headers...)
	// A visit is a registration that is stored, so that it survives our restart.
	s.mu.Lock()
	if lifetime == 0 {
		delete(s.visits, id)
	} else {
		s.recordVisit(id, src.Addr(), s.passwordOf(cfg), s.deps.Now())
	}
	s.mu.Unlock()
	switch {
	case lifetime == 0:
		d.goOffline("it has signed off")
	case restarted:
		d.handleRestart()
		d.queryAll()
	case fresh:
		d.queryAll()
	}
}

// passwordOf returns a device's password. Without one the device can't register.
func (s *Server) passwordOf(cfg Device) string { return cmp.Or(cfg.Password, s.cfg.Secret) }

// configFor returns the configuration for an ID, and whether it may register.
func (s *Server) configFor(id ID) (cfg Device, ok bool) {
	cfg, listed := s.configured[id]
	cfg.ID = id
	return cfg, id.Valid() && s.passwordOf(cfg) != "" && (listed || s.cfg.Secret != "")
}

// These limit the refusals that are logged, or strangers could fill the disk.
const refusalLogRate, refusalLogBurst = 0.1, 20

// These limit the messages of one device. They are high because catalogues arrive one entry at a time.
const messageRate, messageBurst = 500, 5000

func (s *Server) noteRefusal(counter interface{ Add(uint64) uint64 }, id ID, src netip.AddrPort) {
	counter.Add(1)
	who := string(id[:min(len(id), 20)]) + " at " + src.String()
	s.mu.Lock()
	suppressLog := s.lastRefused == who || !s.refusalLog.AllowN(s.deps.Now(), 1)
	s.lastRefused = who
	s.mu.Unlock()
	if !suppressLog {
		s.deps.Log.Warn("GB/T 28181: a device is refused", "id", id, "source", src)
	}
}

func (s *Server) send(tx sip.ServerTransaction, res *sip.Response) {
	if err := tx.Respond(res); err != nil {
		s.deps.Log.Debug("GB/T 28181: answer", "code", res.StatusCode, "error", err)
	}
}

func seconds(d time.Duration) string { return strconv.Itoa(int(d / time.Second)) }

// admit records a registration. fresh is true if the device was offline or has a new address, and restarted
// if it has rebooted while it counted as online. It returns nil if there are too many devices.
func (s *Server) admit(id ID, cfg Device, req *sip.Request, lifetime time.Duration) (d *device, fresh, restarted bool) {
	now, src := s.deps.Now(), sourceOf(req)
	s.mu.Lock()
	defer s.mu.Unlock()
	if d = s.devices[id]; d == nil {
		if len(s.devices) >= s.cfg.Accepted {
			return nil, false, false
		}
		d = &device{server: s, id: id, cfg: cfg, tasks: taskQueue{server: s}, cameras: make(map[ID]*camera),
			messageLimit: rate.NewLimiter(messageRate, messageBurst),
			folders:      make(map[ID]folder), subscriptions: make(map[string]*subscription),
			lastAllowed: make(map[string]time.Time)}
		s.devices[id] = d
	}
	s.lockouts.rememberPlace(id, src.Addr()) // wrong passwords from other networks won't lock the device out
	if lifetime == 0 {
		return d, false, false
	}
	registration := sipstack.RegistrationOf(req, s.cfg.ID.Domain())
	fresh = !d.online || d.addr != src
	restarted = d.online && registration.Restarted(d.registration)
	d.registration = registration
	if d.online {
		s.guard.ReleaseHost(d.addr.Addr())
	} else {
		d.online, d.since = true, now
	}
	s.guard.HoldHost(src.Addr()) // the flood limits no longer treat this address as a stranger's
	d.addr, d.transport, d.lastHeard = src, sip.NetworkToUpper(req.Transport()), now
	return d, fresh, restarted
}

// handleRestart drops what a restarted device has forgotten: its call for speech and our subscriptions.
func (d *device) handleRestart() {
	d.server.mu.Lock()
	clear(d.subscriptions)
	d.server.mu.Unlock()
	// A new Call-ID in a registration suggests a restart, but some devices change it each time. So a call
	// that still brings sound stays.
	if t := d.server.talkbackOf(d.id); t != nil && !t.receivesSound() {
		t.hangUp()
	}
}

// queryAll asks a device that has just come online about itself and its cameras.
func (d *device) queryAll() {
	d.server.deps.Log.Info("GB/T 28181: a device is there", "id", d.id)
	d.enqueue(d.askCatalogue) // this comes first, since some devices never answer the other questions
	d.refreshSubscriptions()
	d.eachCamera(func(c *camera) { c.publish() })
	d.server.spawn(func(ctx context.Context) { d.query(ctx, message{CmdType: "DeviceInfo", DeviceID: d.id}) })
	// A camera is asked at once to open its call for speech; a recorder only when its cameras are known.
	if t := d.server.talkbackOf(d.id); t != nil && d.id.isCamera() {
		t.requestCall()
	}
}

// speaker returns the ID that a broadcast to a device is for: its own if it is a camera, or else that of its
// first camera.
func (d *device) speaker() ID {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	if d.id.isCamera() || len(d.cameras) == 0 {
		return d.id
	}
	return slices.Min(slices.Collect(maps.Keys(d.cameras)))
}

// goOffline takes a device and its cameras offline.
func (d *device) goOffline(why string) {
	d.server.mu.Lock()
	wasOnline := d.online
	d.online = false
	if wasOnline {
		d.since = d.server.deps.Now()
		d.server.guard.ReleaseHost(d.addr.Addr())
	}
	clear(d.subscriptions)
	d.server.mu.Unlock()
	if !wasOnline {
		return
	}
	d.tasks.forget()
	d.server.deps.Log.Warn("GB/T 28181: a device is lost", "id", d.id, "why", why)
	d.eachCamera(func(c *camera) { c.goOffline() })
	if t := d.server.talkbackOf(d.id); t != nil {
		t.hangUp()
	}
}

// enqueue queues a task for a device. It reports false if the device is offline or the queue is full.
func (d *device) enqueue(f task) bool {
	d.server.mu.Lock()
	online := d.online
	d.server.mu.Unlock()
	return online && d.tasks.add(f)
}

// eachCamera calls f for every camera, without holding the lock.
func (d *device) eachCamera(f func(*camera)) {
	d.server.mu.Lock()
	list := slices.Collect(maps.Values(d.cameras))
	d.server.mu.Unlock()
	for _, c := range list {
		f(c)
	}
}

// sweep runs once a second. It checks for signs of life, overdue catalogues and subscriptions. A registration
// lasts as long as there are signs of life.
func (s *Server) sweep(now time.Time) {
	var silent, alive []*device
	s.guard.Sweep()
	s.nonces.Expire(now)
	s.mu.Lock()
	s.lockouts.forget(now)
	for _, d := range s.devices {
		switch {
		case !d.online:
		case now.Sub(d.lastHeard) > s.cfg.Silence:
			silent = append(silent, d)
		default:
			alive = append(alive, d)
		}
	}
	s.mu.Unlock()
	s.savePlaces() // the networks that devices have registered from
	s.saveVisits(now)
	for _, d := range silent {
		d.goOffline("it gives no sign of life")
	}
	for _, platform := range s.platforms {
		platform.tick(now)
	}
	for _, d := range alive {
		d.tick(now)
	}
	s.expireQuestions(now)
}

// unitOf returns the unit that carries a device or one of its cameras. The camera's own settings come first.
// For another device's ID it returns zero values, since a device may only report about itself.
func (d *device) unitOf(id ID) (unit fusion.Number, cfg Device) {
	cameraCfg, configured := d.server.configured[id]
	d.server.mu.Lock()
	inCatalogue := d.cameras[id] != nil || d.alarmBoxes[id]
	_, registered := d.server.devices[id]
	d.server.mu.Unlock()
	madeUpID := !inCatalogue && !configured && !registered // some devices write an arbitrary ID instead of their own
	switch {
	case id == d.id || madeUpID:
		return d.cfg.Unit, d.cfg
	case !inCatalogue: // another device's ID
		d.server.bad.wrongDevice.Add(1)
		return 0, Device{}
	case cameraCfg.Unit != 0:
		return cameraCfg.Unit, cameraCfg
	}
	return d.cfg.Unit, d.cfg
}

// talkbackOf returns the part that joins a device's loudspeaker and microphone to talk groups, or nil.
func (s *Server) talkbackOf(id ID) *talkback {
	for _, t := range s.talkbacks {
		if t.cfg.ID == id {
			return t
		}
	}
	return nil
}

// channels returns the states of the talk-back channels.
func (s *Server) channels() (list []radio.State) {
	for _, t := range s.talkbacks {
		list = append(list, t.channel.State())
	}
	return list
}
