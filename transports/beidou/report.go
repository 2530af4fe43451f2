package beidou

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"
)

// readReport reads a location. In $BDDWR the card's number follows the type; $BDWAA has a frequency in
// between. Both continue with time, latitude, N or S, longitude, and E or W.
func readReport(s Sentence) (any, error) {
	cardField := 1
	if s.Name == "BDWAA" {
		cardField = 2
	}
	if len(s.Fields) < cardField+6 {
		return nil, fmt.Errorf("%w: %s has %d fields", ErrField, s.Name, len(s.Fields))
	}
	card, err := s.card(cardField)
	clock, clockErr := clockOf(string(s.Fields[cardField+1]))
	lat, latErr := degrees(string(s.Fields[cardField+2]), string(s.Fields[cardField+3]), "NS", 90)
	lon, lonErr := degrees(string(s.Fields[cardField+4]), string(s.Fields[cardField+5]), "EW", 180)
	if err := errors.Join(err, clockErr, latErr, lonErr); err != nil {
		return nil, err
	}
	r := Report{Card: card, Lat: lat, Lon: lon, Clock: clock}
	if s.Name == "BDDWR" {
		const typeField, accuracyField = 0, 11
		if string(s.Fields[typeField]) == "1" { // the terminal's own location
			r.Card = 0
		}
		r.Accuracy = 20 // metres, unless the accuracy field names the coarser class
		if len(s.Fields) > accuracyField && string(s.Fields[accuracyField]) == "1" {
			r.Accuracy = 100
		}
	}
	return r, nil
}

// clockOf reads a time as hhmmss.ss.
func clockOf(f string) (time.Duration, error) {
	v, err := strconv.ParseFloat(f, 64)
	if err != nil || len(f) < 6 || !(v >= 0 && v < 240000) {
		return 0, fmt.Errorf("%w: time %q", ErrField, f)
	}
	whole := int(v)
	h, m, sec := whole/10000, whole/100%100, whole%100
	if m > 59 || sec > 60 {
		return 0, fmt.Errorf("%w: time %q", ErrField, f)
	}
	return time.Duration(h)*time.Hour + time.Duration(m)*time.Minute + time.Duration(sec)*time.Second +
		time.Duration((v-float64(whole))*1000)*time.Millisecond, nil
}

// degrees reads an angle as ddmm.mmmm. directions is "NS" or "EW"; its second letter makes the angle negative.
func degrees(f, direction, directions string, limit float64) (float64, error) {
	v, err := strconv.ParseFloat(f, 64)
	validNumber := err == nil && v >= 0 // false for NaN too
	validDirection := len(direction) == 1 && (direction[0] == directions[0] || direction[0] == directions[1])
	if !validNumber || !validDirection {
		return 0, fmt.Errorf("%w: angle %q %q", ErrField, f, direction)
	}
	whole, minutes := math.Trunc(v/100), math.Mod(v, 100)
	out := whole + minutes/60
	if minutes >= 60 || out > limit {
		return 0, fmt.Errorf("%w: angle %q", ErrField, f)
	}
	if direction[0] == directions[1] {
		out = -out
	}
	return out, nil
}

// measuredAt returns when the position was measured: the reported time of day on the date nearest to now.
func (r Report) measuredAt(now time.Time) time.Time {
	midnight := now.UTC().Truncate(24 * time.Hour)
	at := midnight.Add(r.Clock)
	switch d := at.Sub(now); {
	case d > 12*time.Hour:
		at = at.Add(-24 * time.Hour)
	case d < -12*time.Hour:
		at = at.Add(24 * time.Hour)
	}
	return at
}
