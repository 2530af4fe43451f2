package dense

import (
	"bytes"
	"encoding/hex"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	nearMillis = 1 << 32 // seven weeks
	minHex     = 16      // digits; the text coder does better with fewer
)

type writer struct {
	code
	texts []string
}

// Write adds a CBOR value to p, and returns its coded texts, which must follow p's octets.
func Write(p *bits.Packer, ctx Context, coder Coder, data []byte) ([]byte, error) {
	w := writer{code: newCode(p, ctx)}
	v, canonical := parse(data)
	if !canonical {
		return nil, ErrMalformed
	}
	if w.value(v, 0); w.Bad {
		return nil, ErrMalformed
	}
	if len(w.texts) == 0 {
		return nil, nil
	}
	return coder.Encode(strings.Join(w.texts, textSeparator))
}

func parse(data []byte) (v any, canonical bool) {
	if len(data) > maxOctets || cbor.Unmarshal(data, &v) != nil {
		return nil, false
	}
	again, err := command.Marshal(v)
	return v, err == nil && bytes.Equal(again, data)
}

func (w *writer) value(v any, depth int) {
	if w.Bad = w.Bad || depth > maxDepth; w.Bad {
		return
	}
	if i := slices.IndexFunc(w.known, func(x any) bool { return reflect.DeepEqual(x, v) }); i >= 0 {
		w.kind(knownKind)
		w.index(i)
		return
	}
	k, write := w.choose(v, depth+1)
	if write == nil {
		data, err := command.Marshal(v)
		k, write, w.Bad = rawKind, func() { w.octets(data) }, err != nil
	}
	w.kind(k)
	write()
	w.learn(k, v)
}

// choose returns how a value is written. The function is nil if only rawKind fits.
func (w *writer) choose(v any, depth int) (kind, func()) {
	switch v := v.(type) {
	case uint64:
		return w.chooseNumber(v)
	case float64:
		return w.chooseDecimal(v)
	case string:
		if b, _ := hex.DecodeString(v); len(v) >= minHex && hex.EncodeToString(b) == v {
			return hexKind, func() { w.octets(b) }
		}
		return textKind, func() {
			w.length(strings.Count(v, textSeparator))
			w.texts = append(w.texts, v)
		}
	case []byte:
		if inner, canonical := parse(v); canonical {
			return nestedKind, func() { w.value(inner, depth) }
		}
		return bytesKind, func() { w.octets(v) }
	case []any:
		return arrayKind, func() {
			w.length(len(v))
			for _, x := range v {
				w.value(x, depth)
			}
		}
	case map[any]any:
		return w.chooseMap(v, depth)
	}
	return rawKind, nil
}

// chooseNumber writes a number as its distance from Context.At (in ms or seconds) or from a base, if it is near one.
func (w *writer) chooseNumber(v uint64) (kind, func()) {
	near := func(d, limit int64) bool { return v > nearMillis/1000 && -limit < d && d < limit }
	if d := int64(v) - w.At; near(d, nearMillis) {
		return millisKind, func() { w.signed(d) }
	}
	if d := int64(v) - w.At/1000; near(d, nearMillis/1000) {
		return secondsKind, func() { w.signed(d) }
	}
	for i, base := range w.Bases {
		if v >= base && v-base < 1<<baseBits {
			return basedKind, func() { w.bits(uint64(i)<<baseBits|(v-base), 1+baseBits) }
		}
	}
	return numberKind, func() { w.number(v) }
}

// chooseDecimal writes 28.4515 as the digits 284515 with 4 places, if that restores the value exactly. Restoring takes
// a single division, which gives the same result on every processor.
func (w *writer) chooseDecimal(v float64) (kind, func()) {
	for places := range decimalPlaces {
		digits := math.Round(v * math.Pow10(places))
		if math.Abs(digits) < 1<<40 && math.Float64bits(decimal(int64(digits), places)) == math.Float64bits(v) {
			return decimalKind, func() {
				w.bits(uint64(places), 3)
				w.signed(int64(digits))
			}
		}
	}
	return rawKind, nil
}

func decimal(digits int64, places int) float64 { return float64(digits) / math.Pow10(places) }

func (w *writer) chooseMap(m map[any]any, depth int) (kind, func()) {
	if keys, all := keysOf[uint64](m); all && !slices.Contains(keys, 0) {
		return recordKind, func() {
			w.length(len(keys))
			last := uint64(0)
			for _, key := range keys {
				w.number(key - last - 1)
				w.value(m[key], depth)
				last = key
			}
		}
	}
	if keys, all := keysOf[string](m); all {
		return mapKind, func() {
			w.length(len(keys))
			for _, key := range keys {
				w.value(key, depth)
				w.value(m[key], depth)
			}
		}
	}
	return rawKind, nil
}

// keysOf sorts the keys of one type, and reports whether the map has no others.
func keysOf[K uint64 | string](m map[any]any) (keys []K, all bool) {
	for key := range m {
		if k, is := key.(K); is {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	return keys, len(keys) == len(m)
}
