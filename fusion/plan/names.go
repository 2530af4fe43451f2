package plan

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/dutyroster"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Names resolves the names in a plan to this site's present numbers. It is valid as long as its View.
type Names struct {
	view   *state.View
	site   fusion.Site
	roles  []state.PlanRole
	opened map[string]fusion.Number   // the groups of the run, by the titles of their steps
	named  map[string][]fusion.Number // groups, positions and units
	duties map[string][]fusion.Number
	onDuty dutyroster.Now
}

// normalise lets names match however they were typed: 张　三, ０８０１.
func normalise(name string) string { return input.Compact(name) }

// actsAsHead recognises a deputy who is in charge while the post is vacant: 副镇长（主持工作） is a
// deputy town mayor (acting).
func actsAsHead(duty string) bool { return strings.Contains(duty, "主持") }

// NamesOf reads the site's names. roles are those of the plan.
func NamesOf(v *state.View, roles []state.PlanRole) (*Names, error) {
	return NamesAt(v, roles, time.Now())
}

// NamesAt is NamesOf with the duty rosters and absences of a given time.
func NamesAt(v *state.View, roles []state.PlanRole, now time.Time) (*Names, error) {
	onDuty, err := dutyroster.At(v, now)
	site, err1 := v.Site()
	groups, err2 := v.Groups()
	positions, err3 := v.Positions()
	contacts, err4 := v.Contacts()
	n := &Names{view: v, site: site.Number, roles: roles, onDuty: onDuty, opened: make(map[string]fusion.Number),
		named: make(map[string][]fusion.Number), duties: make(map[string][]fusion.Number)}
	add := func(to map[string][]fusion.Number, name string, number fusion.Number) {
		to[normalise(name)] = append(to[normalise(name)], number)
	}
	for _, g := range groups {
		if g.Kind != state.TemporaryGroup { // the last response may have left one of the same name
			add(n.named, g.Name, g.Number)
		}
	}
	for _, p := range positions {
		add(n.named, p.Name, p.Number)
	}
	revoked := make(map[fusion.Number]bool)
	err5 := v.EachUnit(func(u state.Unit) {
		if u.Revoked {
			revoked[u.Number] = true
		} else {
			add(n.named, u.Name, u.Number)
		}
	})
	for _, c := range contacts {
		if revoked[c.Unit] {
			continue
		}
		c.Duty, c.Unit = onDuty.OwnDuty(c.Unit, c.Duty), cmp.Or(onDuty.StandIn(c.Unit), c.Unit)
		for _, duty := range append(input.Duties(c.Duty), c.Duty) {
			add(n.duties, duty, c.Unit)
			if actsAsHead(c.Duty) {
				add(n.duties, strings.Replace(duty, "副", "", 1), c.Unit) // also without "deputy"
			}
		}
	}
	for _, p := range onDuty.Posts {
		for _, unit := range p.Units {
			add(n.duties, p.Duty(), unit)
		}
	}
	return n, errors.Join(err, err1, err2, err3, err4, err5)
}

// Opened adds the groups that the steps of a run have opened and that still exist.
func (n *Names) Opened(steps []state.RunStep) {
	for _, s := range steps {
		if s.Step.Kind != state.GroupStep || len(s.Result.Groups) == 0 {
			continue
		}
		if g, err := n.view.Group(s.Result.Groups[0]); err == nil && g.Name == Title(s) {
			n.opened[normalise(s.Step.Title)] = g.Number
		}
	}
}

// Title is the name of the group, patch or conference that a step opens.
func Title(s state.RunStep) string {
	return fusion.Shorten(state.MarkedText(s.Exercise, s.Step.Title), state.MaxName)
}

// Group returns the group that the run has opened under a title, or 0.
func (n *Names) Group(title string) fusion.Number { return n.opened[normalise(title)] }

// Find returns the groups, positions and units that a step names, each once, and the names that match
// nothing. A name is tried as a group of the run, a role of the plan, a number, a name at the site, and a
// duty.
func (n *Names) Find(s state.Step) (found []fusion.Number, missing []string) {
	for _, name := range s.To {
		list := []string{name}
		opensThisGroup := s.Kind == state.GroupStep && normalise(name) == normalise(s.Title)
		if opensThisGroup || n.Group(name) == 0 {
			list = Expand(n.roles, list)
		}
		for _, entry := range list {
			numbers := n.lookup(entry, opensThisGroup)
			if len(numbers) == 0 && !slices.Contains(missing, entry) {
				missing = append(missing, entry)
			}
			found = append(found, numbers...)
			for _, number := range numbers {
				found = append(found, n.onDuty.StandIn(number))
			}
		}
	}
	return distinct(found), missing
}

// Uses reports whether a plan's steps name a group, position or unit, by whatever word.
func (n *Names) Uses(p state.PlanContent, number fusion.Number) bool {
	withRoles := *n
	withRoles.roles = p.Roles
	return slices.ContainsFunc(p.Steps, func(s state.Step) bool {
		found, _ := withRoles.Find(s)
		return s.Kind != state.CamerasStep && slices.Contains(found, number)
	})
}

// Expand replaces the roles in a list by their entries.
func Expand(roles []state.PlanRole, names []string) (out []string) {
	for _, name := range names {
		i := slices.IndexFunc(roles,
			func(r state.PlanRole) bool { return normalise(r.Name) == normalise(name) && len(r.To) > 0 })
		if i < 0 {
			out = append(out, name)
		} else {
			out = append(out, roles[i].To...)
		}
	}
	return out
}

// lookup resolves one name. opening is set for the step that opens a group of that name: it must find the
// members, not the group.
func (n *Names) lookup(name string, opening bool) []fusion.Number {
	if g := n.Group(name); g != 0 && !opening {
		return []fusion.Number{g}
	}
	if number, err := fusion.ParseAddress(normalise(name), n.site); err == nil && n.Kind(number) != "" {
		return []fusion.Number{number}
	}
	if list := n.named[normalise(name)]; len(list) > 0 {
		for _, p := range n.onDuty.Posts { // a desk's account or position may be named like a post
			if normalise(p.Post) == normalise(name) || normalise(p.Duty()) == normalise(name) {
				list = slices.Concat(list, p.Units)
			}
		}
		return list
	}
	// Plans write 乡镇长 for the heads of both towns (镇长) and townships (乡长). Address books tell them apart.
	if normalise(name) == "乡镇长" {
		return distinct(append(n.withDuty("镇长"), n.withDuty("乡长")...))
	}
	return n.withDuty(normalise(name))
}

// withDuty finds the people with a duty, also behind their place or office: 古市镇镇长 (mayor of Gushi)
// for 镇长 (mayor). Deputies and former holders aren't meant.
func (n *Names) withDuty(wanted string) (units []fusion.Number) {
	for duty, holders := range n.duties {
		office, fits := strings.CutSuffix(duty, wanted)
		deputy := strings.HasSuffix(strings.TrimSuffix(office, "乡"), "副") // 副镇长, also 副乡镇长
		former := strings.HasSuffix(office, "原")
		if fits && wanted != "" && !deputy && !former {
			units = append(units, holders...)
		}
	}
	slices.Sort(units)
	return slices.Compact(units)
}

// Kind returns "group", "position", "unit", or "" for a free number.
func (n *Names) Kind(number fusion.Number) string {
	kind, _ := n.view.KindOf(number)
	return kind
}

// Name returns the name of a unit or position.
func (n *Names) Name(number fusion.Number) string {
	if u, err := n.view.Unit(number); err == nil {
		return u.Name
	}
	p, _ := n.view.Position(number)
	return p.Name
}

// Apart returns the names of some units and positions. Namesakes among them get their township, or else their office.
func (n *Names) Apart(numbers []fusion.Number) map[fusion.Number]string {
	names, count := make(map[fusion.Number]string), make(map[string]int)
	for _, number := range distinct(numbers) {
		names[number] = n.Name(number)
		count[names[number]]++
	}
	var divisions []notify.KnownDivision
	if len(count) < len(names) {
		divisions, _ = notify.Divisions(n.view) // without them the office serves
	}
	for number, name := range names {
		if count[name] == 1 {
			continue
		}
		u, _ := n.view.Unit(number)
		contact, _ := n.view.Contact(number)
		place := cmp.Or(u.Org, number.String())
		for _, d := range divisions {
			if d.Code.Level() == warning.Township && d.Code.Contains(contact.Division) && d.Name != "" {
				place = d.Name
			}
		}
		names[number] = state.AsLabel(name + "（" + place + "）")
	}
	return names
}

// Members replaces each group by those of its members who can answer. Positions and units stay.
func (n *Names) Members(numbers []fusion.Number) (out []fusion.Number) {
	for _, number := range numbers {
		if n.Kind(number) != "group" {
			out = append(out, number)
			continue
		}
		members, _ := n.view.Members(number)
		for _, m := range members {
			if u, err := n.view.Unit(m.Unit); err == nil && !u.Revoked && u.Kind != state.GatewayUnit {
				out = append(out, m.Unit)
			}
		}
	}
	return distinct(out)
}

// Units is like Members, but also replaces each position: by the person who sits there, or by its telephones.
func (n *Names) Units(numbers []fusion.Number) (out []fusion.Number) {
	for _, number := range n.Members(numbers) {
		p, err := n.view.Position(number)
		if err != nil {
			out = append(out, number)
		} else if u, err := n.view.User(p.Occupant); err == nil {
			out = append(out, u.Unit)
		} else {
			out = append(append(out, p.Phones...), p.DutyPhone)
		}
	}
	return distinct(out)
}

// distinct removes zeros and repetitions, and keeps the order.
func distinct(list []fusion.Number) []fusion.Number {
	seen := map[fusion.Number]bool{0: true}
	return slices.DeleteFunc(list, func(n fusion.Number) bool {
		duplicate := seen[n]
		seen[n] = true
		return duplicate
	})
}

// Unknown lists, for each step of a plan, the names that would match nothing if the plan started now. It
// skips camera steps.
func (n *Names) Unknown(steps []state.Step) [][]string {
	out := make([][]string, len(steps))
	for i, s := range steps {
		if s.Kind == state.CamerasStep {
			continue
		}
		s.To = slices.DeleteFunc(slices.Clone(s.To), func(name string) bool { return opensBefore(steps, i, name) })
		_, out[i] = n.Find(s)
	}
	return out
}

// opensBefore reports whether a step opens a group of this name before step i runs.
func opensBefore(steps []state.Step, i int, name string) bool {
	for j, s := range steps {
		// A higher number is a lower level, whose steps the higher levels include. Steps at the end follow
		// all others.
		earlier := (j < i && s.Level >= steps[i].Level) || steps[i].Level == state.AtEnd
		if s.Kind == state.GroupStep && normalise(s.Title) == normalise(name) && earlier {
			return true
		}
	}
	return false
}
