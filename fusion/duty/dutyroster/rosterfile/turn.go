package rosterfile

import (
	"cmp"
	"regexp"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
)

// turn is a cell of people with all that its table says about it, whatever the layout.
type turn struct {
	roster, post       string
	people, telephones string
	// These may give its hours. The first that does counts, unless a person's own remark does.
	heading, shift, date string
	days                 []time.Time // nil: they weren't understood
}

func (s *sheetReader) readTurn(t turn) {
	if t.days == nil {
		return
	}
	roster := cmp.Or(t.roster, s.Name, s.place, s.site)
	if _, known := s.hoursIn(t.shift); !known && !wholeDay.MatchString(t.shift) {
		s.hint(RosterDoubt{Kind: "hours", Text: t.shift})
	}
	mentions := s.people.Mentions(s.withTeams(t.people))
	if t.telephones != "" {
		numbers, _ := input.Telephones(t.telephones)
		giveNumbers(mentions, numbers)
	}
	if mentions == nil {
		mentions = []Mention{{}} // the shift stays, as a gap
	}
	for _, m := range mentions {
		h, _ := s.hoursIn(m.Remark, m.label, t.heading, t.shift, t.date)
		if h.assumedFor != "" {
			s.hint(RosterDoubt{Kind: "assumed", Text: h.assumedFor})
		}
		s.add(roster, t.post, h.shiftsOn(t.days, t.date), s.identify(m, roster))
	}
}

// teamName matches 第一组, 2组 and A班.
var teamName = regexp.MustCompile(`第?(?:[一二三四五六七八九十]{1,2}|\d\d?|[A-Z])(?:值班)?[组班队]`)

func teamKey(name string) string { return teamFiller.ReplaceAllString(name, "") }

var teamFiller = regexp.MustCompile(`第|值班`)

// withTeams puts a team's members in the place of its name.
func (s *sheetReader) withTeams(cell string) string {
	if len(s.teams) == 0 {
		return cell
	}
	return teamName.ReplaceAllStringFunc(input.Plain(cell), func(name string) string {
		return cmp.Or(s.teams[teamKey(name)], name)
	})
}
