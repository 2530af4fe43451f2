package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/testbed/fault/link"
)

// A scenario has limits because all of it runs on one machine.
const (
	maxSites  = 12
	maxPeople = 64
	maxStory  = 30 * 24 * time.Hour
)

func document(file []byte) (*yaml.Node, error) {
	doc, err := yamlfile.Parse(file)
	if err == nil && doc == nil {
		err = errors.New("the file is empty")
	}
	if err == nil {
		err = yamlfile.Tidy(doc)
	}
	if err != nil {
		return nil, fmt.Errorf("scenario: %w", err)
	}
	return doc, nil
}

// Parse reads a scenario. It returns the mistakes in the file as Problems. Set replaces some of the file's
// values; it may be nil.
func Parse(file []byte, set map[string]string) (*Scenario, error) {
	doc, err := document(file)
	if err != nil {
		return nil, err
	}
	p := &parser{s: &Scenario{Seed: 1, Pace: time.Second, Names: make(map[string]string)}}
	p.fill(doc, set)
	parts := make(map[string]*yaml.Node)
	keep := func(key string) func(*yaml.Node) { return func(n *yaml.Node) { parts[key] = n } }
	p.fields(doc, "a scenario", map[string]func(*yaml.Node){
		"name": p.text(&p.s.Name), "title": p.text(&p.s.Title), "about": p.text(&p.s.About), "seed": p.seed, "pace": p.moment(&p.s.Pace, time.Second, 24*time.Hour),
		"sites": keep("sites"), "links": keep("links"), "groups": keep("groups"), "people": keep("people"), "timeline": keep("timeline"), "checks": keep("checks"),
		"values": func(*yaml.Node) {}, "figures": p.figures,
	})
	// Parts that others refer to are read first, whatever their order in the file is.
	for _, part := range []struct {
		key  string
		read func(*yaml.Node)
		must bool
	}{{"sites", p.sites, true}, {"links", p.links, false}, {"groups", p.groups, false}, {"people", p.people, false}, {"timeline", p.timeline, true}, {"checks", p.checks, true}} {
		if n := parts[part.key]; n != nil {
			part.read(n)
		} else if part.must {
			p.wrong(doc, "there is no %q", part.key)
		}
	}
	if p.s.Name == "" {
		p.wrong(doc, "the scenario has no name")
	}
	if len(p.problems) > 0 {
		slices.SortStableFunc(p.problems, func(a, b Problem) int { return cmp.Compare(a.Line, b.Line) })
		return nil, p.problems
	}
	return p.s, nil
}

type parser struct {
	reader
	s *Scenario
}

func (p *parser) seed(n *yaml.Node) {
	v, err := strconv.ParseUint(n.Value, 10, 64)
	if err != nil {
		p.wrong(n, "%q is no seed: a whole number", n.Value)
	}
	p.s.Seed = v
}

func names[T any](list []T, name func(T) string) []string {
	var out []string
	for _, x := range list {
		out = append(out, name(x))
	}
	return out
}

func (s *Scenario) siteNames() []string { return names(s.Sites, func(x Site) string { return x.Name }) }
func (s *Scenario) linkNames() []string { return names(s.Links, func(x Link) string { return x.Name }) }
func (s *Scenario) groupNames() []string {
	return names(s.Groups, func(x Group) string { return x.Name })
}
func (s *Scenario) peopleNames() []string {
	return names(s.People, func(x Person) string { return x.Name })
}

func (p *parser) sites(n *yaml.Node) {
	var all []string
	p.named(n, "sites", func(name, _ *yaml.Node) { all = append(all, name.Value) })
	p.named(n, "sites", func(name, value *yaml.Node) {
		x := Site{Name: name.Value, Nodes: 1}
		p.fields(value, "a site", map[string]func(*yaml.Node){
			"nodes": p.nodes(&x.Nodes), "disk": p.yes(&x.Disk), "under": p.one(&x.Under, "site", all), "code": p.text(&x.Code), "clock": p.moment(&x.Clock, -24*time.Hour, 24*time.Hour),
		})
		p.s.Sites = append(p.s.Sites, x)
	})
	if len(p.s.Sites) > maxSites {
		p.wrong(n, "%d sites are more than the %d that one machine plays", len(p.s.Sites), maxSites)
	}
}

func (p *parser) nodes(to *int) func(*yaml.Node) {
	return func(n *yaml.Node) {
		if p.count(to, 1, 5)(n); *to%2 == 0 {
			p.wrong(n, "a site has 1, 3 or 5 nodes")
		}
	}
}

func (p *parser) links(n *yaml.Node) {
	tied := make(map[string]string)
	p.named(n, "links", func(name, value *yaml.Node) {
		x := Link{Name: name.Value}
		var between []string
		kind, own := "", link.Shape{Rate: -1}
		p.fields(value, "a link", map[string]func(*yaml.Node){
			"between": p.some(&between, "site", p.s.siteNames()), "bearer": p.one(&kind, "bearer", strings.Split(keys(Bearers()), ", ")),
			"rate": p.number(&own.Rate, rates()), "delay": p.moment(&own.Delay, 0, 10*time.Second),
		})
		var known bool
		if x.Bearer, known = Bearers()[kind]; own.Rate >= 0 {
			x.Up, x.Down = own, own
		}
		switch {
		case len(between) != 2 || between[0] == between[1]:
			p.wrong(name, "link %q is between two sites: write between: [one, the other]", x.Name)
			return
		case kind == "":
			p.wrong(name, "link %q has no bearer", x.Name)
			return
		case known && x.By == "":
			p.wrong(name, "links by %s (%s) cannot be played yet", kind, x.Title)
		}
		x.Between = [2]string{between[0], between[1]}
		pair := strings.Join(slices.Sorted(slices.Values(between)), "\x00") + x.By
		if other := tied[pair]; other != "" {
			p.wrong(name, "links %q and %q tie the same sites by the same means: one of them is enough", other, x.Name)
		}
		tied[pair] = x.Name
		p.s.Links = append(p.s.Links, x)
	})
}

func (p *parser) groups(n *yaml.Node) {
	p.named(n, "groups", func(name, value *yaml.Node) {
		x := Group{Name: name.Value}
		p.fields(value, "a group", map[string]func(*yaml.Node){"home": p.one(&x.Home, "site", p.s.siteNames()), "with": p.some(&x.With, "site", p.s.siteNames())})
		if x.Home == "" || slices.Contains(x.With, x.Home) {
			p.wrong(name, "group %q has one site as its home, and is shared with others", x.Name)
		}
		p.s.Groups = append(p.s.Groups, x)
	})
}

func (p *parser) people(n *yaml.Node) {
	p.named(n, "people", func(name, value *yaml.Node) {
		x := Person{Name: name.Value}
		by := "console"
		p.fields(value, "a person", map[string]func(*yaml.Node){
			"at": p.one(&x.At, "site", p.s.siteNames()), "group": p.one(&x.Group, "group", p.s.groupNames()), "by": p.one(&by, "device", []string{"console", "telephone"}),
			"away": p.yes(&x.Away),
		})
		x.Phone = by == "telephone"
		if x.At == "" || x.Group == "" && !x.Phone {
			p.wrong(name, "%q is at a site, and in a group", x.Name)
		} else if x.Away && (!x.Phone || x.Group != "") {
			p.wrong(name, "%q can be away from a telephone that is in no group", x.Name)
		} else if x.Group != "" && !p.s.has(x.Group, x.At) {
			p.wrong(name, "%q cannot be in %q: that group is not shared with %s", x.Name, x.Group, x.At)
		}
		p.s.People = append(p.s.People, x)
	})
	if len(p.s.People) > maxPeople {
		p.wrong(n, "%d people are more than the %d that one machine plays", len(p.s.People), maxPeople)
	}
}

// has reports whether a site has a group.
func (s *Scenario) has(group, site string) bool {
	return slices.ContainsFunc(s.Groups, func(g Group) bool { return g.Name == group && (g.Home == site || slices.Contains(g.With, site)) })
}

// figures reads which figures the report has.
func (p *parser) figures(n *yaml.Node) {
	p.named(n, "figures", func(name, value *yaml.Node) {
		if called := ""; p.isFigure(name) {
			p.text(&called)(value)
			p.s.Names[name.Value] = called
		}
	})
}

func (p *parser) isFigure(name *yaml.Node) bool {
	_, known := Figures()[name.Value]
	if !known {
		p.wrong(name, "no figure is called %q; there are: %s", name.Value, keys(Figures()))
	}
	return known
}

func (p *parser) checks(n *yaml.Node) {
	p.named(n, "checks", func(name, value *yaml.Node) {
		c := Check{Line: name.Line, Figure: name.Value}
		if !p.isFigure(name) {
			return
		}
		text, most, least := strings.TrimSpace(value.Value), true, true
		for word, side := range map[string]*bool{"at most": &least, "≤": &least, "<=": &least, "at least": &most, "≥": &most, ">=": &most} {
			if rest, ok := strings.CutPrefix(text, word); ok {
				text, *side = strings.TrimSpace(rest), false
			}
		}
		v, err := strconv.ParseFloat(text, 64)
		if err != nil {
			p.wrong(value, "%q is no limit: write a number, \"at most 30\" or \"at least 5\"", value.Value)
			return
		}
		if most {
			c.Most = &v
		}
		if least {
			c.Least = &v
		}
		p.s.Checks = append(p.s.Checks, c)
	})
}
