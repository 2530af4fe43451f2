package night

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
)

// A Look is one reading of what the server shows an action's sender. Its claims are the successes shown,
// which Judge later compares with what really arrived.

// The sources of claims.
const (
	byAPI     = "the API"
	byConsole = "the console"
	byPhone   = "the phone page"
)

func (l *Look) claim(f Fact, party, words string) {
	l.Claims = append(l.Claims, Claim{Fact: f, Party: party, Words: words})
}

func (l *Look) claimCount(f Fact, count int, word string) {
	if count > 0 {
		l.Claims = append(l.Claims, Claim{Fact: f, Count: count, Words: fmt.Sprint(word, " ", count)})
	}
}

func (l *Look) claimAll(f Fact, words string) { l.claim(f, "", words) }

// session returns a person's session for requests that don't depend on the person's network.
func (p *person) session() *peer.API { return p.place.node.Admin().With(p.client.Token()) }

func (n *night) get(user *person, path string, answer any) error {
	return n.retry(func() error { return user.session().Call(n.ctx, http.MethodGet, path, nil, answer) })
}

func (n *night) post(user *person, id fusion.ID, path string, body, answer any) error {
	return n.retry(func() error { return user.session().CallAs(n.ctx, id, http.MethodPost, path, body, answer) })
}

func isNotFound(err error) bool {
	r, ok := errors.AsType[*peer.Refusal](err)
	return ok && r.Status == http.StatusNotFound
}

// follow calls look at the early times after an action began, and a last time after a minute. A short
// night looks every 3 s instead, and stops once everybody is reached or shown as unreached.
func (n *night) follow(began time.Time, early []time.Duration, look func() (Look, error)) error {
	for i := 0; ; i++ {
		due := minute
		if n.Short {
			due = min(due, time.Duration(i+1)*3*time.Second)
		} else if i < len(early) {
			due = early[i]
		}
		if !n.pause(time.Until(began.Add(due))) {
			return nil
		}
		l, err := look()
		if err != nil || l.Began.Sub(began) >= minute {
			return err
		}
		if n.Short && l.Complete && n.accountsFor(l) {
			return nil
		}
	}
}

// watch reads what the API tells an action's sender.
func (n *night) watch(tag string, began time.Time, read func(*Look) error) error {
	early := []time.Duration{0, time.Second, 3 * time.Second, 8 * time.Second, 20 * time.Second, 40 * time.Second}
	return n.follow(began, early, func() (Look, error) {
		l := Look{Tag: tag, Source: byAPI, Began: time.Now(), Complete: true}
		err := read(&l)
		if isNotFound(err) && l.Began.Sub(began) < minute {
			return Look{}, nil // the action may still wait in the outbox of a node that has no leader
		}
		if err != nil {
			return l, fmt.Errorf("read the claims about %s: %w", tag, err)
		}
		l.Ended = time.Now()
		n.addLook(l)
		return l, nil
	})
}

// watchLights notes whenever a site or the console says that all is well.
func (n *night) watchLights() {
	note := func(s *place, source string, isWell func() bool) {
		if began := time.Now(); isWell() {
			n.withLog(func(l *Log) { l.Lights = append(l.Lights, Light{s.name, source, began, time.Now()}) })
		}
	}
	for ok := true; ok; ok = n.pause(3 * time.Second) {
		for _, s := range n.sendingSites() {
			note(s, byAPI, func() bool {
				var status wire.Status
				return n.get(s.withRole(dispatcher), "/status", &status) == nil && len(status.Degraded) == 0
			})
		}
		note(n.browserSite(), byConsole, n.console.saysNormal)
	}
}
