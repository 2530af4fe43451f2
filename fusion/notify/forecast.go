package notify

import (
	"cmp"
	"math"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion/state"
)

// Forecast says whom a notice wouldn't reach now, as far as this node's gateways show.
type Forecast struct {
	Unreachable int `json:"unreachable"` // how many people it wouldn't reach
	// Unreached are the first of those people, each with the obstacle.
	Unreached []state.Recipient `json:"unreached,omitempty"`
	NoSpeech  bool              `json:"no_speech,omitempty"` // only a recording can be played in calls
	Calls     CallForecast      `json:"calls,omitzero"`      // how long the calls would take
}

// maxForecast limits the people whom a Forecast names.
const maxForecast = 50

// Forecast checks which of a notice's recipients can be reached, before it is sent.
func (s *Sender) Forecast(v *state.View, n state.Notice) (f Forecast, err error) {
	f.NoSpeech = s.noSpeech()
	people, err := Choose(v, n, s.cfg, s.deps.Now())
	cfg, rulesErr := s.cfg.forNotice(v, n.ID)
	rules, err := cfg.rulesOf(n.Kind), cmp.Or(err, rulesErr)
	var called, outside int
	for i := 0; i < len(people) && err == nil; i++ {
		p := &person{Recipient: people[i]}
		err = p.loadContact(v)
		pageConnected := !p.Unit.InBook() && s.deps.Listening(p.Unit) // InBook: only in the address book
		inWriting, numbers := pageConnected || len(s.gatewaysTo(n, p)) > 0, s.telephones(n.Exercise, p)
		if p.Rule != 0 && len(numbers) > 0 && (mustConfirm(p.Recipient, rules) || !inWriting) {
			if called++; numbers[0] != ownExtension {
				outside++
			}
		}
		if inWriting {
			continue
		}
		p.Unreachable = s.obstacleWithoutTexts(p, len(numbers))
		if p.Unreachable == "" { // a call will be made
			continue
		}
		f.Unreachable++
		if len(f.Unreached) < maxForecast {
			f.Unreached = append(f.Unreached, p.Recipient)
		}
	}
	if err == nil {
		f.Calls, err = s.forecastCalls(v, n, called, outside)
	}
	return f, err
}

// The parts of a call that is answered.
const (
	usualRinging = 15 * time.Second
	perCharacter = 250 * time.Millisecond
	promptAndKey = 10 * time.Second
)

// CallForecast says how long it takes to ring everybody once who must confirm, or whom only a call reaches.
type CallForecast struct {
	People int `json:"people"`           // how many must be rung
	Lines  int `json:"lines"`            // at once, as other calls leave them now
	Others int `json:"others,omitempty"` // people whom other lists still call
	// Minutes counts from the first call, if all answer. It is 0 while no line is free.
	Minutes int `json:"minutes"`
}

// forecastCalls estimates how long it takes to call so many people, if other lists take turns with this one.
// outside counts those of them who are called on a mobile, and so need an outside line.
func (s *Sender) forecastCalls(v *state.View, n state.Notice, people, outside int) (CallForecast, error) {
	if people == 0 || s.cfg.Lines == 0 || s.deps.Means.Caller == nil {
		return CallForecast{}, nil
	}
	others, err := peopleToCall(v)
	f := CallForecast{People: people, Lines: s.cfg.Lines, Others: others}
	if outside > 0 && s.deps.Means.OutsideLines != nil {
		f.Lines = max(0, min(f.Lines, s.deps.Means.OutsideLines()))
	}
	if f.Lines > 0 {
		turns := max(float64(people)/float64(s.cfg.Lines), float64(outside)/float64(f.Lines)) +
			float64(min(others, people))/float64(f.Lines)
		call := usualRinging + perCharacter*time.Duration(utf8.RuneCountInString(SpokenText(n, 0))) + promptAndKey
		f.Minutes = int(math.Ceil(math.Ceil(turns) * call.Minutes()))
	}
	return f, err
}

// peopleToCall counts this site's people on the call lists of all open notices.
func peopleToCall(v *state.View) (n int, err error) {
	site, siteErr := v.Site()
	ids, err := v.OpenNotices()
	for i := 0; i < len(ids) && err == nil; i++ {
		var tallies []state.SiteTally
		tallies, err = v.NoticeSites(ids[i])
		for _, t := range tallies {
			if t.Site == site.Number {
				n += t.ToCall
			}
		}
	}
	return n, cmp.Or(siteErr, err)
}
