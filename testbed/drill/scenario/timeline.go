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

// deeds returns the possible deeds, and the functions that read them. A test compares them with MANUAL.md.
func (p *parser) deeds() map[string]func(*yaml.Node) Deed {
	links := func(mend bool) func(*yaml.Node) Deed {
		return func(n *yaml.Node) Deed {
			x := Cut{Mend: mend}
			p.some(&x.Links, "link", p.s.linkNames())(n)
			return x
		}
	}
	power := func(on bool) func(*yaml.Node) Deed {
		return func(n *yaml.Node) Deed {
			x := Power{On: on}
			p.some(&x.Sites, "site", p.s.siteNames())(n)
			return x
		}
	}
	restore := func(back bool) func(*yaml.Node) Deed {
		return func(n *yaml.Node) Deed {
			x := Restore{Back: back}
			p.one(&x.At, "site", p.s.siteNames())(n)
			if i := slices.Index(p.s.siteNames(), x.At); i >= 0 && p.s.Sites[i].Nodes > 1 {
				p.wrong(n, "only a site of one node is restored from a backup")
			}
			return x
		}
	}
	return map[string]func(*yaml.Node) Deed{
		"cut": links(false), "mend": links(true), "power off": power(false), "power on": power(true), "back up": restore(false), "restore": restore(true),
		"heard late": func(n *yaml.Node) Deed {
			var x Late
			p.one(&x.Group, "group", p.s.groupNames())(n)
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

// deed returns a function that reads a deed. What the file doesn't say is as in x.
func deed[D Deed](p *parser, what string, x D) func(*yaml.Node) Deed {
	return func(n *yaml.Node) Deed {
		x := x
		v := reflect.ValueOf(&x).Elem()
		known, must := make(map[string]func(*yaml.Node)), []string(nil)
		for i := range v.NumField() {
			tag := v.Type().Field(i).Tag
			is, optional := strings.CutSuffix(tag.Get("is"), "?")
			if is == "" {
				continue
			}
			key := cmp.Or(tag.Get("key"), strings.ToLower(v.Type().Field(i).Name))
			known[key] = p.value(is, v.Field(i).Addr().Interface())
			if !optional {
				must = append(must, key)
			}
		}
		p.fields(n, what, known)
		if n.Kind != yaml.MappingNode {
			return x
		}
		for _, key := range must {
			if !slices.ContainsFunc(n.Content, func(x *yaml.Node) bool { return x.Value == key }) {
				p.wrong(n, "%s needs %q too", what, key)
			}
		}
		if at, group := v.FieldByName("At"), v.FieldByName("Group"); at.IsValid() && group.IsValid() {
			if slices.Contains(p.s.groupNames(), group.String()) && !p.s.has(group.String(), at.String()) {
				p.wrong(n, "group %q is not shared with %s", group, at)
			}
		}
		if m := p.s.mistake(x); m != "" {
			p.wrong(n, "%s", m)
		}
		return x
	}
}

// value returns a function that reads one of a kind of values.
func (p *parser) value(is string, to any) func(*yaml.Node) {
	of := map[string]func() []string{
		"site": p.s.siteNames, "group": p.s.groupNames, "link": p.s.linkNames, "person": p.s.peopleNames,
		"state to wait for": func() []string { return slices.Sorted(maps.Keys(waits())) },
	}[is]
	switch to := to.(type) {
	case *string:
		if is == "text" {
			return p.text(to)
		}
		return p.one(to, is, of())
	case *[]string:
		return p.some(to, is, of())
	case *bool:
		return p.yes(to)
	case *int64:
		return p.number(to, rates())
	case *time.Duration:
		return p.moment(to, time.Second, time.Hour)
	case *float64:
		return func(n *yaml.Node) {
			var d time.Duration
			p.moment(&d, time.Second, time.Minute)(n)
			*to = d.Seconds()
		}
	case *int:
		if is == "size" {
			return func(n *yaml.Node) {
				var size int64
				p.number(&size, map[string]float64{"kB": 1e3, "MB": 1e6})(n)
				*to = int(size)
			}
		}
		var least, most int
		_, _ = fmt.Sscanf(is, "%d..%d", &least, &most) // a test reads all deeds
		return p.count(to, least, most)
	case **fusion.Precedence:
		levels := map[string]fusion.Precedence{
			"flash override": fusion.FlashOverride, "flash": fusion.Flash, "immediate": fusion.Immediate, "priority": fusion.Priority, "routine": fusion.Routine,
		}
		return func(n *yaml.Node) {
			var name string
			p.one(&name, is, append(slices.Sorted(maps.Keys(levels)), "mixed"))(n)
			if v, one := levels[name]; one {
				*to = &v
			}
		}
	}
	panic(fmt.Sprintf("scenario: nothing reads a %T", to))
}

func rates() map[string]float64 {
	return map[string]float64{"bit/s": 1, "kbit/s": 1e3, "Mbit/s": 1e6, "": 1}
}

// mistake returns what is wrong with a deed although each of its fields is right.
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
		p.wrong(n, "a timeline is a list: each event begins with \"- at:\"")
		return
	}
	last := time.Duration(0)
	for _, item := range n.Content {
		e := Event{Line: item.Line, At: -1}
		deeds := 0
		known := map[string]func(*yaml.Node){"at": p.moment(&e.At, 0, maxStory), "until": p.moment(&e.Until, 0, maxStory), "say": p.text(&e.Say), "check": p.text(&e.Check)}
		for name, read := range p.deeds() {
			known[name] = func(n *yaml.Node) {
				e.Deed = read(n)
				deeds++
			}
		}
		p.fields(item, "an event", known)
		switch {
		case item.Kind != yaml.MappingNode:
			continue
		case e.At < 0:
			p.wrong(item, "the event does not say when: at")
		case e.At < last:
			p.wrong(item, "the event is at %v, and stands behind one at %v: write them in their order", e.At, last)
		case e.Until != 0 && e.Until <= e.At:
			p.wrong(item, "the event ends before it begins")
		case deeds > 1:
			p.wrong(item, "one event is one thing: write a second one at the same time")
		case deeds == 0 && e.Say == "":
			p.wrong(item, "nothing happens; what can: %s", strings.Join(slices.Sorted(maps.Keys(p.deeds())), ", "))
		}
		last = max(last, e.At)
		p.s.Timeline = append(p.s.Timeline, e)
	}
}
