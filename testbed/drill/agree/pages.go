package agree

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// pagePatience is how long a page may take to load, or to return to a server that was restarted.
const pagePatience = 45 * time.Second

// pages has a desk in Chromium at each site, or none.
type pages struct {
	night *night
	desks []*peer.Chromium
	users []*user // who is logged in at each
}

// pageRow is a row of the desk's queue.
type pageRow struct{ ID, Tone, Text string }

// offersNotifications reports whether a row is the browser's offer to notify, which quotes a caller's name.
func (r pageRow) offersNotifications() bool { return r.ID == "notify" }

const (
	readRows = `[...document.querySelectorAll('[data-testid="queue"] [data-testid="matter"]')].map((e) =>
		({ id: e.dataset.matter, tone: e.dataset.tone, text: e.querySelector('.head').textContent }))`
	// Nobody talks in this drill, and an open microphone takes most of an idle desk's CPU time.
	withoutMicrophone = `if (navigator.mediaDevices) navigator.mediaDevices.getUserMedia =
		() => Promise.reject(new DOMException('none', 'NotFoundError'))`
	// The form is sent again if the server was too busy.
	isLoggedIn = `(document.querySelector('[data-testid="login-submit"]')?.click(),
		!!document.querySelector('[data-testid="queue"]'))`
)

func (p *place) url() string { return "https://" + p.node.HTTP + "/" }

func (n *night) openPages(ctx context.Context, dir string) (*pages, error) {
	all := &pages{night: n}
	if !n.withPages {
		return all, nil
	}
	voice, err := speech.Load("dispatcher")
	if err != nil {
		return all, err
	}
	for at, p := range n.places {
		desk, err := peer.StartChromium(ctx, peer.ChromiumConfig{Dir: filepath.Join(dir, fmt.Sprint("browser-", at)),
			Microphone: voice, Trust: p.node.Trust, Deaf: true, Script: withoutMicrophone})
		if err != nil {
			return all, err
		}
		all.desks, all.users = append(all.desks, desk), append(all.users, p.desks[0])
		who := p.desks[0].account
		if err := on(ctx, desk, harness.Open(p.url()), harness.TypeInto("login-user", who.User),
			harness.TypeInto("login-password", who.Password), harness.Holds(isLoggedIn)); err != nil {
			return all, err
		}
	}
	return all, nil
}

func on(ctx context.Context, desk *peer.Chromium, steps ...harness.PageStep) error {
	ctx, cancel := context.WithTimeout(ctx, 2*pagePatience)
	defer cancel()
	return harness.InTurnWith(ctx, desk.Page, steps...)
}

func (all *pages) close() {
	for _, desk := range all.desks {
		desk.Close()
	}
}

// compare looks at each desk as the events have left it, and again after a reload.
func (all *pages) compare(ctx context.Context) error {
	if err := all.readCallOffs(ctx); err != nil {
		return err
	}
	for at, desk := range all.desks {
		err := all.look(ctx, at, "the desk")
		if err == nil {
			err = on(ctx, desk, harness.Open(all.night.places[at].url()), harness.Appears("queue"))
		}
		if err = errors.Join(err, all.look(ctx, at, "the reloaded desk")); err != nil {
			return err
		}
	}
	return nil
}

// readCallOffs has the township's dispatcher read the county's call-offs. Each rings at that desk until then, and its
// row must go afterwards. The county's own desk must have no such row at all.
func (all *pages) readCallOffs(ctx context.Context) error {
	if len(all.users) == 0 {
		return nil
	}
	n, reader := all.night, all.users[township]
	var messages struct{ Items []state.Message }
	err := n.get(ctx, reader, "/messages?limit=200", &messages)
	for _, m := range messages.Items {
		if !m.CallsOff.IsZero() {
			receipt := map[string]any{"recipient": reader.unit, "state": state.Read}
			err = errors.Join(err, n.post(ctx, reader, "/messages/"+m.ID.String()+"/receipts", receipt, nil))
		}
	}
	return err
}

func (all *pages) look(ctx context.Context, at int, name string) error {
	n := all.night
	var found []finding
	_, _, err := harness.PollFor(ctx, pagePatience, 500*time.Millisecond, func() (bool, error) {
		rows, err := peer.Eval[[]pageRow](ctx, all.desks[at], readRows)
		found = nil
		for _, s := range n.subjects {
			if figure, what := n.seen[at].comparePage(rows, s, at); figure != "" && !s.spoiled {
				found = append(found, finding{figure, s, fmt.Sprintf("%s, %s: %s", n.places[at].name, name, what)})
			}
		}
		return len(found) == 0, err
	})
	for _, f := range found {
		n.count(f)
	}
	n.add("page_looks")
	return err
}

// comparePage gives a subject the rows with the ID of its item, and those that name it and have no item's ID.
func (v *sight) comparePage(rows []pageRow, s *subject, at int) (figure, what string) {
	items, isItem := v.rowsOf(s), map[string]bool{}
	for _, x := range v.queue.Items {
		isItem[x.ID.String()] = true
	}
	rows = slices.DeleteFunc(slices.Clone(rows), func(r pageRow) bool {
		isIts := len(items) > 0 && r.ID == items[0].ID.String()
		return !isIts && (isItem[r.ID] || r.offersNotifications() || !strings.Contains(r.Text, s.mark))
	})
	m := &s.matters[at]
	switch taker := m.shownTaker(); {
	case len(rows) > 1:
		return doubled, fmt.Sprintf("it has the rows %+v", rows)
	case len(rows) < len(items):
		return vanished, "no row for " + describe(items)
	case len(rows) > len(items):
		return disagreed, fmt.Sprintf("nothing is owed, but it has %+v", rows)
	case m.isLive() && ((rows[0].Tone == "life") != m.sounds() || !strings.Contains(rows[0].Text, taker)):
		return disagreed, fmt.Sprintf("want the taker %q, but it has %+v", taker, rows)
	}
	return "", ""
}
