package agree

import (
	"context"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
)

// A dispatcher acts on what the last comparison has read, either by the routes of matters or by those of release 0.4.

// choosesOldRoutes decides for one deed. Only a matter's own route can read what another site has taken, and what a
// caller has only said.
func (n *night) choosesOldRoutes(s *subject, by *user) bool {
	m := &s.matters[by.site]
	needsMatter := m.awaitsReader() || (m.has(part.isGrave) && !m.seen && !m.sounds()) ||
		m.has(func(p part) bool {
			return p.unread && (p.kind == said || (p.kind == casualties && !p.sounds && by.site != s.home))
		})
	return (n.rand.IntN(2) == 0 && !needsMatter) || !n.hasMatters
}

// pathOf returns the route of a subject's matter at a site, and its count of news.
func (n *night) pathOf(s *subject, at int) (path string, news int) {
	p := n.seen[at].rowsOf(s)[0].Parts[0]
	return "/matters/" + p.Matter.String(), p.News
}

func (n *night) sendTaking(ctx context.Context, s *subject, by *user, oldRoutes bool) error {
	if !oldRoutes {
		path, news := n.pathOf(s, by.site)
		return n.post(ctx, by, path+"/take", wire.MatterTaking{News: news}, nil)
	}
	for _, a := range n.seen[by.site].alertsOf(s, state.AlertRaised) {
		if err := n.post(ctx, by, "/alerts/"+a.ID.String()+"/ack", struct{}{}, nil); err != nil {
			return err
		}
	}
	for _, p := range n.seen[by.site].rowsOf(s)[0].Parts {
		if p.Unread || !n.hasMatters {
			if err := n.readPart(ctx, by, p); err != nil {
				return err
			}
		}
	}
	return nil
}

func (n *night) readPart(ctx context.Context, by *user, p queue.QueuePart) error {
	switch {
	case p.Object == queue.ReportObject:
		return n.post(ctx, by, "/reports/"+p.Key+"/receipt", struct{}{}, nil)
	case p.Object == queue.MessageObject && p.Kind != said:
		return n.post(ctx, by, "/messages/"+p.Key+"/receipts", map[string]any{"state": state.Read}, nil)
	case p.Object == queue.UnitObject:
		var statuses struct{ Items []state.PersonStatus }
		err := n.get(ctx, by, "/person-statuses", &statuses)
		i := slices.IndexFunc(statuses.Items, func(x state.PersonStatus) bool { return x.Unit == p.Unit })
		if i < 0 {
			return fmt.Errorf("unit %s has no status: %w", p.Unit, err)
		}
		body := wire.SupportHandledRequest{At: statuses.Items[i].At}
		return n.post(ctx, by, "/person-statuses/"+p.Key+"/handled", body, nil)
	}
	return nil
}

func (n *night) sendEnding(ctx context.Context, s *subject, e ending, oldRoutes bool) error {
	if !oldRoutes {
		path, news := n.pathOf(s, e.by.site)
		return n.post(ctx, e.by, path+"/end", wire.MatterEnding{News: news, Result: e.result}, nil)
	}
	if err := n.sendTaking(ctx, s, e.by, oldRoutes); err != nil {
		return err
	}
	for _, a := range n.seen[e.by.site].alertsOf(s, state.AlertRaised, state.AlertAcknowledged) {
		body := map[string]any{"result": e.result}
		if err := n.post(ctx, e.by, "/alerts/"+a.ID.String()+"/clear", body, nil); err != nil {
			return err
		}
	}
	return nil
}
