package onesite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// confirmation is what a record says about a person on the order's list.
type confirmation struct {
	how string    // byKey, byMessage or byChief; empty: not confirmed
	at  time.Time // zero: the record has no time
}

// orderRecord is the order's list as one place shows it, such as the duty log. Its keys are displayed names.
type orderRecord struct {
	name    string
	entries map[string]confirmation
}

// comparison is the result of comparing a record with what people did.
type comparison struct {
	confirmed, unconfirmed           int      // entries that are right
	wrongConfirmed, wrongUnconfirmed []string // wrong entries of people who confirmed, and of people who didn't
	lags                             []lag
}

// lag is the difference between a record's time and the time when the person confirmed.
type lag struct {
	who string
	ms  float64
}

func compare(people []*evacuee, record map[string]confirmation) (c comparison) {
	for _, p := range people {
		entry, listed := record[p.name]
		neverConfirmed := p.how == ""
		switch {
		case neverConfirmed && listed && entry.how == "":
			c.unconfirmed++
		case neverConfirmed:
			c.wrongUnconfirmed = append(c.wrongUnconfirmed,
				fmt.Sprintf("%s listed %t, confirmed by %q", p.name, listed, entry.how))
		case entry.how != p.how || entry.at.IsZero():
			c.wrongConfirmed = append(c.wrongConfirmed,
				fmt.Sprintf("%s listed %t, confirmed by %q, not %q", p.name, listed, entry.how, p.how))
		default:
			c.confirmed++
			tooEarly := p.confirmBegan.Truncate(time.Second).Sub(entry.at) // some records have whole seconds only
			tooLate := entry.at.Sub(p.confirmEnded)
			by := max(tooEarly, tooLate, 0)
			c.lags = append(c.lags, lag{p.name, float64(by.Milliseconds())})
		}
	}
	return c
}

// judgeRecord compares each record of the order with what everybody did, by name.
func (v *evacuation) judgeRecord(ctx context.Context, d *harness.Drill) error {
	records, err := v.records(ctx)
	if err != nil {
		return err
	}
	var wrongConfirmed, wrongUnconfirmed, where []string
	var lags []lag
	confirmed, unconfirmed := 0, 0
	for _, r := range records {
		where = append(where, r.name)
		x := compare(v.people, r.entries)
		confirmed, unconfirmed = confirmed+x.confirmed, unconfirmed+x.unconfirmed
		for _, w := range x.wrongConfirmed {
			wrongConfirmed = append(wrongConfirmed, r.name+": "+w)
		}
		for _, w := range x.wrongUnconfirmed {
			wrongUnconfirmed = append(wrongUnconfirmed, r.name+": "+w)
		}
		lags = append(lags, x.lags...)
	}
	wantConfirmed := 0
	for _, p := range v.people {
		if p.how != "" {
			wantConfirmed++
		}
	}
	all, n := strings.Join(where, ", "), len(records)
	d.Check("confirmed_named", fmt.Sprintf("%d, with how and when, in %s", wantConfirmed, all),
		fmt.Sprintf("%d of %d entries; wrong: %s", confirmed, wantConfirmed*n, harness.OrNone(wrongConfirmed)),
		len(wrongConfirmed) == 0 && confirmed == wantConfirmed*n)
	d.Check("missing_named", fmt.Sprintf("%d, in %s", len(v.people)-wantConfirmed, all),
		fmt.Sprintf("%d of %d entries; wrong: %s", unconfirmed, (len(v.people)-wantConfirmed)*n, harness.OrNone(wrongUnconfirmed)),
		len(wrongUnconfirmed) == 0 && unconfirmed == (len(v.people)-wantConfirmed)*n)
	if len(lags) == 0 {
		return errors.New("no record says when somebody confirmed")
	}
	worst := slices.MaxFunc(lags, func(a, b lag) int { return cmp.Compare(a.ms, b.ms) })
	if worst.ms > 0 {
		d.Say("the records are %.0f ms off for %s, and less for everybody else", worst.ms, worst.who)
	}
	d.AtMost("confirmed_at_off_ms_max", worst.ms, 1000)
	return nil
}

// records reads the order from every place where people can look it up later.
func (v *evacuation) records(ctx context.Context) ([]orderRecord, error) {
	units, err := peer.List[state.Unit](ctx, v.Admin, "/units")
	if err != nil {
		return nil, err
	}
	names := make(map[fusion.Number]string)
	for _, u := range units {
		names[u.Number] = u.Name
	}
	roll, err := harness.RollCall(ctx, v.Admin, v.order.ID)
	if err != nil {
		return nil, err
	}
	positions, err := peer.List[state.Position](ctx, v.Admin, "/positions")
	if err == nil && len(positions) == 0 {
		err = errors.New("the site has no desk with a duty log")
	}
	if err != nil {
		return nil, err
	}
	var shift wire.ShiftLog
	if err := v.Admin.Call(ctx, http.MethodGet, "/positions/"+positions[0].Number.String()+"/log", nil,
		&shift); err != nil {
		return nil, err
	}
	logged := state.RollCall{}
	for _, r := range shift.RollCalls {
		if r.ID == v.order.ID {
			logged = r
		}
	}
	read, err := v.readPage(ctx, positions[0].Number)
	if err != nil {
		return nil, err
	}
	exported, err := v.readExport(ctx)
	return []orderRecord{{"the roll-calls", byName(roll, names)}, {"the duty log", byName(logged, names)}, {"its page", read}, {"the export", exported}}, err
}

func byName(r state.RollCall, names map[fusion.Number]string) map[string]confirmation {
	out := make(map[string]confirmation)
	for _, e := range r.Called {
		f, name := confirmation{}, e.Name
		if e.State == state.RollAnswered {
			f = confirmation{e.How, time.UnixMilli(int64(e.At))}
		}
		if name == "" {
			name = names[e.Unit]
		}
		out[name] = f
	}
	return out
}
