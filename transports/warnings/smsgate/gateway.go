package smsgate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// Deps are what a Gateway needs.
type Deps struct {
	// Reply takes a text that somebody has sent. After an error the gateway is asked to send it again.
	// id is the operator's ID of the text, or empty.
	Reply  func(ctx context.Context, from, text, id string) error
	Spool  Spool  // only for an operator that hands replies over once
	Memory Memory // may be nil
	Log    *slog.Logger
	// Share passes reports to the TakeShared of this gateway at the other nodes. It may be nil.
	Share func([]Report)
}

// Spool keeps replies on the disk until the record has them. *handset.Desk implements it.
type Spool interface {
	LaterText(from, text, id string, at time.Time)
	Flush(context.Context) error
}

// Gateway is a notify.Texter, a transports.Gateway, and the http.Handler for the operator's callbacks.
type Gateway struct {
	httpgate.Link
	cfg      Settings
	deps     Deps
	secret   string
	rate     *rate.Limiter
	door     *httpgate.Door // checks the token and the rate of callbacks; nil: no callbacks
	reports  *reports
	credit   credit
	balance  *httpgate.Client // nil: the balance isn't asked for
	refusals refusals
	saved    savedFailure
	recovery recovery

	operator      operator // zero: the settings describe it
	callbackToken string   // only if the operator is told it with each text
	pullers       []*puller
}

// New reads the gateway's secrets.
func New(s Settings, d Deps) (g *Gateway, err error) {
	s = s.withDefaults()
	g = &Gateway{cfg: s, deps: d, rate: rate.NewLimiter(rate.Limit(s.Rate), s.Rate),
		reports: &reports{byID: make(map[string]delivery)}, operator: operatorOf(s.Kind)}
	if g.Link, err = httpgate.NewLink(s.Peer, "sms_gateway", d.Log); err != nil {
		return nil, err
	}
	if flaw := s.Flaw(); flaw != nil {
		d.Log.Warn("a text that this gateway refuses may count as sent", "gateway", s.Name, "mend", fusion.DetailOf(flaw))
	}
	if g.secret, err = transports.PasswordBy(s.SecretFile, ""); err != nil {
		return nil, fmt.Errorf("secret_file: %w", err)
	}
	g.Client.Hide(g.secret)
	if err := errors.Join(g.openCallback(), g.openQueues()); err != nil {
		return nil, err
	}
	if s.Balance.URL != "" {
		if g.balance, err = httpgate.NewClient(s.peerAt(s.Balance.URL)); err != nil {
			return nil, fmt.Errorf("balance: %w", err)
		}
	}
	g.recallFailure()
	return g, nil
}

func (g *Gateway) openCallback() (err error) {
	c := g.cfg.Callback
	if c.TokenFile == "" {
		return nil
	}
	// Each part of a text may be reported, and each text answered.
	if g.door, err = httpgate.NewDoor(c.TokenFile, 10*g.cfg.Rate); err != nil {
		return fmt.Errorf("callback.token_file: %w", err)
	}
	g.door.TokenInURL = true // most operators let their customers enter only a URL
	if c.URL != "" {
		g.callbackToken, err = httpgate.ReadSecret(c.TokenFile)
	}
	return err
}

func (g *Gateway) openQueues() error {
	if g.cfg.Pull.Every <= 0 || g.operator.queues == nil {
		return nil
	}
	queues, err := g.operator.queues(g)
	for _, q := range queues {
		g.pullers = append(g.pullers, &puller{queue: q})
	}
	return err
}

// Succeed makes a new gateway take the delivery reports for the texts of the one that it replaces.
func (g *Gateway) Succeed(old *Gateway) { g.reports = old.reports }

// Address implements notify.Texter.
func (g *Gateway) Address(p notify.Person, _ string) (number string, characters int) {
	return p.Mobile(), g.cfg.Characters
}

// Send implements notify.Texter.
func (g *Gateway) Send(ctx context.Context, t notify.Text) error {
	if g.rate.Wait(ctx) != nil {
		return fusion.E(fusion.Busy, "sms_rate", "%s takes only %d texts a second", g.Name(), g.cfg.Rate)
	}
	if !t.Expires.IsZero() && time.Now().After(t.Expires) {
		return fusion.E(fusion.Conflict, "sms_expired", "the text was out of date before its turn came")
	}
	g.reports.forget(t.ID.String()) // a late report on an earlier attempt says nothing about this one
	r, err := g.requestFor(t, newStamp())
	if err != nil {
		g.Refused("a message", err) // the gateway still works for other texts
		return err
	}
	answer, err := r.do(ctx, g.Client)
	if answer.Status == 0 && errors.Is(context.Cause(ctx), notify.ErrTooSlow) {
		ctx = context.WithoutCancel(ctx) // unlike other cancellations, this one is the operator's fault
		err = fusion.E(fusion.CutOff, "peer_unreachable", "%s does not answer: timeout", g.Client.Host())
	}
	id, err := g.checkAnswer(answer, err, t.ID.String())
	noCredit := err != nil && g.saysNoCredit(answer, err)
	if err == nil || noCredit {
		g.credit.noteText(err)
	}
	if !noCredit && g.refusals.concernsOnlyNumber(t.To, err, time.Now()) {
		g.Refused("a message", err) // counted, without marking the gateway as down
	} else {
		g.Sent(ctx, err)
	}
	g.noteOwnText(err)
	g.saveFailure()
	if lost := g.lostOf(t); err == nil && lost != "" {
		err = fusion.E(notify.ErrCut.Fault, notify.ErrCut.Reason, "it left without: %s", lost)
		g.Refused("a message", err)
	}
	reportCanCome := (g.door != nil || len(g.pullers) > 0) && id != ""
	if err == nil && t.Delivered != nil && reportCanCome {
		g.reports.expect(id, t.Delivered, t.Undelivered)
	}
	return err
}

// lostOf returns the essentials that a text lacks when it leaves.
func (g *Gateway) lostOf(t notify.Text) string {
	if g.operator.send == nil || !t.SendCut {
		return ""
	}
	m, _ := g.cfg.compose(t) // requestFor has reported a failure
	return m.lost
}

func (g *Gateway) request(format string, fields map[string]string, t notify.Text) (http.Header, []byte) {
	// A Replacer reads its input once, so "{secret}" within a text stays as it is.
	fill := strings.NewReplacer("{to}", t.To, "{text}", t.Text, "{id}", t.ID.String(), "{secret}", g.secret)
	object, form := make(map[string]string), make(url.Values)
	for name, value := range fields {
		object[name] = fill.Replace(value)
		form.Set(name, object[name])
	}
	if format == "form" {
		return http.Header{"Content-Type": {"application/x-www-form-urlencoded; charset=utf-8"}}, []byte(form.Encode())
	}
	body, _ := json.Marshal(object) // strings always encode
	return http.Header{"Content-Type": {"application/json; charset=utf-8"}}, body
}
