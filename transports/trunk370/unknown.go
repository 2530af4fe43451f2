package trunk370

import (
	"maps"
	"strings"
	"time"
	"unicode"

	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// A radio's unreadable packets of one size to one address are a series, since telemetry has the same size each time.
// Only new Chinese words pass in any number: other characters may be readings, or form by chance.
const (
	passedOfSeries   = 3
	seriesEndsAfter  = time.Hour       // without a packet
	repetitionWithin = 5 * time.Minute // for a packet with the same words
	maxSeries        = 4096            // of a slot; the packets of further ones are all passed on
)

// wordsOfUnknown returns what can be read of a packet that a person may have sent. s.mu is held.
func (s *slot) wordsOfUnknown(p dmr.Packet) (text string, ok bool) {
	data, ok := dmr.UnknownData(p)
	if !ok {
		return "", false
	}
	if text, ok := input.PlainText(data); ok && p.Format != dmr.Proprietary {
		return text, true
	}
	words := input.Salvage(data)
	isNews := s.unreadable.add(seriesKey{p.Address, len(data)}, words, time.Now())
	return input.Unreadable(words), isNews || help.MayBe(words)
}

func hasChinese(words string) bool {
	return strings.ContainsFunc(words, func(r rune) bool { return unicode.Is(unicode.Han, r) })
}

type seriesKey struct {
	dmr.Address
	octets int
}

type series struct {
	last   time.Time
	words  string // of the last packet
	passed int
}

// unreadableSeries gathers packets that may be automatic. Its zero value is empty.
type unreadableSeries struct{ open map[seriesKey]series }

// add notes a packet, and reports whether a human should see it.
func (u *unreadableSeries) add(k seriesKey, words string, now time.Time) (isNews bool) {
	if u.open == nil {
		u.open = make(map[seriesKey]series)
	}
	maps.DeleteFunc(u.open, func(_ seriesKey, x series) bool { return now.Sub(x.last) > seriesEndsAfter })
	x, known := u.open[k]
	repeats := known && x.words == words && now.Sub(x.last) <= repetitionWithin
	if isNews = !repeats && (x.passed < passedOfSeries || (x.words != words && hasChinese(words))); isNews {
		x.passed++
	}
	if known || len(u.open) < maxSeries {
		u.open[k] = series{now, words, x.passed}
	}
	return isNews
}
