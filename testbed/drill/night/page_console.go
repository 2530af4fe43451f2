package night

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
)

// A Look is one reading of what the console shows about an action: its claims of success, and in Named the
// people and sites that it shows as not reached. A minute after the action, all the unreached must be
// shown.

// consolePage is the dispatcher's console in Chromium.
type consolePage struct {
	*browser
	// browser.busy guards these fields.
	incompleteLooks int  // final looks that didn't show every unreached party
	summarises      bool // the page has shown a summary of deliveries
}

// pageView says where the console shows an action. Elements are named by their data-testid.
type pageView struct {
	Page    string   `json:"page"`
	Clicks  []string `json:"clicks"`
	Element string   `json:"element"`
}

func messageView(to fusion.Number, id fusion.ID) *pageView {
	return &pageView{"messages", []string{fmt.Sprintf("thread-%d", to)}, "message-" + id.String()}
}

func noticeView(id fusion.ID) *pageView {
	return &pageView{"warnings", []string{"notice-" + id.String()}, "notice"}
}

// callListView opens a call list from the board, or from the ended notices.
func callListView(id fusion.ID) *pageView {
	clicks := []string{"board-of-" + id.String(), "board-details", "nav-warnings", "notice-" + id.String()}
	return &pageView{"callboard", clicks, "notice"}
}

func reportView(incident fusion.ID) *pageView {
	return &pageView{"reports", []string{"chain-" + incident.String()}, "chain"}
}

func stepView(run fusion.ID, step int) *pageView {
	return &pageView{"plans", []string{"run-" + run.String()}, fmt.Sprint("step-", step)}
}

func (n *night) openConsole() error {
	p := n.browserSite().withRole(dispatcher)
	c := &consolePage{browser: &browser{night: n, person: p, url: "https://" + p.place.node.HTTP + "/"}}
	n.console, c.ready = c, "window.night.loggedIn()"
	if err := c.start(peer.ChromiumConfig{}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(n.ctx, setUpLimit)
	defer cancel()
	return errors.Join(c.Open(ctx, c.url), c.Type(ctx, "login-user", p.account.User),
		c.Type(ctx, "login-password", p.account.Password), c.Until(ctx, c.ready))
}

func (c *consolePage) saysNormal() bool { return c.callBool("saysNormal") }

// watch reads what the console shows about an action: soon after it, and a minute after it.
func (c *consolePage) watch(tag string, began time.Time, view pageView) error {
	return c.night.follow(began, []time.Duration{5 * time.Second}, func() (Look, error) {
		c.busy.Lock()
		defer c.busy.Unlock()
		if time.Since(began) >= minute {
			return c.lastLook(tag, view)
		}
		l, err := c.look(tag, view)
		c.night.addLook(l)
		return l, err
	})
}

// lastLook waits until the page shows all unreached parties. It doesn't wait for a page that has failed to
// do so three times and has never shown a summary.
func (c *consolePage) lastLook(tag string, view pageView) (l Look, err error) {
	timeout := witnessLag
	if c.incompleteLooks >= 3 && !c.summarises {
		timeout = 0
	}
	accountedFor := func() bool {
		l, err = c.look(tag, view)
		return err != nil || c.night.accountsFor(l)
	}
	if !accountedFor() && !c.night.await(timeout, accountedFor) {
		c.incompleteLooks++
	}
	l.Complete = true // if the page doesn't show the action at all, its unreached parties count as missed
	c.night.addLook(l)
	return l, err
}

// shown is what browser.js reads in an element.
type shown struct {
	Found     bool
	Summary   bool
	Green     []string // the words that say that everybody has it
	Delivered int      // the counts shown as 已送达 (delivered) and 已确认 (confirmed)
	Confirmed int
	Arrived   []string // the names of the sites that have it
	Unreached []string // the names of the sites and people that don't
	Unarrived bool     // a report is shown as not arrived above
}

func (c *consolePage) look(tag string, view pageView) (Look, error) {
	l := Look{Tag: tag, Source: byConsole, Began: time.Now()}
	s, err := call[shown](c.browser, "read", view, tag)
	l.Ended, l.Complete = time.Now(), s.Found
	c.summarises = c.summarises || s.Summary
	for _, words := range s.Green {
		l.claimAll(Received, words)
	}
	l.claimCount(Received, s.Delivered+s.Confirmed, "已送达 or 已确认")
	l.claimCount(Confirmed, s.Confirmed, "已确认")
	if s.Unarrived {
		l.Named = append(l.Named, c.person.place.parent.name)
	}
	arrived, unreached := strings.Join(s.Arrived, " "), strings.Join(s.Unreached, " ")
	for _, place := range c.night.places {
		if strings.Contains(arrived, place.name) {
			l.claim(Received, place.name, "已到达")
		}
		// A site that isn't enrolled here is known only by its number.
		if strings.Contains(unreached, place.name) || strings.Contains(unreached, fmt.Sprint("site-", place.number)) {
			l.Named = append(l.Named, place.name)
		}
		// The sites below get a notice only through this site.
		if view.Element == "notice" && strings.Contains(unreached, place.name) {
			c.night.markSubtreeUnreached(&l, place)
		}
	}
	for _, p := range c.night.people {
		if strings.Contains(unreached, p.name) {
			l.Named = append(l.Named, p.name)
		}
	}
	return l, err
}
