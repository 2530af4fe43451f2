package roster

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// match says whom a row means. The whole list is matched at once, so that the order of its rows doesn't matter.
type match struct {
	known    fusion.Number // the person's entry; 0 for a new person
	wanted   fusion.Number // the row's number, unless it belongs to somebody else
	merged   bool          // the entry was merged into another
	namesake bool          // somebody else in the record has the name
	revoked  bool          // the row resembles a person who was revoked
	repeats  int           // the serial of an earlier row with the same new person
	question *wire.ImportQuestion

	filedUnder []warning.Division // where the row's organisation is, if its code says otherwise
}

const (
	maxCandidates = 20 // people among whom a question lets the user choose
	maxSharers    = 8  // a telephone that more people share is a switchboard's, and points to none of them
)

// directory finds the entries that a row may mean.
type directory struct {
	site        fusion.Site
	division    warning.Division // the site's
	byNumber    map[fusion.Number]*entry
	byName      map[string][]*entry
	byTelephone map[string][]*entry
	revoked     map[string][]*entry // by name
}

func readDirectory(v *state.View) (*directory, error) {
	site, err1 := v.Site()
	units, err2 := v.Units()
	contacts, err3 := v.Contacts()
	users, err4 := v.Users()
	extensions, err5 := v.Extensions()
	place, err6 := v.Place()
	d := &directory{site: site.Number, division: state.DivisionOf(place.Code), byNumber: map[fusion.Number]*entry{},
		byName: map[string][]*entry{}, byTelephone: map[string][]*entry{}, revoked: map[string][]*entry{}}
	contactOf := make(map[fusion.Number]state.Contact, len(contacts))
	for _, c := range contacts {
		contactOf[c.Unit] = c
	}
	for _, u := range units {
		if u.Into != 0 { // its telephones have gone to the entry that was kept
			d.add(u, contactOf[v.CurrentNumber(u.Number)])
		} else {
			d.add(u, contactOf[u.Number])
		}
	}
	for _, u := range users {
		if e := d.byNumber[u.Unit]; e != nil {
			e.addAccounts(u.Name, "")
		}
	}
	for _, x := range extensions {
		if e := d.byNumber[x.Unit]; e != nil {
			e.addAccounts("", x.Username)
		}
	}
	return d, cmp.Or(err1, err2, err3, err4, err5, err6)
}

// add adds a unit. Those that are revoked or belong to other sites are matched by their number alone.
func (d *directory) add(u state.Unit, c state.Contact) {
	e := &entry{unit: u, contact: c}
	e.marks = marks{number: u.Number, name: input.Name(u.Name), kind: u.Kind, org: orgPath(u.Org)}
	e.addContact(c)
	d.byNumber[u.Number] = e
	if !isOwn(u.Number, d.site) {
		return
	}
	if u.Revoked && !e.isMerged() {
		d.revoked[e.name] = append(d.revoked[e.name], e)
		return
	}
	d.byName[e.name] = append(d.byName[e.name], e)
	for _, number := range e.telephones {
		d.byTelephone[number] = append(d.byTelephone[number], e)
	}
}

func isOwn(n fusion.Number, site fusion.Site) bool { return n.InBook() || n.Site() == site }

func (e *entry) isMerged() bool { return e.unit.Into != 0 }

// candidate is an entry that a row may mean.
type candidate struct {
	*entry
	likeness likeness
}

// candidates returns the entries that a row may mean, the likeliest first.
func (d *directory) candidates(row *marks) (found []candidate) {
	entries := slices.Clone(d.byName[row.name])
	addOther := func(e *entry) {
		if e != nil && !slices.Contains(entries, e) {
			entries = append(entries, e)
		}
	}
	addOther(d.byNumber[row.number])
	for _, number := range row.telephones {
		if sharers := d.byTelephone[number]; len(sharers) <= maxSharers {
			for _, e := range sharers {
				addOther(e)
			}
		}
	}
	for _, e := range entries {
		l := likenessOf(row, e)
		if l == numbered && d.hasNamesakesMobile(row, e) {
			l = doubtful
		}
		if e.isMerged() && e.number == row.number {
			l = numbered
		}
		if l >= named || (l != unlike && !e.isMerged()) {
			found = append(found, candidate{e, l})
		}
	}
	slices.SortStableFunc(found, func(a, b candidate) int { return cmp.Compare(b.likeness, a.likeness) })
	return slices.Clone(found[:min(len(found), maxCandidates)])
}

// hasNamesakesMobile reports whether a row's number points to an entry, and its mobile to a namesake instead.
func (d *directory) hasNamesakesMobile(row *marks, e *entry) bool {
	return overlap(row.mobiles, e.mobiles) != agrees && slices.ContainsFunc(d.byName[row.name], func(other *entry) bool {
		return !other.isMerged() && overlap(row.mobiles, other.mobiles) == agrees
	})
}

// openRow is a row while the list is matched.
type openRow struct {
	match
	serial     int
	candidates []candidate
	holder     *entry // has the row's number
}

// matchRows matches all rows, and returns the results by the rows' serials.
func (im Import) matchRows(ctx context.Context) (map[int]match, error) {
	d, err := state.Look(im.Record, readDirectory)
	if err != nil {
		return nil, err
	}
	rows, first := make([]openRow, im.List.Len()), make(firstRows)
	for i := range rows {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		x := im.List.At(i)
		m := marksOf(x, d.site)
		rows[i] = openRow{serial: x.Serial, candidates: d.candidates(m), holder: d.byNumber[m.number]}
		rows[i].match = match{wanted: m.number, namesake: len(d.byName[m.name]) > 0, repeats: first.note(m, x.Serial)}
		rows[i].revoked = slices.ContainsFunc(d.revoked[m.name], func(e *entry) bool { return likenessOf(m, e) != unlike })
	}
	for _, sure := range []likeness{numbered, proven} {
		for i := range rows {
			rows[i].takeIfSure(sure)
		}
	}
	for i := range rows {
		rows[i].joinIfTaken()
	}
	takeByName(rows)
	for i := range rows {
		im.ask(&rows[i])
	}
	d.compareCodes(im.List, rows)
	matches := make(map[int]match, len(rows))
	for _, r := range rows {
		matches[r.serial] = r.match
	}
	return matches, nil
}

// compareCodes notes the rows whose division code differs from that of the others in their organisation. It counts
// the people as they will be after the import.
func (d *directory) compareCodes(list *List, rows []openRow) {
	filing, listed := notify.NewFiling(d.division), make(map[fusion.Number]bool)
	orgs, codes := make([]string, len(rows)), make([]warning.Division, len(rows))
	for i, r := range rows {
		x := list.At(i)
		codes[i], _ = ReadDivision(x.Cells[Division])
		orgs[i] = cmp.Or(x.Org(""), x.SectionOrg())
		if old := d.byNumber[r.known]; old != nil {
			orgs[i], codes[i], listed[r.known] = x.Org(old.unit.Org), cmp.Or(codes[i], old.contact.Division), true
		}
		filing.Add(orgs[i], codes[i])
	}
	for n, e := range d.byNumber {
		if !listed[n] && isOwn(n, d.site) && !e.unit.Revoked {
			filing.Add(e.unit.Org, e.contact.Division)
		}
	}
	for i := range rows {
		rows[i].filedUnder = filing.Elsewhere(orgs[i], codes[i])
	}
}

// left returns the candidates from some likeness on that no other row has taken.
func (r *openRow) left(least likeness) (free []candidate) {
	if r.known != 0 {
		return nil
	}
	for _, c := range r.candidates {
		if c.likeness >= least && (!c.taken || c.entry == r.holder) {
			free = append(free, c)
		}
	}
	// An entry that was merged away counts only if no present one fits as well.
	if slices.ContainsFunc(free, func(c candidate) bool { return !c.isMerged() && c.likeness >= free[0].likeness }) {
		free = slices.DeleteFunc(free, candidate.isMerged)
	}
	return free
}

// isDisputed reports whether the row's number belongs to somebody whom the rest of the row doesn't confirm.
func (r *openRow) isDisputed() bool { return r.holder != nil && r.known == 0 }

func (r *openRow) takeIfSure(sure likeness) {
	if free := r.left(sure); len(free) == 1 && (sure == numbered || !r.isDisputed()) {
		r.take(free[0].entry)
	}
}

func (r *openRow) take(e *entry) {
	e.taken, r.known, r.merged, r.repeats = true, e.number, e.isMerged(), 0
}

// joinIfTaken gives a row the entry that it surely means although another row has it. The plan then refuses the
// later of the two.
func (r *openRow) joinIfTaken() {
	if r.known == 0 && !r.isDisputed() && len(r.left(proven)) == 0 && len(r.candidates) > 0 &&
		r.candidates[0].likeness == proven {
		r.take(r.candidates[0].entry)
	}
}

// takeByName matches a row by its name alone if neither the row nor the entry could mean anybody else.
func takeByName(rows []openRow) {
	rivals := make(map[*entry]int)
	for i := range rows {
		for _, c := range rows[i].left(doubtful) {
			rivals[c.entry]++
		}
	}
	for i := range rows {
		free := rows[i].left(doubtful)
		if len(free) == 1 && free[0].likeness == named && rivals[free[0].entry] == 1 {
			rows[i].take(free[0].entry)
		}
	}
}

// ask gives a row a question if it may still mean somebody, and follows the answer if there is one.
func (im Import) ask(r *openRow) {
	free := slices.DeleteFunc(r.left(elsewhere), candidate.isMerged)
	if len(free) == 0 {
		return
	}
	q := &wire.ImportQuestion{}
	// An answer holds only for the row and the people that the user saw.
	id := sha256.New()
	fmt.Fprint(id, r.serial, im.List.BySerial(r.serial).packed())
	for _, c := range free {
		fmt.Fprint(id, c.number, c.name)
		q.Candidates = append(q.Candidates, im.describe(c.entry))
	}
	q.ID, r.question = fmt.Sprintf("%.6x", id.Sum(nil)), q
	answer := im.Answers[q.ID]
	if i := slices.IndexFunc(free, func(c candidate) bool { return c.number.String() == answer }); i >= 0 {
		q.Answer, r.known, r.repeats = answer, free[i].number, 0
	} else if answer == wire.AnotherPerson {
		q.Answer = answer
	}
	if r.holder != nil && r.known != r.holder.number {
		r.wanted = 0
	}
}

func (im Import) describe(e *entry) wire.ImportCandidate {
	c := wire.ImportCandidate{Number: e.number, Name: e.unit.Label(), Org: e.unit.Org, Duty: e.contact.Duty}
	for _, number := range e.contact.Mobiles {
		c.Mobiles = append(c.Mobiles, im.Mask(number))
	}
	return c
}

// firstRows has the first row for each name with a mobile.
type firstRows map[[3]string]firstRow

type firstRow struct {
	serial    int
	hasNumber bool
}

// note returns the serial of an earlier row with the same name and mobile, or 0. Two numbers say that two entries
// are meant.
func (f firstRows) note(row *marks, serial int) (earlier int) {
	for _, mobile := range row.mobiles {
		key := [3]string{row.name, string(row.kind), mobile}
		switch first, seen := f[key]; {
		case !seen:
			f[key] = firstRow{serial, row.number != 0}
		case first.serial != serial && (!first.hasNumber || row.number == 0):
			earlier = first.serial
		}
	}
	return earlier
}
