package roster

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// planner compares a list of people with the record, person by person in the order of the list.
type planner struct {
	Import
	admin         Administrator
	site          state.Site
	division      warning.Division // the site's own; it may be empty
	numbering     *numbering
	groupsByName  map[string][]fusion.Number
	numberOwners  map[fusion.Number]int32 // the serial of the person who has each number
	accountOwners map[string]int32        // the same for each log-in or telephone
	memberCounts  map[fusion.Number]int   // how many members each group would have
	hasRosters    bool
}

// rowPlan is what an import does for one person. The parts that it doesn't change are nil.
type rowPlan struct {
	*planner
	person       *Person
	match        match
	reply        wire.ImportRow
	unit         *state.Unit
	contact      *state.Contact
	user         *state.User
	ext          *state.Extension
	groups       []state.Member
	bookNumber   fusion.Number // the number in the address book that the person's new number replaces
	needsSecret  bool          // the extension gets a password
	passwordHash string        // of the user

	oldRadios     []state.Radio
	replanned     int
	missingGroups []string
	setsOthers    bool // the row changes the deputy or the superior
}

func (im Import) newPlanner(v *state.View) (*planner, error) {
	site, err := v.Site()
	if err != nil {
		return nil, err
	}
	numbers, err := newNumbering(v, site.Number, im.Emergency, im.List)
	if err != nil {
		return nil, err
	}
	pl := &planner{Import: im, site: site, numbering: numbers,
		groupsByName: make(map[string][]fusion.Number), numberOwners: make(map[fusion.Number]int32),
		accountOwners: make(map[string]int32), memberCounts: make(map[fusion.Number]int)}
	revision, err := v.RosterRevision()
	if err != nil {
		return nil, err
	}
	pl.hasRosters = revision != 0
	place, err := v.Place()
	if err != nil {
		return nil, err
	}
	pl.division = state.DivisionOf(place.Code)
	groups, err := v.Groups()
	for _, g := range groups {
		name := input.Compact(g.Name)
		pl.groupsByName[name] = append(pl.groupsByName[name], g.Number)
	}
	return pl, err
}

// plan plans what to do for a person. Refusals are noted in the plan's reply; an error means that the record
// can't be read.
func (pl *planner) plan(v *state.View, person *Person) (*rowPlan, error) {
	p := &rowPlan{planner: pl, person: person, match: pl.matches[person.Serial]}
	p.reply = wire.ImportRow{Sheet: person.Sheet, Line: person.Line, Name: person.Name()}
	err := p.read(v, person)
	if err == nil {
		err = p.checkUnique()
	}
	if err != nil && fusion.FaultOf(err) == fusion.Broken {
		return nil, err
	}
	if err != nil {
		p.fail(err)
	}
	return p, nil
}

func (p *rowPlan) read(v *state.View, person *Person) error {
	if !p.hasName(v) {
		return badRow("no_name", "the row has no name")
	}
	if person.Wide {
		return badRow("too_many_cells", "the row has more cells than there are heads")
	}
	switch person.Naming {
	case SplitNames:
		p.warn("names_split", "the cell has several names: check whose telephone is whose")
	case UnclearNames:
		p.warn("names_unclear", "%q may be several people, and is taken as one", input.Excerpt(person.Cells[Name]))
	}
	for _, c := range person.failedColumns() {
		p.warnOfCell("cell_error", c, "", "the column %s shows an error such as #N/A, and counts as empty", c.name())
	}
	if err := p.checkMatch(); err != nil {
		return err
	}
	if p.match.merged { // the row must not undo the merge
		p.reply.Number, p.reply.Action = v.CurrentNumber(p.match.known), "same"
		p.warn("merged", "this entry was merged into %s, so the row is skipped", p.reply.Number)
		return nil
	}
	n, bookNumber, err := p.numbering.numberFor(v, person, p.match)
	if err != nil {
		return err
	}
	p.reply.Number, p.bookNumber = n, bookNumber
	if err := claim(p, p.numberOwners, n, "the number"); err != nil {
		return err
	}
	if written, _ := readNumber(person.Cells[Number], p.site.Number); written.Valid() && written != n {
		p.warn("number_unused", "the row's number %q isn't used for this person", written.String())
	}
	if err := claim(p, p.numberOwners, cmp.Or(bookNumber, n), "the person"); err != nil {
		return err
	}
	if digits, instead := p.Emergency.Hidden(n); digits != "" {
		p.warn("emergency_number", "%s reaches an emergency number: dial %s", digits, instead)
	}
	kind, err := v.KindOf(n)
	if err != nil {
		return err
	}
	if kind != "" && kind != "unit" {
		return fusion.E(fusion.Conflict, "number_taken", "number %s is a %s", n, kind)
	}
	for _, part := range []func(*state.View, fusion.Number, *Person) error{
		p.readUnit, p.readContact, p.readOthers, p.readUser, p.readExtension, p.readGroups,
	} {
		if err := part(v, n, person); err != nil {
			return err
		}
	}
	return nil
}

// hasName takes mere signs for a name only if the person has that name already.
func (p *rowPlan) hasName(v *state.View) bool {
	if strings.ContainsFunc(p.reply.Name, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
		return true
	}
	old, err := v.Unit(p.match.known)
	return err == nil && input.Name(old.Name) == p.reply.Name
}

// checkMatch refuses a row until it is known whom it means.
func (p *rowPlan) checkMatch() error {
	if _, err := readNumber(p.person.Cells[Number], p.site.Number); err != nil {
		return err
	}
	if p.match.repeats != 0 {
		return p.twice("the person", p.match.repeats)
	}
	if p.match.question == nil {
		return nil
	}
	q := *p.match.question
	if !p.admin.May(identity.AdminObjects) { // the other administrators don't see the address book
		q.Candidates = slices.Clone(q.Candidates)
		for i := range q.Candidates {
			q.Candidates[i].Duty, q.Candidates[i].Mobiles = "", nil
		}
	}
	if p.reply.Question = &q; q.Answer != "" {
		return nil
	}
	return fusion.E(fusion.Conflict, "person_unclear", "is this %q (%s), or another person? Send the list again with "+
		"?answers=%[3]s:%[2]s or ?answers=%[3]s:new; for an uploaded list, use POST /imports/{id}/answers",
		q.Candidates[0].Name, q.Candidates[0].Number, q.ID)
}

// checkUnique refuses a log-in or a telephone that an earlier row of the list has.
func (p *rowPlan) checkUnique() error {
	if p.user != nil {
		if err := claim(p, p.accountOwners, "user "+p.user.Name, "the log-in"); err != nil {
			return err
		}
	}
	if p.ext != nil {
		return claim(p, p.accountOwners, "extension "+p.ext.Username, "the telephone")
	}
	return nil
}

// lostNumberRace reports whether somebody else took the free number that the server had chosen for a new person.
func (p *rowPlan) lostNumberRace() bool {
	isNew := p.unit != nil && p.unit.Revision == 0
	chosen := isNew && p.unit.Number != p.match.wanted
	return chosen && (p.reply.Error == "already_exists" || p.reply.Error == "number_taken")
}

// lostRadio reports whether an earlier row has taken one of the person's radios since the plan, as in a swap.
func (p *rowPlan) lostRadio() bool {
	if p.reply.Error != "revision_conflict" && p.reply.Error != "gone" {
		return false
	}
	return slices.ContainsFunc(p.oldRadios, func(r state.Radio) bool {
		serial, listed := p.accountOwners[radioClaim(r)]
		return listed && int(serial) != p.person.Serial
	})
}

// claim notes the row's person as the owner of a key. It fails if an earlier person of the list owns it.
func claim[T comparable](p *rowPlan, seen map[T]int32, key T, what string) error {
	serial, ok := seen[key]
	if !ok || int(serial) == p.person.Serial {
		seen[key] = int32(p.person.Serial)
		return nil
	}
	return p.twice(what, int(serial))
}

// twice is the refusal of something that an earlier row has.
func (p *rowPlan) twice(what string, serial int) error {
	earlier := p.List.BySerial(serial)
	if earlier.Sheet != p.person.Sheet {
		return fusion.E(fusion.Conflict, "twice_in_sheets", "%s is in row %d of %q already", what, earlier.Line, earlier.Sheet)
	}
	return fusion.E(fusion.Conflict, "twice", "%s is in row %d already", what, earlier.Line)
}

func (p *rowPlan) fail(err error) {
	f := p.Fault(err)
	p.reply = wire.ImportRow{Sheet: p.reply.Sheet, Line: p.reply.Line, Number: p.reply.Number, Name: p.reply.Name,
		User: p.reply.User, Username: p.reply.Username, Action: "refused", Error: f.Reason, Detail: f.Detail,
		Question: p.reply.Question}
	if cell, ok := errors.AsType[cellError](err); ok {
		p.reply.Column, p.reply.Value = cell.column.name(), input.Excerpt(cell.value)
	}
}

// warn notes something that is done but may be a mistake.
func (p *rowPlan) warn(warning, detail string, args ...any) {
	w := wire.ImportWarning{Warning: warning, Detail: fusion.E(0, warning, detail, args...).Detail}
	p.reply.Warnings = append(p.reply.Warnings, w)
	if len(p.reply.Warnings) == 1 { // the reply also has fields for the first warning alone
		p.reply.Warning, p.reply.Detail = w.Warning, w.Detail
	}
}

// warnOfCell is warn with the cell as fields.
func (p *rowPlan) warnOfCell(warning string, c column, value, detail string, args ...any) {
	p.warn(warning, detail, args...)
	w := &p.reply.Warnings[len(p.reply.Warnings)-1]
	w.Column, w.Value = c.name(), value
}

// markChanged marks the row as a change, though its unit stays the same.
func (p *rowPlan) markChanged() {
	if p.reply.Action == "same" {
		p.reply.Action = "change"
	}
}

// mayChange reports whether the administrator may change a part of the row. If not, and the import is
// limited to the administrator's own parts (OwnParts), it notes that the part is left to another one.
func (p *rowPlan) mayChange(r identity.Right, part string) bool {
	if !p.admin.May(r) && p.OwnParts && !slices.Contains(p.reply.Left, part) {
		p.reply.Left = append(p.reply.Left, part)
	}
	return p.admin.May(r)
}

// refuseOrSkip refuses a part that the administrator may not change, unless it is left to others.
func (p *rowPlan) refuseOrSkip(r identity.Right) error {
	if p.OwnParts {
		return nil
	}
	return p.admin.Need(r)
}

func badRow(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}
