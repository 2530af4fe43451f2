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
	handle       func(m message, err error) (done bool) // err: no more pieces will come
	deadline     time.Time                              // when to give up; each piece extends it
	pieceTimeout time.Duration                          // how long to wait for the next piece
}

const (
	answerTime = 10 * time.Second // until the first piece
	pieceTime  = 10 * time.Second // between pieces
)

var errSilent = errors.New("the device does not answer")

func questionKey(id ID, cmd, sn string) string { return string(id) + " " + cmd + " " + sn }

// nextSN returns the serial number for our next document.
func (s *Server) nextSN() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sn++
	return strconv.FormatUint(s.sn%1e9+1, 10)
}

func (d *device) hop() hop {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	return hop{d.transport, d.addr}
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
	m.XMLName, m.SN = element("Query"), d.server.nextSN()
	if err := d.send(ctx, m); err != nil {
		d.server.deps.Log.Debug("GB/T 28181: a question is not taken", "error", err)
	}
}

// control sends a command.
func (d *device) control(ctx context.Context, m message) error {
	m.XMLName, m.CmdType, m.SN = element("Control"), "DeviceControl", d.server.nextSN()
	return d.send(ctx, m)
}

// ask sends a question and calls handle with each piece of the answer until handle returns true. If no more
// pieces come, it calls handle with an error.
func (d *device) ask(ctx context.Context, m message, handle func(message, error) bool) {
	m.XMLName, m.SN = element("Query"), d.server.nextSN()
	key := questionKey(d.id, m.CmdType, m.SN)
	d.server.mu.Lock()
	d.server.questions[key] = &question{handle: handle, deadline: d.server.deps.Now().Add(requestTimeout + answerTime),
		pieceTimeout: pieceTime}
	d.server.mu.Unlock()
	if err := d.send(ctx, m); err != nil {
		d.server.mu.Lock()
		_, pending := d.server.questions[key]
		delete(d.server.questions, key)
		d.server.mu.Unlock()
		if pending {
			handle(message{}, err)
		}
	}
}

// deliverAnswer passes a piece of an answer to its question. It reports false if there is none.
func (d *device) deliverAnswer(m message) bool {
	key := questionKey(d.id, m.CmdType, m.SN)
	d.server.mu.Lock()
	q := d.server.questions[key]
	if q != nil {
		q.deadline = d.server.deps.Now().Add(q.pieceTimeout)
	}
	d.server.mu.Unlock()
	if q == nil {
		return false
	}
	if q.handle(m, nil) {
		d.server.mu.Lock()
		delete(d.server.questions, key)
		d.server.mu.Unlock()
	}
	return true
}

// expireQuestions gives up questions whose time is over.
func (s *Server) expireQuestions(now time.Time) {
	var expired []*question
	s.mu.Lock()
	for key, q := range s.questions {
		if now.After(q.deadline) {
			expired = append(expired, q)
			delete(s.questions, key)
		}
	}
	s.mu.Unlock()
	for _, q := range expired {
		q.handle(message{}, errSilent)
	}
}

// senderOf returns the registered device that a request comes from. If it returns nil, it has answered the
// request.
func (s *Server) senderOf(req *sip.Request, tx sip.ServerTransaction) *device {
	src, now := sourceOf(req), s.deps.Now()
	s.mu.Lock()
	d := s.devices[ID(sipstack.User(req.From().Address))]
	if d == nil { // some devices send messages in the name of one of their cameras
		for _, other := range s.devices {
			if other.addr == src {
				d = other
			}
		}
	}
	registered := d != nil && d.online && d.addr.Addr() == src.Addr()
	flood := registered && !d.messageLimit.AllowN(now, 1)
	if registered && !flood {
		d.lastHeard = now
		d.addr, d.transport = src, sip.NetworkToUpper(req.Transport()) // a NAT may have changed its port
	}
	s.mu.Unlock()
	switch {
	case flood:
		s.bad.flood.Add(1)
		s.hearRefused(req, src.Addr())
		s.answer(tx, req, 503, "Too many messages", sip.NewHeader("Retry-After", "10"))
		return nil
	case !registered:
		// A keep-alive counts as a registration if we remember that the device registered from here.
		if d := s.revive(req, src.Addr(), now); d != nil {
			return d
		}
		s.bad.strangers.Add(1)
		s.hearRefused(req, src.Addr())
		s.answer(tx, req, 403, "Not registered") // this makes the device register again
		return nil
	}
	return d
}

// onMessage handles reports of devices and questions of higher platforms.
func (s *Server) onMessage(req *sip.Request, tx sip.ServerTransaction) {
	if u := s.platformOf(req); u != nil {
		u.onMessage(req, tx)
		return
	}
	if d := s.senderOf(req, tx); d != nil {
		d.handleRequest(req, tx)
	}
}

// onNotify handles reports that we have subscribed to (GB/T 28181 §9.11).
func (s *Server) onNotify(req *sip.Request, tx sip.ServerTransaction) {
	if d := s.senderOf(req, tx); d != nil {
		d.handleRequest(req, tx)
	}
}

func (d *device) handleRequest(req *sip.Request, tx sip.ServerTransaction) {
	if len(req.Body()) == 0 { // a NOTIFY without a body only reports the state of the subscription
		d.server.answer(tx, req, 200, "OK")
		return
	}
	m, wrongCharset, err := decode(document(req))
	if wrongCharset {
		d.server.bad.charset.Add(1)
	}
	if err != nil {
		d.server.bad.document.Add(1)
		d.server.answer(tx, req, 400, "Bad document")
		return
	}
	d.server.answer(tx, req, 200, "OK")
	recordingEnded := m.CmdType == "MediaStatus" && m.NotifyType == recordingOver
	if recordingEnded && d.server.endReplayOf(req) {
		return // the request named one replay's call; handleDocument would end all replays of the camera
	}
	d.handleDocument(m, req.Method == sip.NOTIFY)
}

// handleDocument handles a document. notified says that it came by a subscription; some devices then still
// call it a Response.
func (d *device) handleDocument(m message, notified bool) {
	switch m.CmdType {
	case "Keepalive": // senderOf has already noted the sign of life
	case "Catalog":
		switch {
		case notified:
			d.handleCatalogueChange(m)
		case d.deliverAnswer(m): // a pending question has taken it
		case m.XMLName.Local == "Notify":
			d.handleCatalogueChange(m)
		default:
			d.addLateEntries(m)
		}
	case "DeviceInfo":
		d.server.mu.Lock()
		d.info = m
		d.server.mu.Unlock()
	case "MobilePosition":
		d.handleLocations(m)
	case "Alarm":
		if notified || m.XMLName.Local == "Notify" {
			d.handleAlarm(m)
		}
	case "MediaStatus":
		if m.NotifyType == recordingOver {
			d.endReplays(m.DeviceID)
		}
	case "Broadcast":
		if t := d.server.talkbackOf(d.id); t != nil && m.Result != "" && m.Result != "OK" {
			t.logRefusal("it refuses the broadcast: " + m.Result)
		}
	default:
		d.deliverAnswer(m) // answers to RecordInfo, PresetQuery and DeviceControl
	}
}
