package timeline

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxScanned is how many objects of one source a page looks at. It bounds the time of a filter that finds little.
const maxScanned = 20_000

// reading collects the items of one page. Each source adds what it has of [from, until), and until shrinks as the
// page fills, so a page costs the same in a week as in an hour.
type reading struct {
	*Reader
	names
	ctx         context.Context
	filter      Filter
	from, until Millis
	limit       int
	items       []Item
	trimAt      int
	scanned     int
	lists       map[[2]string][]Item       // of parts, by hash and name
	keys        map[string]map[string]bool // of parts' items, by hash
	feedbacks   map[string]bool            // those that are listed
}

func (r *Reader) newReading(from, until Millis, limit int, f Filter) *reading {
	return &reading{Reader: r, filter: f, from: from, until: until, limit: limit, items: []Item{}, trimAt: limit + 1,
		lists: make(map[[2]string][]Item), keys: make(map[string]map[string]bool), feedbacks: make(map[string]bool)}
}

func (p *reading) read(ctx context.Context, sources ...func() error) error {
	return p.site.Record.View(func(v *state.View) error {
		p.ctx, p.names = ctx, newNames(v)
		for _, source := range sources {
			p.scanned = 0
			if err := cmp.Or(ctx.Err(), source(), p.err); err != nil {
				return err
			}
		}
		return nil
	})
}

func (p *reading) has(at Millis) bool { return at >= p.from && at < p.until }

// goOn reports whether a source that is in order of time must continue with an object.
func (p *reading) goOn(at Millis) bool {
	if p.scanned++; p.scanned > maxScanned && at >= p.from {
		p.until = min(p.until, at+1)
	}
	return at < p.until
}

// addOwn adds an item of this site's record, unless a gathered copy has it from the site where it happened.
func (p *reading) addOwn(x Item) {
	if x.Site = cmp.Or(x.Site, p.self.Number); x.Site == p.self.Number {
		x.Known = cmp.Or(x.Known, x.At)
	} else if p.filter.own {
		return
	}
	if p.has(x.At) && p.nameOf(x.Unit) == state.ErasedName { // lists and calls keep the name of their time
		x.Who = state.ErasedName
	}
	if c := p.copies[x.Site]; c != nil && p.has(x.At) && p.filter.wants(x.Kind) {
		if x.Kind == Position {
			_, x.Relayed = c.partAt(x.At)
		} else if p.copyHas(c, x.Key, cmp.Or(x.happened, x.At)) {
			return
		}
	}
	p.add(x)
}

func (p *reading) add(x Item) {
	x.Filed = x.Filed || p.filed[x.Of]
	if !p.has(x.At) || !p.filter.matches(&x) {
		return
	}
	if x.Place == nil && x.Unit != 0 && (p.filter.Area != nil || p.filter.locate) {
		x.Place = p.lastPlace(x.Unit, x.At)
	}
	if !p.filter.inArea(x.Place) {
		return
	}
	if p.items = append(p.items, x); len(p.items) >= p.trimAt {
		p.trim()
		p.trimAt = len(p.items) + max(len(p.items)/2, 1)
	}
}

// trim sorts the items, and ends the page after the millisecond in which it is full.
func (p *reading) trim() {
	sortItems(p.items)
	if len(p.items) > p.limit {
		p.until = min(p.until, p.items[p.limit-1].At+1)
	}
	p.items = slices.DeleteFunc(p.items, func(x Item) bool { return x.At >= p.until })
}

// lastPlace returns where a unit was, if its last fix was recent.
func (p *reading) lastPlace(unit fusion.Number, at Millis) *Place {
	point, there, err := p.view.PointBefore(unit, at-10*minute, at+1)
	if p.note(err); !there {
		return nil
	}
	return &Place{point.Lat, point.Lon}
}

// corrected converts a time of another site's clock, as far as that clock was compared.
func (r *Reader) corrected(site fusion.Site, at Millis) Millis {
	if c := r.copies[site]; c != nil && len(c.here) > 0 { // without a copy, only some items could be corrected
		return at - c.ahead
	}
	return at
}

// answeredAt places an answer to something of the time asked. An unknown clock may have put it before that, or
// into the future.
func (r *Reader) answeredAt(site fusion.Site, at, asked Millis) Millis {
	if at = r.corrected(site, at); at > r.now {
		return asked
	}
	return max(at, asked)
}
