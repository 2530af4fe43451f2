package gb28181

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/sipstack"
)

// subscriber is a subscription of a higher platform (GB/T 28181 §9.11): to the state of our cameras, the
// positions of the units that carry one, or their alerts.
type subscriber struct {
	dialog   *dialog
	event    string  // the platform's Event header
	query    message // what it asked for
	expires  time.Time
	interval time.Duration // time between positions
	next     time.Time

	reported map[ID]string    // for a catalogue: the last reported state of each camera
	located  map[ID]time.Time // for positions: the time of the last reported one
}

const (
	maxSubscribers   = 16 // subscriptions of one platform
	minSubscription  = time.Minute
	maxSubscription  = 24 * time.Hour
	positionInterval = 5 * time.Second // if the platform gives no interval
)

// onSubscribe handles a higher platform's subscription.
func (s *Server) onSubscribe(req *sip.Request, tx sip.ServerTransaction) {
	platform := s.platformOf(req)
	if platform == nil {
		s.answer(tx, req, 403, "Forbidden")
		return
	}
	m, _, err := decode(document(req))
	life, existing := expiresOf(req), platform.subscriber(req.CallID().Value())
	supported := m.CmdType == "Catalog" || m.CmdType == "MobilePosition" || m.CmdType == "Alarm"
	switch {
	case existing == nil && (err != nil || !supported):
		s.answer(tx, req, 489, "Bad Event")
		return
	case life > 0: // 0 ends the subscription
		life = min(max(life, minSubscription), maxSubscription)
	}
	sub := existing
	if sub == nil {
		sub = &subscriber{dialog: s.acceptDialog(req), query: m, reported: make(map[ID]string),
			located: make(map[ID]time.Time)}
		if h := req.GetHeader("Event"); h != nil {
			sub.event = h.Value()
		}
	}
	res := sip.NewResponseFromRequest(req, 200, "OK", nil)
	if existing == nil {
		sub.dialog.localTag, _ = res.To().Params.Get("tag")
	}
	interval := positionInterval
	if n, err := strconv.Atoi(strings.TrimSpace(m.Interval)); err == nil && n > 0 && n < 3600 {
		interval = time.Duration(n) * time.Second
	}
	if !platform.subscribe(sub, life, interval) {
		s.answer(tx, req, 503, "Too many subscriptions")
		return
	}
	if st := s.runningStack(); st != nil {
		res.AppendHeader(s.routeTo(st, sub.dialog.hop).Contact(sipstack.User(req.Recipient)))
	}
	res.AppendHeader(sip.NewHeader("Expires", seconds(life)))
	s.send(tx, res)
	if life == 0 {
		// Required by RFC 6665 §4.4.1.
		platform.tasks.add(func(ctx context.Context) { _ = sub.notify(ctx, nil, "terminated;reason=timeout") })
	}
}

func (u *platformClient) subscriber(callID string) *subscriber {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.subscribers[callID]
}

// subscribe adds, renews or ends a subscription. It reports false if there are too many.
func (u *platformClient) subscribe(sub *subscriber, life, interval time.Duration) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	id := sub.dialog.callID
	if life == 0 {
		delete(u.subscribers, id)
		return true
	}
	if u.subscribers[id] == nil && len(u.subscribers) >= maxSubscribers {
		return false
	}
	sub.expires, sub.interval = u.server.deps.Now().Add(life), interval
	u.subscribers[id] = sub
	return true
}

// tick sends updates to the subscribers, once a second. Alarms are not polled: Raised sends them.
func (u *platformClient) tick(now time.Time) {
	var due []*subscriber
	u.mu.Lock()
	for id, sub := range u.subscribers {
		if now.After(sub.expires) {
			delete(u.subscribers, id)
		} else if sub.query.CmdType != "Alarm" && !now.Before(sub.next) {
			sub.next = now
			if sub.query.CmdType == "MobilePosition" {
				sub.next = now.Add(sub.interval)
			}
			due = append(due, sub)
		}
	}
	u.mu.Unlock()
	for _, sub := range due {
		for _, m := range u.updatesFor(sub) {
			if !u.tasks.add(func(ctx context.Context) { u.report(ctx, sub, m) }) {
				break // The platform doesn't answer. It can ask later for what it has missed.
			}
		}
	}
}

// updatesFor returns the documents that a subscriber hasn't received yet. Only tick calls it.
func (u *platformClient) updatesFor(sub *subscriber) (list []message) {
	for _, o := range u.cfg.Cameras {
		src := u.source(o.ID)
		if sub.query.CmdType == "MobilePosition" {
			if m, ok := u.position(sub, o.ID, src); ok {
				list = append(list, m)
			}
			continue
		}
		event := "OFF"
		if src != nil && src.Info().Online {
			event = "ON"
		}
		if sub.reported[o.ID] == event {
			continue
		}
		sub.reported[o.ID] = event
		it := u.item(o)
		it.Event = event
		list = append(list, message{CmdType: "Catalog", DeviceID: u.cfg.User, SumNum: "1", Devices: &deviceList{Num: "1", Items: []deviceItem{it}}})
	}
	return list
}

// position returns a carried camera's position if it is newer than the last reported one.
func (u *platformClient) position(sub *subscriber, id ID, src *video.Source) (m message, newer bool) {
	if src == nil || src.Info().Unit == 0 || u.server.deps.Where == nil {
		return m, false
	}
	lat, lon, at, ok := u.server.deps.Where(src.Info().Unit)
	if !ok || !at.After(sub.located[id]) {
		return m, false
	}
	sub.located[id] = at
	return message{
		CmdType: "MobilePosition", DeviceID: id, Time: at.In(fusion.Beijing()).Format(timeLayout),
		Longitude: fmt.Sprintf("%.6f", lon), Latitude: fmt.Sprintf("%.6f", lat), Speed: "0", Direction: "0",
		Altitude: "0",
	}, true
}

// Raised reports a unit's alert to the higher platforms that subscribed to alarms and see the unit's camera.
func (s *Server) Raised(a Alarm) {
	for _, u := range s.platforms {
		u.mu.Lock()
		var list []*subscriber
		for _, sub := range u.subscribers {
			if sub.query.CmdType == "Alarm" {
				list = append(list, sub)
			}
		}
		u.mu.Unlock()
		id := u.carriedBy(a.Unit)
		if len(list) == 0 || id == "" {
			continue
		}
		const highestPriority, deviceAlarm = "1", "2"
		m := message{
			CmdType: "Alarm", DeviceID: id, AlarmPriority: highestPriority, AlarmMethod: deviceAlarm,
			AlarmTime: a.At.In(fusion.Beijing()).Format(timeLayout), AlarmDescription: a.Text,
		}
		if a.Lat != nil && a.Lon != nil {
			m.Latitude, m.Longitude = fmt.Sprintf("%.6f", *a.Lat), fmt.Sprintf("%.6f", *a.Lon)
		}
		for _, sub := range list {
			u.tasks.add(func(ctx context.Context) { u.report(ctx, sub, m) })
		}
	}
}

// carriedBy returns the platform's ID for a unit's camera, or "" if the platform sees none.
func (u *platformClient) carriedBy(unit fusion.Number) ID {
	for _, o := range u.cfg.Cameras {
		if src := u.source(o.ID); src != nil && unit != 0 && src.Info().Unit == unit {
			return o.ID
		}
	}
	return ""
}

// report sends a document to a subscriber. If the platform no longer knows the subscription, it ends (RFC
// 6665 §4.2.2).
func (u *platformClient) report(ctx context.Context, sub *subscriber, m message) {
	m.XMLName, m.SN = element("Notify"), u.server.nextSN()
	body, err := encode(m)
	if err == nil {
		err = sub.notify(ctx, body, fmt.Sprintf("active;expires=%d", u.secondsLeft(sub)))
	}
	if err == nil {
		return
	}
	u.server.deps.Log.Info("GB/T 28181: a higher platform refuses or ignores a notification", "name", u.cfg.Name,
		"what", m.CmdType, "error", err)
	if r, refused := err.(refusal); refused && r.code == sip.StatusCallTransactionDoesNotExists {
		u.subscribe(sub, 0, 0) // a lifetime of 0 ends it
	}
}

// secondsLeft returns how many seconds a subscription still lasts.
func (u *platformClient) secondsLeft(sub *subscriber) int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return max(0, int(sub.expires.Sub(u.server.deps.Now()).Seconds()))
}

func (sub *subscriber) notify(ctx context.Context, body []byte, state string) error {
	contentType := ""
	if len(body) > 0 {
		contentType = contentXML
	}
	_, err := sub.dialog.do(ctx, sip.NOTIFY, contentType, body, sip.NewHeader("Event", sub.event), sip.NewHeader("Subscription-State", state))
	return err
}
