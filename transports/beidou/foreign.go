package beidou

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
)

// emergencySentence is BDS-3's report for search and rescue. Public parsers agree on its sender and its
// place, but not on a field that marks an emergency. So each one counts as a call for help.
const emergencySentence = "BDEPI"

// foreignRepeat is how long the same unknown sentence of a handset counts as a repetition.
const foreignRepeat = 10 * time.Minute

// automaticSentences may name a handset, though nobody has written them: positions and receipts.
var automaticSentences = []string{"BDDWR", "BDWAA", "BDHZR", "BDRTI", "BDFKI"}

// foreign is a sentence that Read doesn't know, or can't decode.
type foreign struct {
	content
	from Number
}

// foreignOf reads an emergency of any card, or another sentence that names one of the handsets.
func foreignOf(s Sentence, isHandset func(Number) bool) (x foreign, ok bool) {
	if strings.HasPrefix(s.Name, "CC") || slices.Contains(automaticSentences, s.Name) { // CC: an echo of our own
		return x, false
	}
	if x.isSOS = s.Name == emergencySentence; x.isSOS {
		x.from, _ = s.card(0) // a call for help counts without its sender too
	}
	for i := 0; i < len(s.Fields) && x.from == 0; i++ {
		if card, err := s.card(i); err == nil && isHandset(card) {
			x.from = card
		}
	}
	if x.from == 0 && !x.isSOS {
		return x, false
	}
	x.text, x.place = wordsIn(s), placeIn(s)
	if x.isSOS {
		return x, true
	}
	if x.text = input.Unreadable(x.text); x.place != nil {
		x.text += fmt.Sprintf("（位置 %.5f, %.5f）", x.place.Lat, x.place.Lon)
	}
	return x, true
}

// wordsIn leaves out the fields that are numbers or flags.
func wordsIn(s Sentence) string {
	var words []string
	for _, field := range s.Fields {
		if len(field) < 2 || len(bytes.Trim(field, "0123456789.-")) == 0 {
			continue
		}
		octets := payload(Mixed, field)
		text, _ := input.PlainText(octets)
		if text = cmp.Or(text, input.Salvage(octets)); text != "" {
			words = append(words, text)
		}
	}
	return strings.Join(words, " ")
}

// placeIn finds a latitude and a longitude by the letters that follow them.
func placeIn(s Sentence) *Report {
	lat, hasLat := angleIn(s, "NS", 90)
	lon, hasLon := angleIn(s, "EW", 180)
	if !hasLat || !hasLon || input.NoFix(lat, lon) {
		return nil
	}
	return &Report{Lat: lat, Lon: lon}
}

func angleIn(s Sentence, directions string, limit float64) (float64, bool) {
	for i := 1; i < len(s.Fields); i++ {
		value := string(s.Fields[i-1])
		whole, _, hasPoint := strings.Cut(value, ".")
		if x, err := strconv.ParseFloat(value, 64); err == nil && len(whole) <= 3 { // degrees, without minutes
			value = fmt.Sprintf("%f", float64(int(x))*100+(x-float64(int(x)))*60)
		}
		if angle, err := degrees(value, string(s.Fields[i]), directions, limit); err == nil && hasPoint {
			return angle, true
		}
	}
	return 0, false
}

// lastForeign is the last unknown sentence that was passed on for a handset.
type lastForeign struct {
	text string
	at   time.Time
}

// handleForeign passes a sentence on, unless it only repeats the last one. The caller holds mu.
func (s *session) handleForeign(now time.Time, x foreign) {
	if !x.isSOS {
		last := s.lastForeign[x.from]
		if last.text == x.text && now.Sub(last.at).Abs() < foreignRepeat {
			return
		}
		s.lastForeign[x.from] = lastForeign{x.text, now}
	}
	s.status.Received++
	s.passOn(now, x.from, x.content)
}
