package timeline

import (
	"cmp"
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// siteCopy is what a site below has sent.
type siteCopy struct {
	state.Gathering
	ahead Millis               // its clock, of ours
	here  []state.TimelinePart // the parts that have arrived, with times by our clock
	have  int64                // octets, also of the others
	lost  bool                 // the site no longer has a part that we lack
}

func (r *Reader) readCopies(v *state.View) error {
	list, err := v.Gatherings(r.timeline.ID)
	if err == nil && len(list) > 0 {
		r.erased, err = v.ErasedPeople()
	}
	r.copies = make(map[fusion.Site]*siteCopy)
	for _, g := range list {
		c := &siteCopy{Gathering: g, ahead: g.CopyAhead()}
		for _, x := range g.Copy.Parts {
			content, awaited, err := v.Content(x.Hash)
			if err != nil {
				return err
			}
			if x.From, x.To = x.From-c.ahead, x.To-c.ahead; awaited {
				c.have, c.lost = c.have+content.Have, c.lost || content.Gone
			} else {
				c.have, c.here = c.have+x.Size, append(c.here, x)
			}
		}
		r.copies[g.Site] = c
	}
	return err
}

// HasRoomFor reports whether the timeline can gather some sites, besides those that it has.
func (r *Reader) HasRoomFor(sites []fusion.Site) bool {
	count := len(r.copies)
	for _, site := range sites {
		if r.copies[site] == nil {
			count++
		}
	}
	return count <= state.MaxGathered
}

// partAt returns the part with a moment, if that is here.
func (c *siteCopy) partAt(at Millis) (x state.TimelinePart, here bool) {
	byEnd := func(x state.TimelinePart, t Millis) int { return cmp.Compare(x.To, t) }
	i, _ := slices.BinarySearchFunc(c.here, at+1, byEnd)
	if here = i < len(c.here) && c.here[i].From <= at; here {
		x = c.here[i]
	}
	return x, here
}

// isGathered reports whether a site's own share of a moment is here.
func (r *Reader) isGathered(site fusion.Site, at Millis) (here bool) {
	if c := r.copies[site]; c != nil {
		_, here = c.partAt(at)
	}
	return here
}

// sameMoment is by how much two sites may date one thing differently.
const sameMoment = Millis(2000)

// copyHas reports whether a site has sent an item of about a time. It may have lost one that we still have.
func (p *reading) copyHas(c *siteCopy, key string, at Millis) bool {
	for _, moment := range []Millis{at, at - sameMoment, at + sameMoment} {
		x, here := c.partAt(moment)
		if here && p.keys[x.Hash] == nil {
			p.keys[x.Hash] = make(map[string]bool)
			for _, item := range p.list(c, x, othersList) {
				p.keys[x.Hash][item.Key] = true
			}
		}
		if p.keys[x.Hash][key] {
			return true
		}
	}
	return false
}

func (p *reading) sortedCopies() (list []*siteCopy) {
	for _, site := range slices.Sorted(maps.Keys(p.copies)) {
		list = append(list, p.copies[site])
	}
	return list
}

func (p *reading) gathered() error {
	var lists []string
	if p.filter.wants(Position) {
		lists = append(lists, positionsList)
	}
	if !slices.Equal(p.filter.Kinds, []Kind{Position}) {
		lists = append(lists, othersList)
	}
	for _, c := range p.sortedCopies() {
		p.scanned = 0
		for _, x := range c.here {
			if x.To <= p.from || x.From >= p.until {
				continue
			}
			if p.addPart(c, x, lists...); p.scanned > maxScanned {
				p.until = min(p.until, x.To)
			}
		}
	}
	return nil
}

// gatheredScenes adds each site's items from the start of the last part before the page's end.
func (p *reading) gatheredScenes() error {
	for _, c := range p.sortedCopies() {
		for i, x := range slices.Backward(c.here) {
			if x.From < p.until || i == 0 {
				p.addPart(c, x, sceneList, positionsList, othersList)
				break
			}
		}
	}
	return nil
}

func (p *reading) addPart(c *siteCopy, x state.TimelinePart, lists ...string) {
	for _, name := range lists {
		for _, item := range p.list(c, x, name) {
			p.scanned++
			if item.shift(-c.ahead); p.has(item.At) && p.filter.wants(item.Kind) {
				p.compare(&item)
				p.add(item)
			}
		}
	}
}

// list returns a list of a part. The last few are kept, since copyHas and addPart read the same.
func (p *reading) list(c *siteCopy, x state.TimelinePart, name string) []Item {
	const keptLists = 8
	items, kept := p.lists[[2]string{x.Hash, name}]
	if kept {
		return items
	}
	items, err := p.site.readList(p.ctx, c.Site, x, name)
	if err != nil {
		p.note(fusion.E(fusion.Conflict, "part_unreadable",
			"the timeline of %s can't be read, so gather it again: %v", p.siteName(c.Site), err))
	}
	items = p.withoutErased(c, items)
	if len(p.lists) == keptLists {
		clear(p.lists)
	}
	p.lists[[2]string{x.Hash, name}] = items
	return items
}

// compare looks for a gathered item in our own record. That says when we learned of it, and may have its files.
func (p *reading) compare(x *Item) {
	if x.Incoming && (x.Kind == Order || x.Kind == Warning) {
		x.Who = cmp.Or(p.issuer(x), x.Who)
	}
	if x.repeatsAlert() {
		x.Known = p.pressKnown(*x)
	}
	if x.Kind == Report {
		x.Filed = p.isFiledReport(x.Of)
	}
	id, err := fusion.ParseID(x.Key)
	if err != nil {
		return
	}
	var files []File
	switch x.Kind {
	case Speech:
		if b, err := p.view.Burst(id); err == nil && !b.OnItsWay() {
			x.Known, files = burstKnown(b, x.At), []File{{Ref: "burst:" + x.Key}}
		}
	case Message, Picture:
		if m, err := p.view.Message(id); err == nil {
			x.Known, files = p.messageKnown(id, x.At), p.files(m.Attachments)
		}
	case Alert:
		if a, err := p.view.Alert(id); err == nil {
			x.Known = cmp.Or(a.Came, x.At)
		}
	}
	for i := range min(len(files), len(x.Files)) {
		x.Files[i].Ref = cmp.Or(x.Files[i].Ref, files[i].Ref)
		x.Files[i].Came, x.Files[i].Awaited = files[i].Came, files[i].Awaited
	}
}

// isFiledReport reports whether a report has come here, and lies under the timeline's incident.
func (p *reading) isFiledReport(of string) bool {
	id, _ := fusion.ParseID(of) // nothing has the zero ID
	r, err := p.view.Report(id)
	return err == nil && p.filed[r.Incident.String()]
}

// issuer names who gave a gathered order or warning, if that was here. The site below may know only their log-in.
func (p *reading) issuer(x *Item) string {
	id, _ := fusion.ParseID(x.Of) // nothing has the zero ID
	var user string
	if x.Kind == Order {
		m, _ := p.view.Message(state.OrderMessageID(id))
		user = m.By
	} else {
		n, _ := p.view.Notice(id)
		user = n.By
	}
	if siteOfUser(user) != 0 || p.person(user, x.At) == "" {
		return ""
	}
	return p.self.Name + " " + p.person(user, x.At)
}
