package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion"
)

// Helpers such as p.text(&x) and p.oneOf(&x, …) return a function that reads a YAML node into x. p.fields
// calls one for each key of a mapping. p.errorf collects a mistake, and reading goes on.

// deeds returns the things that an event can do, by their keys in the file, each with the function that
// reads it. A test compares them with MANUAL.md.
func (p *parser) deeds() map[string]func(*yaml.Node) Deed {
	links := func(mend bool) func(*yaml.Node) Deed {
		return func(n *yaml.Node) Deed {
			x := Cut{Mend: mend}
			p.someOf(&x.Links, "link", p.scenario.linkNames())(n)
			return x
		}
	}
	power := func(on bool) func(*yaml.Node) Deed {
		return func(n *yaml.Node) Deed {
			x := Power{On: on}
			p.someOf(&x.Sites, "site", p.scenario.siteNames())(n)
			return x
		}
	}
	restore := func(back bool) func(*yaml.Node) Deed {
		return func(n *yaml.Node) Deed {
			x := Restore{Back: back}
			p.oneOf(&x.At, "site", p.scenario.siteNames())(n)
			if i := slices.Index(p.scenario.siteNames(), x.At); i >= 0 && p.scenario.Sites[i].Nodes > 1 {
				p.errorf(n, "only a site of one node is restored from a backup")
			}
			return x
		}
	}
	return map[string]func(*yaml.Node) Deed{
		"cut": links(false), "mend": links(true),
		"power off": power(false), "power on": power(true),
		"back up": restore(false), "restore": restore(true),
		"heard late": func(n *yaml.Node) Deed {
			var x Late
			p.oneOf(&x.Group, "group", p.scenario.groupNames())(n)
			return x
		},
		"rain":         deed(p, "rain", Rain{}),
		"kill":         deed(p, "a node", Turn{Node: 1, Way: "kill"}),
		"stop":         deed(p, "a node", Turn{Node: 1, Way: "stop"}),
		"start":        deed(p, "a node", Turn{Node: 1, Way: "start"}),
		"carry":        deed(p, "a courier", Carry{}),
		"read":         deed(p, "a look at a message", Read{}),
		"receipt":      deed(p, "a look at a receipt", Receipt{}),
		"flash":        deed(p, "flash messages", Flash{}),
		"write":        deed(p, "a write", Write{Writers: 1, Size: 120}),
		"photos":       deed(p, "photos", Photo{Photos: 1, Size: 200_000}),
		"talk":         deed(p, "a talk", Talk{Bursts: 1, Seconds: 2}),
		"rename":       deed(p, "a new name", Rename{}),
		"answer":       deed(p, "an answer", Answer{}),
		"add":          deed(p, "a change of members", Member{}),
		"remove":       deed(p, "a change of members", Member{Out: true}),
		"member":       deed(p, "a look at a member", IsMember{}),
		"alarms":       deed(p, "alarms", Alarm{}),
		"out of touch": deed(p, "who is out of touch", OutOfTouch{}),
		"wait":         deed(p, "a wait", Wait{Limit: 5 * time.Minute}),
		"named":        deed(p, "a look at a name", Named{}),
		"roll-call":    deed(p, "a roll-call", RollCall{}),
	}
}

// deed returns a function that reads a deed by its struct tags. `is:"site"` gives the kind of a field's
// value, a trailing "?" makes it optional, and `key:"count"` renames it. x has the defaults, and what
// names the deed in errors.
func deed[D Deed](p *parser, what string, x D) func(*yaml.Node) Deed {
	return func(n *yaml.Node) Deed {
		x := x // a fresh copy of the defaults
		v := reflect.ValueOf(&x).Elem()
		readers, required := make(map[string]func(*yaml.Node)), []string(nil)
		for i := range v.NumField() {
			tag := v.Type().Field(i).Tag
			kind, optional := strings.CutSuffix(tag.Get("is"), "?")
			if kind == "" {
				continue
			}
			key := cmp.Or(tag.Get("key"), strings.ToLower(v.Type().Field(i).Name))
			readers[key] = p.value(kind, v.Field(i).Addr().Interface())
			if !optional {
				required = append(required, key)
			}
		}
		p.fields(n, what, readers)
		if n.Kind != yaml.MappingNode {
			return x // p.fields has reported it
		}
		for _, key := range required {
			if !slices.ContainsFunc(n.Content, func(x *yaml.Node) bool { return x.Value == key }) {
				p.errorf(n, "%s needs %q too", what, key)
			}
		}
		// If a deed names both a site and a group, that site must have the group.
		if at, group := v.FieldByName("At"), v.FieldByName("Group"); at.IsValid() && group.IsValid() {
			if slices.Contains(p.scenario.groupNames(), group.String()) && !p.scenario.groupIsAt(group.String(), at.String()) {
				p.errorf(n, "group %q is not shared with %s", group, at)
			}
		}
		if m := p.scenario.mistake(x); m != "" {
			p.errorf(n, "%s", m)
		}
		return x
	}
}

// value returns a function that reads a deed's field. kind is the field's "is" tag, and to points to the
// field.
func (p *parser) value(kind string, to any) func(*yaml.Node) {
	choices := map[string]func() []string{
		"site": p.scenario.siteNames, "group": p.scenario.groupNames, "link": p.scenario.linkNames,
		"person":            p.scenario.peopleNames,
		"state to wait for": func() []string { return slices.Sorted(maps.Keys(waits())) },
	}[kind]
	switch to := to.(type) {
	case *string:
		if kind == "text" {
			return p.text(to)
		}
		return p.oneOf(to, kind, choices())
	case *[]string:
		return p.someOf(to, kind, choices())
	case *bool:
		return p.boolean(to)
	case *int64: // a rate
		return p.number(to, rates())
	case *time.Duration:
		return p.duration(to, time.Second, time.Hour)
	case *float64: // seconds
		return func(n *yaml.Node) {
			var d time.Duration
			p.duration(&d, time.Second, time.Minute)(n)
			*to = d.Seconds()
		}
	case *int:
		if kind == "size" {
			return func(n *yaml.Node) {
				var size int64
				p.number(&size, map[string]float64{"kB": 1e3, "MB": 1e6})(n)
				*to = int(size)
			}
		}
		var least, most int
		_, _ = fmt.Sscanf(kind, "%d..%d", &least, &most) // a range such as "1..5"
		return p.count(to, least, most)
	case **fusion.Precedence:
		levels := map[string]fusion.Precedence{
			"flash override": fusion.FlashOverride, "flash": fusion.Flash, "immediate": fusion.Immediate, "priority": fusion.Priority, "routine": fusion.Routine,
		}
		return func(n *yaml.Node) {
			var name string
			p.oneOf(&name, kind, append(slices.Sorted(maps.Keys(levels)), "mixed"))(n)
			if v, ok := levels[name]; ok { // "mixed" leaves it nil, which means random levels
				*to = &v
			}
		}
	}
	panic(fmt.Sprintf("scenario: nothing reads a %T", to))
}

func rates() map[string]float64 {
	return map[string]float64{"bit/s": 1, "kbit/s": 1e3, "Mbit/s": 1e6, "": 1}
}

// mistake makes the checks that a deed's struct tags can't express. It returns "" if all pass.
func (s *Scenario) mistake(d Deed) string {
	switch d := d.(type) {
	case Turn:
		if i := slices.Index(s.siteNames(), d.At); i >= 0 && d.Node > s.Sites[i].Nodes {
			return fmt.Sprintf("%s has only %d nodes", d.At, s.Sites[i].Nodes)
		}
	case Carry:
		if len(d.Between) != 2 || d.Between[0] == d.Between[1] {
			return "a courier goes between two sites"
		}
	case Write:
		if d.Size < 1 || d.Size > 10_000 {
			return "a message has up to 10 kB"
		}
	case Photo:
		if d.Size < 1 || d.Size > 20_000_000 {
			return "a photo has up to 20 MB"
		}
	case Talk:
		if i := slices.Index(s.peopleNames(), d.Who); i >= 0 && s.People[i].Phone {
			return "a talk says who talks: somebody at a console"
		}
	case Alarm:
		if d.End > d.Alarms {
			return fmt.Sprintf("%d alarms cannot be over when %d are raised", d.End, d.Alarms)
		}
	}
	return ""
}

func (p *parser) timeline(n *yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		p.errorf(n, "a timeline is a list: each event begins with \"- at:\"")
		return
	}
	last := time.Duration(0)
	for _, item := range n.Content {
		e := Event{Line: item.Line, At: -1} // At stays negative if the file gives none
		deedCount := 0
		readers := map[string]func(*yaml.Node){"at": p.duration(&e.At, 0, maxStory), "until": p.duration(&e.Until, 0, maxStory), "say": p.text(&e.Say), "check": p.text(&e.Check)}
		for name, read := range p.deeds() {
			readers[name] = func(n *yaml.Node) {
				e.Deed = read(n)
				deedCount++
			}
		}
		p.fields(item, "an event", readers)
		switch {
		case item.Kind != yaml.MappingNode:
			continue
		case e.At < 0:
			p.errorf(item, "the event does not say when: at")
		case e.At < last:
			p.errorf(item, "the event is at %v, and stands behind one at %v: write them in their order", e.At, last)
		case e.Until != 0 && e.Until <= e.At:
			p.errorf(item, "the event ends before it begins")
		case deedCount > 1:
			p.errorf(item, "one event is one thing: write a second one at the same time")
		case deedCount == 0 && e.Say == "":
			p.errorf(item, "nothing happens; what can: %s", strings.Join(slices.Sorted(maps.Keys(p.deeds())), ", "))
		}
		last = max(last, e.At)
		p.scenario.Timeline = append(p.scenario.Timeline, e)
	}
}
