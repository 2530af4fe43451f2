package agree

import (
	"cmp"
	"slices"
)

// The two sites, as indexes.
const (
	county = iota
	township
)

// The kinds of rows, in the API's words.
const (
	sos        = "sos"
	plea       = "plea"
	casualties = "casualties"
	support    = "support"
	text       = "text"
	report     = "report"
	said       = "said"
	callOff    = "call_off"
)

func rank(kind string) int {
	return slices.Index([]string{sos, plea, casualties, support, text, report, said}, kind)
}

// part is one thing that has come to a site.
type part struct {
	kind, words string
	unread      bool // nobody at this site has read it
	over        bool
	sounds      bool // an untaken alert has its words
}

func (p part) isGrave() bool { return rank(p.kind) <= rank(support) }
func (p part) isOwed() bool  { return !p.over || (p.unread && p.kind != said) }

// matter is what one site owes about one subject. It is open while it has parts.
type matter struct {
	parts []part
	taker string
	safe  bool

	seen           bool // somebody at this site has taken or read its latest call for help
	endedElsewhere bool
}

func (m *matter) has(test func(part) bool) bool { return slices.ContainsFunc(m.parts, test) }
func (m *matter) isOpen() bool                  { return len(m.parts) > 0 }
func (m *matter) isLive() bool                  { return m.has(func(p part) bool { return !p.over }) }
func (m *matter) sounds() bool                  { return m.has(func(p part) bool { return p.sounds }) }

// awaitsReader reports whether the other site has ended the matter before anybody here saw all of it.
func (m *matter) awaitsReader() bool {
	return m.endedElsewhere && (!m.seen || m.has(func(p part) bool { return p.unread }))
}

// kind is that of the gravest part which isn't over, or else of the gravest of all.
func (m *matter) kind() string {
	isLive := m.isLive()
	owed := slices.DeleteFunc(slices.Clone(m.parts), func(p part) bool { return isLive && p.over })
	return slices.MinFunc(owed, func(a, b part) int { return cmp.Compare(rank(a.kind), rank(b.kind)) }).kind
}

// shownTaker is empty while the matter waits.
func (m *matter) shownTaker() string {
	if m.sounds() {
		return ""
	}
	return m.taker
}

func (m *matter) add(p part) {
	if p.isGrave() {
		if m.endedElsewhere { // the new call takes along only what is unread
			*m = matter{parts: slices.DeleteFunc(m.parts, func(p part) bool { return !p.unread })}
		}
		m.seen = false
	}
	if p.kind != said || m.has(part.isGrave) {
		m.parts, m.safe = append(m.parts, p), m.safe && !p.isGrave()
	}
}

// take notes a taking at either site. The first taker stays, unless the matter was waiting again.
func (m *matter) take(user string) {
	if m.isLive() && m.shownTaker() == "" {
		m.taker = user
	}
	for i := range m.parts {
		m.parts[i].sounds = false
	}
}

func (m *matter) read() {
	for i := range m.parts {
		m.parts[i].unread = false
	}
	m.seen = true
	m.settle()
}

func (m *matter) end() {
	for i := range m.parts {
		m.parts[i].over = true
	}
	m.settle()
}

// settle leaves only the unread texts when the danger is over and everybody has read of it.
func (m *matter) settle() {
	if !m.awaitsReader() && !m.has(func(p part) bool { return p.isGrave() && p.isOwed() }) {
		*m = matter{parts: slices.DeleteFunc(m.parts, func(p part) bool { return !p.isOwed() })}
	}
}

// subject is a person, an incident or an order. Its mark is in its name and in all its words, and so finds its rows.
type subject struct {
	mark    string
	home    int
	person  *user // nil unless it is a person
	matters [2]matter
	results [2][]string // that each site must keep
	order   [2]*account // nil at a site without a row for the order

	workedAt [2]bool // since the link was cut
	spoiled  bool    // a fault was counted, so the model no longer knows what the sites have
	story    []string
}

// account is one site's list of an order.
type account struct {
	answered    map[*user]bool // by all who are listed
	undelivered bool           // it is called off, and the other site doesn't know yet
}

// model is all that is owed.
type model struct {
	subjects []*subject
	isCut    bool
	onItsWay []func()
}

// tell lets the other site learn something, when the link allows it.
func (m *model) tell(news func()) {
	if m.isCut {
		m.onItsWay = append(m.onItsWay, news)
	} else {
		news()
	}
}

// both changes a subject's matter at one site, and then at the other.
func (m *model) both(s *subject, at int, change func(*matter)) {
	change(&s.matters[at])
	m.tell(func() { change(&s.matters[1-at]) })
}

func (m *model) heal() {
	for _, news := range m.onItsWay {
		news()
	}
	m.isCut, m.onItsWay = false, nil
	for _, s := range m.subjects {
		s.workedAt = [2]bool{}
	}
}

// come files something at its subject's own site. What risks a life climbs, and a shared group carries any text.
func (m *model) come(s *subject, kind, words string, inGroup bool) {
	p := part{kind: kind, words: words, unread: kind != sos}
	p.sounds, p.over = p.isGrave(), !p.isGrave()
	s.matters[s.home].add(p)
	if s.home == county || !(p.sounds || inGroup) {
		return
	}
	// An alert is read wherever it is taken, but news of casualties only at the site itself.
	if p.unread = inGroup || kind == casualties; kind == support {
		p.kind = plea
	}
	m.tell(func() { s.matters[county].add(p) })
}

func (m *model) take(s *subject, by *user) {
	if s.matters[by.site].isLive() {
		m.both(s, by.site, func(x *matter) { x.take(by.name) })
	}
	s.matters[by.site].read()
}

func (m *model) pass(s *subject, to *user) {
	m.both(s, to.site, func(x *matter) {
		if x.isLive() {
			x.taker = to.name
		}
	})
	s.matters[to.site].seen = true
}

// ending is one dispatcher's end of a matter.
type ending struct {
	by     *user
	result string
}

// end is for one dispatcher, or for several who end a matter at the same moment.
func (m *model) end(s *subject, endings ...ending) {
	for _, e := range endings {
		m.take(s, e.by)
	}
	at := endings[0].by.site
	keep := func(site int) {
		for _, e := range endings {
			s.results[site] = append(s.results[site], e.result)
		}
		s.matters[site].end()
	}
	keep(at)
	m.tell(func() {
		if s.matters[1-at].isLive() {
			s.matters[1-at].endedElsewhere = endings[len(endings)-1].by.site == at
			keep(1 - at)
		}
	})
}

func (m *model) saySafe(s *subject) { m.both(s, s.home, func(x *matter) { x.safe = x.isLive() }) }

func (m *model) handOver(from, to *user) {
	for _, s := range m.subjects {
		if x := &s.matters[from.site]; x.taker == from.name {
			if x.taker = to.name; x.isLive() {
				m.pass(s, to)
			}
		}
	}
}

// confirm notes an answer to an order. The county lists the township's people too.
func (m *model) confirm(s *subject, u *user) {
	s.order[u.site].answered[u] = true
	above := s.order[county]
	m.tell(func() { above.answered[u] = true })
}

// callOff ends an order of the county, which owes the call-off until the township has it.
func (m *model) callOff(s *subject) {
	s.order[county].undelivered = true
	m.tell(func() { s.order = [2]*account{} })
}
