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

// finding is what a record says about a person on the order's list.
type finding struct {
	how string    // as in evacuee
	at  time.Time // zero: the record has no time
}

// orderRecord is one record of the order, by displayed name.
type orderRecord struct {
	name string
	of   map[string]finding
}

// comparison is the result of comparing a record with what people did.
type comparison struct {
	confirmed, missing int      // entries that are right
	wrong, lost        []string // wrong entries of people who confirmed, and of people who didn't
	off                []lag
}

// lag is the difference between a record's time and the time when the person confirmed.
type lag struct {
	who string
	ms  float64
}

func compare(people []*evacuee, record map[string]finding) (c comparison) {
	for _, p := range people {
		f, there := record[p.name]
		switch {
		case p.how == "" && there && f.how == "":
			c.missing++
		case p.how == "":
			c.lost = append(c.lost, fmt.Sprintf("%s listed %t, confirmed by %q", p.name, there, f.how))
		case f.how != p.how || f.at.IsZero():
			c.wrong = append(c.wrong, fmt.Sprintf("%s listed %t, confirmed by %q, not %q", p.name, there, f.how, p.how))
		default:
			c.confirmed++
			// Some records have whole seconds only.
			by := max(p.began.Truncate(time.Second).Sub(f.at), f.at.Sub(p.ended), 0)
			c.off = append(c.off, lag{p.name, float64(by.Milliseconds())})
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
	var wrong, lost, where []string
	var off []lag
	confirmed, missing := 0, 0
	for _, r := range records {
		where = append(where, r.name)
		x := compare(v.people, r.of)
		confirmed, missing = confirmed+x.confirmed, missing+x.missing
		for _, w := range x.wrong {
			wrong = append(wrong, r.name+": "+w)
		}
		for _, w := range x.lost {
			lost = append(lost, r.name+": "+w)
		}
		off = append(off, x.off...)
	}
	did := 0
	for _, p := range v.people {
		if p.how != "" {
			did++
		}
	}
	all, n := strings.Join(where, ", "), len(records)
	d.Check("confirmed_named", fmt.Sprintf("%d, with how and when, in %s", did, all),
		fmt.Sprintf("%d of %d entries; wrong: %s", confirmed, did*n, harness.OrNone(wrong)),
		len(wrong) == 0 && confirmed == did*n)
	d.Check("missing_named", fmt.Sprintf("%d, in %s", len(v.people)-did, all),
		fmt.Sprintf("%d of %d entries; wrong: %s", missing, (len(v.people)-did)*n, harness.OrNone(lost)),
		len(lost) == 0 && missing == (len(v.people)-did)*n)
	if len(off) == 0 {
		return errors.New("no record says when somebody confirmed")
	}
	worst := slices.MaxFunc(off, func(a, b lag) int { return cmp.Compare(a.ms, b.ms) })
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

func byName(r state.RollCall, names map[fusion.Number]string) map[string]finding {
	out := make(map[string]finding)
	for _, e := range r.Called {
		f, name := finding{}, e.Name
		if e.State == state.RollAnswered {
			f = finding{e.How, time.UnixMilli(int64(e.At))}
		}
		if name == "" {
			name = names[e.Unit]
		}
		out[name] = f
	}
	return out
}
