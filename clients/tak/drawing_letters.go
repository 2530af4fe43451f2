package tak

import (
	"context"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// letter is one message about a drawing.
type letter struct {
	text string
	to   []reader
}

type letters []letter

// add joins groups that get the same text, so that a member of several reads it once.
func (all *letters) add(r reader, text string) {
	for i, l := range *all {
		if r.Group != 0 && l.to[0].Group != 0 && l.text == text && l.to[0].Marked == r.Marked {
			(*all)[i].to = append(l.to, r)
			return
		}
	}
	*all = append(*all, letter{text, []reader{r}})
}

// post returns the readers whose letters were accepted, and those of them whose letters the record has.
func (s *session) post(ctx context.Context, all letters) (accepted, stored []reader) {
	for _, l := range all {
		var to []fusion.Number
		for _, r := range l.to {
			if !isDutyRoom(r) {
				to = append(to, numberOfReader(r))
			}
		}
		held, err := s.account.Tell(ctx, to, l.text, !l.to[0].Marked && s.picture.Load().Exercise != "")
		if s.sayOutcome(l.text, held, err); err != nil {
			continue
		}
		if accepted = append(accepted, l.to...); !held {
			stored = append(stored, l.to...)
		}
	}
	return accepted, stored
}

// reaches reports whether the device may still write to a reader.
func (p *Picture) reaches(r reader) bool {
	return r.Group == 0 ||
		slices.ContainsFunc(p.Groups, func(g Group) bool { return g.Number == r.Group && (g.Member || !p.Guest) })
}

func (p *Picture) namesOf(readers []reader) string {
	var names []string
	for _, r := range readers {
		names = append(names, p.nameOf(r))
	}
	return strings.Join(slices.Compact(names), "、")
}

func (p *Picture) nameOf(r reader) string {
	group := slices.IndexFunc(p.Groups, func(g Group) bool { return g.Number == r.Group })
	unit := slices.IndexFunc(p.Units, func(u Unit) bool { return u.Key == KeyOf(r.Person) })
	switch {
	case isDutyRoom(r):
		return nameDutyRoom
	case group >= 0:
		return "“" + p.Groups[group].Name + "”"
	case r.Group != 0:
		return nameLostGroup
	case unit >= 0:
		return p.Units[unit].Name
	}
	return nameChosen
}
