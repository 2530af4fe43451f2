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

// Helpers such as p.text(&x) and p.oneOf(&x, …) return a function that reads a YAML node into x. p.fields
// calls one for each key of a mapping, and p.named walks a mapping whose keys are names. Mistakes are
// collected by p.errorf, and reading goes on.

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

// Parse reads a scenario. It returns the mistakes in the file as Problems. The entries of set, which may be
// nil, override the file's values.
func Parse(file []byte, set map[string]string) (*Scenario, error) {
	doc, err := document(file)
	if err != nil {
		return nil, err
	}
	p := &parser{scenario: &Scenario{Seed: 1, Pace: time.Second, Names: make(map[string]string)}}
	p.substituteValues(doc, set)
	parts := make(map[string]*yaml.Node)
	keep := func(key string) func(*yaml.Node) { return func(n *yaml.Node) { parts[key] = n } }
	p.fields(doc, "a scenario", map[string]func(*yaml.Node){
		"name": p.text(&p.scenario.Name), "title": p.text(&p.scenario.Title), "about": p.text(&p.scenario.About),
		"seed": p.seed, "pace": p.duration(&p.scenario.Pace, time.Second, 24*time.Hour),
		"sites": keep("sites"), "links": keep("links"), "groups": keep("groups"), "people": keep("people"), "timeline": keep("timeline"), "checks": keep("checks"),
		"values": func(*yaml.Node) {}, "figures": p.figures,
	})
	// Parts that others refer to are read first, whatever their order in the file is.
	for _, part := range []struct {
		key      string
		read     func(*yaml.Node)
		required bool
	}{{"sites", p.sites, true}, {"links", p.links, false}, {"groups", p.groups, false}, {"people", p.people, false}, {"timeline", p.timeline, true}, {"checks", p.checks, true}} {
		if n := parts[part.key]; n != nil {
			part.read(n)
		} else if part.required {
			p.errorf(doc, "there is no %q", part.key)
		}
	}
	if p.scenario.Name == "" {
		p.errorf(doc, "the scenario has no name")
	}
	if len(p.problems) > 0 {
		slices.SortStableFunc(p.problems, func(a, b Problem) int { return cmp.Compare(a.Line, b.Line) })
		return nil, p.problems
	}
	return p.scenario, nil
}

type parser struct {
	reader
	scenario *Scenario
}

func (p *parser) seed(n *yaml.Node) {
	v, err := strconv.ParseUint(n.Value, 10, 64)
	if err != nil {
		p.errorf(n, "%q is no seed: a whole number", n.Value)
	}
	p.scenario.Seed = v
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
	var all []string // read first, since a site may be under one that comes later
	p.named(n, "sites", func(name, _ *yaml.Node) { all = append(all, name.Value) })
	p.named(n, "sites", func(name, value *yaml.Node) {
		x := Site{Name: name.Value, Nodes: 1}
		p.fields(value, "a site", map[string]func(*yaml.Node){
			"nodes": p.nodes(&x.Nodes), "disk": p.boolean(&x.Disk), "under": p.oneOf(&x.Under, "site", all),
			"code": p.text(&x.Code), "clock": p.duration(&x.Clock, -24*time.Hour, 24*time.Hour),
		})
		p.scenario.Sites = append(p.scenario.Sites, x)
	})
	if len(p.scenario.Sites) > maxSites {
		p.errorf(n, "%d sites are more than the %d that one machine plays", len(p.scenario.Sites), maxSites)
	}
}

func (p *parser) nodes(to *int) func(*yaml.Node) {
	return func(n *yaml.Node) {
		p.count(to, 1, 5)(n)
		if *to%2 == 0 {
			p.errorf(n, "a site has 1, 3 or 5 nodes")
		}
	}
}

func (p *parser) links(n *yaml.Node) {
	linkByPair := make(map[string]string)
	p.named(n, "links", func(name, value *yaml.Node) {
		x := Link{Name: name.Value}
		var between []string
		kind, custom := "", link.Shape{Rate: -1} // a negative rate means that the file gives none
		p.fields(value, "a link", map[string]func(*yaml.Node){
			"between": p.someOf(&between, "site", p.scenario.siteNames()),
			"bearer":  p.oneOf(&kind, "bearer", strings.Split(joinKeys(Bearers()), ", ")),
			"rate":    p.number(&custom.Rate, rates()), "delay": p.duration(&custom.Delay, 0, 10*time.Second),
		})
		var known bool
		x.Bearer, known = Bearers()[kind]
		if custom.Rate >= 0 {
			x.Up, x.Down = custom, custom
		}
		switch {
		case len(between) != 2 || between[0] == between[1]:
			p.errorf(name, "link %q is between two sites: write between: [one, the other]", x.Name)
			return
		case kind == "":
			p.errorf(name, "link %q has no bearer", x.Name)
			return
		case known && x.By == "": // By is the server's bearer that plays this kind of link
			p.errorf(name, "links by %s (%s) cannot be played yet", kind, x.Title)
		}
		x.Between = [2]string{between[0], between[1]}
		pair := strings.Join(slices.Sorted(slices.Values(between)), "\x00") + x.By
		if other := linkByPair[pair]; other != "" {
			p.errorf(name, "links %q and %q tie the same sites by the same means: one of them is enough", other, x.Name)
		}
		linkByPair[pair] = x.Name
		p.scenario.Links = append(p.scenario.Links, x)
	})
}

func (p *parser) groups(n *yaml.Node) {
	p.named(n, "groups", func(name, value *yaml.Node) {
		x := Group{Name: name.Value}
		p.fields(value, "a group", map[string]func(*yaml.Node){"home": p.oneOf(&x.Home, "site", p.scenario.siteNames()), "with": p.someOf(&x.With, "site", p.scenario.siteNames())})
		if x.Home == "" || slices.Contains(x.With, x.Home) {
			p.errorf(name, "group %q has one site as its home, and is shared with others", x.Name)
		}
		p.scenario.Groups = append(p.scenario.Groups, x)
	})
}

func (p *parser) people(n *yaml.Node) {
	p.named(n, "people", func(name, value *yaml.Node) {
		x := Person{Name: name.Value}
		by := "console"
		p.fields(value, "a person", map[string]func(*yaml.Node){
			"at": p.oneOf(&x.At, "site", p.scenario.siteNames()), "group": p.oneOf(&x.Group, "group",
				p.scenario.groupNames()), "by": p.oneOf(&by, "device", []string{"console", "telephone"}),
			"away": p.boolean(&x.Away),
		})
		x.Phone = by == "telephone"
		if x.At == "" || (x.Group == "" && !x.Phone) {
			p.errorf(name, "%q is at a site, and in a group", x.Name)
		} else if x.Away && (!x.Phone || x.Group != "") {
			p.errorf(name, "%q can be away from a telephone that is in no group", x.Name)
		} else if x.Group != "" && !p.scenario.groupIsAt(x.Group, x.At) {
			p.errorf(name, "%q cannot be in %q: that group is not shared with %s", x.Name, x.Group, x.At)
		}
		p.scenario.People = append(p.scenario.People, x)
	})
	if len(p.scenario.People) > maxPeople {
		p.errorf(n, "%d people are more than the %d that one machine plays", len(p.scenario.People), maxPeople)
	}
}

// groupIsAt reports whether a site has a group.
func (s *Scenario) groupIsAt(group, site string) bool {
	return slices.ContainsFunc(s.Groups, func(g Group) bool { return g.Name == group && (g.Home == site || slices.Contains(g.With, site)) })
}

// figures reads which figures the report has.
func (p *parser) figures(n *yaml.Node) {
	p.named(n, "figures", func(name, value *yaml.Node) {
		if p.isFigure(name) {
			var reportName string
			p.text(&reportName)(value)
			p.scenario.Names[name.Value] = reportName
		}
	})
}

func (p *parser) isFigure(name *yaml.Node) bool {
	_, known := Figures()[name.Value]
	if !known {
		p.errorf(name, "no figure is called %q; there are: %s", name.Value, joinKeys(Figures()))
	}
	return known
}

func (p *parser) checks(n *yaml.Node) {
	p.named(n, "checks", func(name, value *yaml.Node) {
		c := Check{Line: name.Line, Figure: name.Value}
		if !p.isFigure(name) {
			return
		}
		// A bare number is both the upper and the lower limit. A prefix switches the other limit off.
		text, most, least := strings.TrimSpace(value.Value), true, true
		for word, otherLimit := range map[string]*bool{
			"at most": &least, "≤": &least, "<=": &least,
			"at least": &most, "≥": &most, ">=": &most,
		} {
			if rest, ok := strings.CutPrefix(text, word); ok {
				text = strings.TrimSpace(rest)
				*otherLimit = false
			}
		}
		v, err := strconv.ParseFloat(text, 64)
		if err != nil {
			p.errorf(value, "%q is no limit: write a number, \"at most 30\" or \"at least 5\"", value.Value)
			return
		}
		if most {
			c.Most = &v
		}
		if least {
			c.Least = &v
		}
		p.scenario.Checks = append(p.scenario.Checks, c)
	})
}
