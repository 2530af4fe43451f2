package night

import (
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"
)

// tagPattern finds tags, such as 夜017 (night 017). A tag in an action's text identifies the action on any
// device. browser.js and the speech program have the same pattern.
var tagPattern = regexp.MustCompile(`夜[0-9]{3}`)

func tagOf(serial int) string { return fmt.Sprintf("夜%03d", serial) }

func tagsIn(text string) []string { return tagPattern.FindAllString(text, -1) }

// recorder writes a night's Log. It is safe for concurrent use.
type recorder struct {
	mu   sync.Mutex
	log  Log
	seen witnesses
}

func (r *recorder) withLog(change func(*Log)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.log)
}

// witness notes facts about the actions with these tags. Call it before the device answers the server.
func (r *recorder) witness(party string, f Fact, tags ...string) {
	r.addSighting(party, f, false, tags)
}

// witnessPassively is witness for a device that doesn't answer, or has answered already. The server may
// then know the fact first, and Judge allows for that.
func (r *recorder) witnessPassively(party string, f Fact, tags ...string) {
	r.addSighting(party, f, true, tags)
}

func (r *recorder) addSighting(party string, f Fact, passive bool, tags []string) {
	r.withLog(func(l *Log) {
		for _, tag := range tags {
			if _, known := r.seen[subject{tag, f}][party]; !known {
				s := Sighting{Tag: tag, Party: party, Fact: f, At: time.Now(), Passive: passive}
				l.Sightings = append(l.Sightings, s)
				r.seen.add(s)
			}
		}
	})
}

func (r *recorder) knows(tag, party string, f Fact) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.seen.knows(tag, party, f, time.Now())
}

func (r *recorder) addLook(look Look) {
	r.withLog(func(l *Log) { l.Looks = append(l.Looks, look) })
}

// accountsFor reports whether each intended recipient of the look's action is reached by now, or is shown
// as unreached by the look.
func (r *recorder) accountsFor(look Look) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	unnamed := func(p Party) bool { return !look.showsUnreached(p) }
	return !slices.ContainsFunc(r.log.Actions, func(a Action) bool {
		return a.Tag == look.Tag && !a.Ended && slices.ContainsFunc(r.seen.unreached(a, time.Now()), unnamed)
	})
}

// withdraw removes a person from the intended recipients of the actions with these tags.
func (r *recorder) withdraw(name string, tags []string) {
	r.withLog(func(l *Log) {
		for i, a := range l.Actions {
			if slices.Contains(tags, a.Tag) {
				l.Actions[i].Meant = slices.DeleteFunc(a.Meant, func(p Party) bool { return p.Name == name })
			}
		}
	})
}

// markEnded notes that an action was replaced or cancelled.
func (r *recorder) markEnded(tag string) {
	r.withLog(func(l *Log) {
		if i := slices.IndexFunc(l.Actions, func(a Action) bool { return a.Tag == tag }); i >= 0 {
			l.Actions[i].Ended = true
		}
	})
}

// outage notes that something is broken at some sites, and returns the function to call before it is mended.
func (r *recorder) outage(what string, sites ...*place) (markEnded func()) {
	var first int
	r.withLog(func(l *Log) {
		first = len(l.Outages)
		for _, s := range sites {
			l.Outages = append(l.Outages, Outage{Site: s.name, What: what, From: time.Now()})
		}
	})
	return func() {
		r.withLog(func(l *Log) {
			for i := range sites {
				l.Outages[first+i].To = time.Now()
			}
		})
	}
}
