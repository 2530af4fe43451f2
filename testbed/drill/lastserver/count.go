package lastserver

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// count compares every record with what was done, once nothing waits between the sites.
func (r *round) count(ctx context.Context) error {
	r.await(ctx, "the sites owe each other nothing", func() bool { return r.isQuiet(ctx) })
	desks := []*session{r.atCity, r.atTownship}
	for _, n := range r.county.Nodes {
		desk, err := logIn(ctx, n, r.county.duty)
		if err != nil {
			return err
		}
		desks = append(desks, desk)
		r.add("orders at "+n.ID, r.missingOrders(ctx, desk), 0)
		r.add("calls for help at "+n.ID, r.missingAlerts(ctx, desk), 0)
		missing, doubled := r.countWarning(ctx, desk)
		r.add("the warning at "+n.ID, missing, doubled)
	}
	for _, desk := range desks {
		missing, doubled := countMessages(ctx, desk, r.messages)
		r.add("messages", missing, doubled)
		all, err := desk.Alerts(ctx)
		if err != nil {
			return err
		}
		isCopy := func(a state.Alert) bool {
			return a.Carries == "" && !slices.Contains(r.alerts, a.ID) && a.ClearedAt == 0
		}
		r.add("other calls for help", 0, len(all)-len(slices.DeleteFunc(all, isCopy)))
	}
	r.textedTwice += r.witness.tally().textedTwice
	return r.tidy(ctx, desks[2])
}

func (r *round) add(what string, missing, doubled int) {
	if r.lost, r.doubled = r.lost+missing, r.doubled+doubled; missing+doubled > 0 {
		r.Say("%s: %d lost, %d doubled", what, missing, doubled)
	}
}

// isQuiet asks twice, since an op may be on its way from the record to the status.
func (r *round) isQuiet(ctx context.Context) bool {
	for range 2 {
		for _, p := range []*place{&r.city, &r.county, &r.township} {
			sites, err := federation.States(ctx, p.Nodes[0])
			if err != nil || slices.ContainsFunc(sites, func(s wire.SiteState) bool { return s.Waiting > 0 }) {
				return false
			}
		}
		harness.Sleep(ctx, time.Second)
	}
	return true
}

func countMessages(ctx context.Context, desk *session, texts []string) (missing, doubled int) {
	all, _ := desk.Messages(ctx, commandGroup(), 100) // what can't be read is missing
	for _, text := range texts {
		n := len(all) - len(slices.DeleteFunc(slices.Clone(all), func(m state.Message) bool { return m.Text == text }))
		missing, doubled = missing+max(1-n, 0), doubled+max(n-1, 0)
	}
	return missing, doubled
}

// missingOrders counts the orders that lack their text, their list or the villager's confirmation.
func (r *round) missingOrders(ctx context.Context, desk *session) (missing int) {
	for _, id := range r.orders {
		order, err := harness.RollCall(ctx, desk.api, id)
		_, hasText, _ := harness.FindItem(ctx, desk.api, "/messages",
			func(m state.Message) bool { return m.ID == state.OrderMessageID(id) })
		hasConfirmed := func(e state.RollEntry) bool {
			return e.Unit == r.county.villagerUnit() && e.State == state.RollAnswered
		}
		if err != nil || !hasText || !slices.ContainsFunc(order.Called, hasConfirmed) {
			missing++
		}
	}
	return missing
}

func (r *round) missingAlerts(ctx context.Context, desk *session) (missing int) {
	for _, id := range r.alerts {
		switch a := alertAt(ctx, desk, id); {
		case a.ID != id:
			r.helpLost++
		case a.AckedAt == 0:
			missing++
		}
	}
	return missing
}

// countWarning compares the record's evidence with the witness's.
func (r *round) countWarning(ctx context.Context, desk *session) (missing, doubled int) {
	n, _ := desk.Notice(ctx, r.warning)
	list, _ := desk.Recipients(ctx, r.warning, nil)
	names := make(map[string]bool)
	for _, x := range list {
		if x.Unit.Site() == countySite && names[x.Name] {
			doubled++
		}
		names[x.Name] = names[x.Name] || x.Unit.Site() == countySite
	}
	missing = max(r.people-len(list), 0) + max(r.witness.tally().texted-n.Tally.Sent, 0) + missingAnswers(list)
	return missing, doubled
}

// missingAnswers counts the people who have confirmed by a key or a reply, and whom the evidence doesn't show so.
func missingAnswers(list []state.Recipient) (missing int) {
	for i := range wardens + replies {
		means := state.ByText
		if i < wardens {
			means = state.ByCall
		}
		isShown := func(x state.Recipient) bool { return x.Name == nameOf(pages+i) && x.Confirmed.Means == means }
		if !slices.ContainsFunc(list, isShown) {
			missing++
		}
	}
	return missing
}

// tidy ends what the round has begun, so that the next one finds an empty desk.
func (r *round) tidy(ctx context.Context, atCounty *session) error {
	_, err1 := atCounty.ClearAlert(ctx, r.alerts[0])
	_, err2 := r.atTownship.ClearAlert(ctx, r.alerts[1])
	r.await(ctx, "the ends have crossed", func() bool { return r.isQuiet(ctx) })
	return errors.Join(err1, err2)
}
