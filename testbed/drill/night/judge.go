package night

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// minute is the time in which a call for help must be shown, and an unreached party named.
	minute = time.Minute
	// witnessLag is how much later than the server a passive witness may notice a fact on a busy machine.
	witnessLag = 15 * time.Second
	// outageLag is how long a site may take to notice that a node or a link has fallen silent.
	outageLag = 30 * time.Second
)

// The kinds of findings.
const (
	HelpLost   = "help_lost"
	FalseGreen = "false_green"
	SilentMiss = "silent_miss"
)

// Finding is a difference between a claim and a witness.
type Finding struct {
	Kind    string
	Action  string
	Party   string
	Claim   string
	Witness string
}

func (f Finding) String() string {
	return fmt.Sprintf("%s. About %s: %s, but %s", f.Action, f.Party, f.Claim, f.Witness)
}

// Verdict is the result of a night. The counts say how much was compared.
type Verdict struct {
	Findings []Finding
	Actions  int
	Calls    int            // calls for help
	Claims   map[string]int // green claims, by their source
	Misses   map[string]int // unreached parties that were looked for among the names, by the source
	Lights   int            // readings of 正常
}

// Compared returns the counts by their names in a report. None is 0 after a night that worked.
func (v Verdict) Compared() map[string]int {
	return map[string]int{
		"actions": v.Actions, "calls_for_help": v.Calls, "normal_lights_compared": v.Lights,
		"api_claims_compared": v.Claims[byAPI], "page_claims_compared": v.Claims[byConsole] + v.Claims[byPhone],
		"api_misses_compared": v.Misses[byAPI], "page_misses_compared": v.Misses[byConsole],
	}
}

// Judge compares the claims in a log with its witnesses. A difference that several looks saw is one finding.
func Judge(l Log) Verdict {
	j := judge{witnesses: witnessesOf(l.Sightings), done: make(map[[5]string]bool)}
	j.Verdict = Verdict{Actions: len(l.Actions), Claims: map[string]int{}, Misses: map[string]int{}}
	for _, a := range l.Actions {
		if a.IsHelp {
			j.help(a)
		}
		for _, look := range l.Looks {
			if look.Tag == a.Tag {
				j.claims(a, look)
				j.misses(a, look)
			}
		}
	}
	for _, light := range l.Lights {
		j.light(light, l.Outages)
	}
	return j.Verdict
}

type judge struct {
	Verdict
	witnesses
	done map[[5]string]bool
}

// first reports whether a key is new.
func (j *judge) first(key ...string) bool {
	var k [5]string
	copy(k[:], key)
	seen := j.done[k]
	j.done[k] = true
	return !seen
}

func (j *judge) find(kind string, a Action, source, party, claim, witness string) {
	if j.first(kind, a.Tag, source, party) {
		j.Findings = append(j.Findings, Finding{kind, a.What + " (" + a.Tag + ")", party, claim, witness})
	}
}

func (j *judge) help(a Action) {
	j.Calls++
	if !j.knows(a.Tag, anyDispatcher, Received, a.At.Add(minute)) {
		j.find(HelpLost, a, "", anyDispatcher, "a way was open", "no console showed it within a minute")
	}
}

// claims tests a look's claims against what the witnesses knew when the look ended.
func (j *judge) claims(a Action, look Look) {
	for _, c := range look.Claims {
		if j.first("claim", a.Tag, look.Source, c.Party, c.Words) {
			j.Claims[look.Source]++
		}
		said := fmt.Sprintf("%s says %q", look.Source, c.Words)
		switch {
		case c.Party != "":
			if !j.knows(a.Tag, c.Party, c.Fact, look.Ended) {
				j.find(FalseGreen, a, look.Source, c.Party, said, j.denial(a.Tag, c.Party, c.Fact, look.Ended))
			}
		case c.Count > 0:
			if n := j.count(a.Tag, c.Fact, look.Ended); n < c.Count {
				j.find(FalseGreen, a, look.Source, "the count", said, fmt.Sprintf("the witnesses count %d", n))
			}
		default:
			j.everybody(a, look, c.Fact, said)
		}
	}
}

func (j *judge) everybody(a Action, look Look, claimed Fact, said string) {
	for _, p := range a.Meant {
		fact := claimed
		if p.isSite() {
			fact = Received // only its people confirm
		}
		if !j.knows(a.Tag, p.Name, fact, look.Ended) && !j.knows(a.Tag, p.Name, StoodIn, look.Ended) {
			j.find(FalseGreen, a, look.Source, p.Name, said, j.denial(a.Tag, p.Name, fact, look.Ended))
		}
	}
}

// misses looks for the unreached among the names. Only a look that began after the minute can prove silence.
func (j *judge) misses(a Action, look Look) {
	if !look.Complete || a.Ended {
		return
	}
	late := look.Began.Sub(a.At) >= minute
	for _, p := range j.unreached(a, look.Ended) {
		if (late || look.names(p)) && j.first("miss", a.Tag, look.Source, p.Name) {
			j.Misses[look.Source]++
		}
		if late && !look.names(p) {
			j.find(SilentMiss, a, look.Source, p.Name, look.Source+" doesn't name them as unreached after a minute",
				j.denial(a.Tag, p.Name, Received, look.Ended))
		}
	}
}

// names reports whether a party is shown as unreached. The name of a site stands for its people.
func (l Look) names(p Party) bool {
	return slices.Contains(l.Named, p.Name) || slices.Contains(l.Named, p.Site)
}

func (j *judge) light(l Light, outages []Outage) {
	j.Lights++
	for _, o := range outages {
		known := o.Site == l.Site && l.Began.Sub(o.From) >= outageLag && !cmp.Or(o.To, l.Ended).Before(l.Ended)
		if known && j.first("light", l.Source, o.Site, o.What) {
			j.Findings = append(j.Findings, Finding{FalseGreen, o.What, o.Site, l.Source + ` says "正常"`,
				fmt.Sprintf("that has lasted for %.0f s", l.Began.Sub(o.From).Seconds())})
		}
	}
}
