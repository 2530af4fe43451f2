package gb28181

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// question is a query whose answer comes in separate messages, perhaps in several pieces (GB/T 28181 §9.5).
type question struct {
	take  func(m message, err error) (done bool) // err: no more pieces will come
	until time.Time                              // when to give up; each piece extends it
	more  time.Duration                          // how long to wait for the next piece
}

const (
	answerTime = 10 * time.Second // until the first piece
	pieceTime  = 10 * time.Second // between pieces
)

var errSilent = errors.New("the device does not answer")

func askedKey(id ID, cmd, sn string) string { return string(id) + " " + cmd + " " + sn }

func (s *Server) number() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sn++
	return strconv.FormatUint(s.sn%1e9+1, 10)
}

func (d *device) hop() hop {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	return hop{d.transport, d.flow}
}

// send sends a document to a device and waits for its confirmation.
func (d *device) send(ctx context.Context, m message) error {
	body, err := encode(m)
	if err != nil {
		return err
	}
	dialog := d.server.newDialog(d.hop(), d.server.cfg.ID, cmp.Or(m.DeviceID, m.TargetID), "")
	_, err = dialog.do(ctx, sip.MESSAGE, contentXML, body)
	if err != nil {
		return fmt.Errorf("%s to %s: %w", m.CmdType, d.id, err)
	}
	return nil
}

// query sends a question without waiting for the answer.
func (d *device) query(ctx context.Context, m message) {
	m.XMLName, m.SN = element("Query"), d.server.number()
	if err := d.send(ctx, m); err != nil {
		d.server.deps.Log.Debug("GB/T 28181: a question is not taken", "error", err)
	}
}

// control sends a command.
func (d *device) control(ctx context.Context, m message) error {
	m.XMLName, m.CmdType, m.SN = element("Control"), "DeviceControl", d.server.number()
	return d.send(ctx, m)
}

// ask sends a question and calls take with each piece of the answer until take returns true. If no more
// pieces come, it calls take with an error.
func (d *device) ask(ctx context.Context, m message, take func(message, error) bool) {
	m.XMLName, m.SN = element("Query"), d.server.number()
	key := askedKey(d.id, m.CmdType, m.SN)
	d.server.mu.Lock()
	d.server.questions[key] = &question{take: take, until: d.server.deps.Now().Add(requestTimeout + answerTime),
		more: pieceTime}
	d.server.mu.Unlock()
	if err := d.send(ctx, m); err != nil {
		d.server.mu.Lock()
		_, there := d.server.questions[key]
		delete(d.server.questions, key)
		d.server.mu.Unlock()
		if there {
			take(message{}, err)
		}
	}
}

// replied passes a piece of an answer to the question that it belongs to. It reports false if there is none.
func (d *device) replied(m message) bool {
	key := askedKey(d.id, m.CmdType, m.SN)
	d.server.mu.Lock()
	q := d.server.questions[key]
	if q != nil {
		q.until = d.server.deps.Now().Add(q.more)
	}
	d.server.mu.Unlock()
	if q == nil {
		return false
	}
	if q.take(m, nil) {
		d.server.mu.Lock()
		delete(d.server.questions, key)
		d.server.mu.Unlock()
	}
	return true
}

// forgetQuestions gives up questions whose time is over.
func (s *Server) forgetQuestions(now time.Time) {
	var over []*question
	s.mu.Lock()
	for key, q := range s.questions {
		if now.After(q.until) {
			over = append(over, q)
			delete(s.questions, key)
		}
	}
	s.mu.Unlock()
	for _, q := range over {
		q.take(message{}, errSilent)
	}
}

// from returns the registered device that a request comes from. If it returns nil, it has answered the
// request.
func (s *Server) from(req *sip.Request, tx sip.ServerTransaction) *device {
	src, now := sourceOf(req), s.deps.Now()
	s.mu.Lock()
	d := s.devices[ID(sipstack.User(req.From().Address))]
	if d == nil { // some devices send messages in the name of one of their cameras
		for _, other := range s.devices {
			if other.flow == src {
				d = other
			}
		}
	}
	there := d != nil && d.online && d.flow.Addr() == src.Addr()
	flood := there && !d.limit.Take(now, 1, messageRate())
	if there && !flood {
		d.heard = now
		d.flow, d.transport = src, sip.NetworkToUpper(req.Transport()) // a NAT may have changed its port
	}
	s.mu.Unlock()
	switch {
	case flood:
		s.bad.flood.Add(1)
		s.answer(tx, req, 503, "Too many messages", sip.NewHeader("Retry-After", "10"))
		return nil
	case !there:
		if d := s.revive(req, src.Addr(), now); d != nil {
			return d
		}
		s.bad.strangers.Add(1)
		s.answer(tx, req, 403, "Not registered") // this makes the device register again
		return nil
	}
	return d
}

// onMessage handles reports of devices and questions of higher platforms.
func (s *Server) onMessage(req *sip.Request, tx sip.ServerTransaction) {
	if u := s.upwardOf(req); u != nil {
		u.onMessage(req, tx)
		return
	}
	if d := s.from(req, tx); d != nil {
		d.handleRequest(req, tx)
	}
}

// onNotify handles reports that we have subscribed to (GB/T 28181 §9.11).
func (s *Server) onNotify(req *sip.Request, tx sip.ServerTransaction) {
	if d := s.from(req, tx); d != nil {
		d.handleRequest(req, tx)
	}
}

func (d *device) handleRequest(req *sip.Request, tx sip.ServerTransaction) {
	if len(req.Body()) == 0 { // a NOTIFY without a body only reports the state of the subscription
		d.server.answer(tx, req, 200, "OK")
		return
	}
	m, mistold, err := decode(document(req))
	if mistold {
		d.server.bad.charset.Add(1)
	}
	if err != nil {
		d.server.bad.document.Add(1)
		d.server.answer(tx, req, 400, "Bad document")
		return
	}
	d.server.answer(tx, req, 200, "OK")
	if m.CmdType == "MediaStatus" && m.NotifyType == recordingOver && d.server.overIn(req) {
		return
	}
	d.handleDocument(m, req.Method == sip.NOTIFY)
}

// handleDocument handles a document. notified says that it came by a subscription; some devices then still
// call it a Response.
func (d *device) handleDocument(m message, notified bool) {
	switch m.CmdType {
	case "Keepalive":
	case "Catalog":
		switch {
		case notified:
			d.changed(m)
		case d.replied(m):
		case m.XMLName.Local == "Notify":
			d.changed(m)
		default:
			d.takeLate(m)
		}
	case "DeviceInfo":
		d.server.mu.Lock()
		d.info = m
		d.server.mu.Unlock()
	case "MobilePosition":
		d.located(m)
	case "Alarm":
		if notified || m.XMLName.Local == "Notify" {
			d.handleAlarm(m)
		}
	case "MediaStatus":
		if m.NotifyType == recordingOver {
			d.endReplays(m.DeviceID)
		}
	case "Broadcast":
		if t := d.server.talkOf(d.id); t != nil && m.Result != "" && m.Result != "OK" {
			t.refused("it refuses the broadcast: " + m.Result)
		}
	default:
		d.replied(m) // answers to RecordInfo, PresetQuery and DeviceControl
	}
}
