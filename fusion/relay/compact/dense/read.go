package dense

import (
	"encoding/hex"
	"strings"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/state/command"
)

type reader struct {
	code
	lines []string // the lines of all texts; nil in the first pass, which only counts them
	line  int      // how many lines the texts so far have
	size  int      // a lower bound of the decoded size so far, in octets
}

// Read returns the CBOR value with which p ends. It takes two passes, since the texts come last.
func Read(p *bits.Packer, ctx Context, coder Coder) ([]byte, error) {
	start := *p
	r := reader{code: newCode(p, ctx)}
	v := r.value(0)
	coded := p.Rest()
	if p.Bad || (r.line == 0) != (len(coded) == 0) {
		return nil, ErrMalformed
	}
	if r.line > 0 {
		texts, err := coder.Decode(coded)
		lines := strings.Split(texts, textSeparator)
		if err != nil || len(lines) != r.line {
			return nil, ErrMalformed
		}
		r = reader{code: newCode(&start, ctx), lines: lines}
		if v = r.value(0); r.Bad {
			return nil, ErrMalformed
		}
	}
	return command.Marshal(v)
}

func (r *reader) value(depth int) any {
	k := r.kind(0)
	if r.size++; depth > maxDepth || r.size > maxOctets {
		r.Bad = true
	}
	if r.Bad {
		return nil
	}
	v := r.valueOf(k, depth+1)
	// Count the size of texts and bytes too, since a few bits can repeat a long known value.
	if s, is := v.(string); is {
		r.size += len(s)
	} else if b, is := v.([]byte); is && k != nestedKind {
		r.size += len(b)
	}
	r.learn(k, v)
	return v
}

func (r *reader) valueOf(k kind, depth int) any {
	switch k {
	case numberKind:
		return r.number(0)
	case knownKind:
		if i := r.index(0); i < len(r.known) {
			return r.known[i]
		}
	case textKind:
		return r.text()
	case arrayKind:
		list := []any{}
		for n := r.length(0); n > 0 && !r.Bad; n-- {
			list = append(list, r.value(depth))
		}
		return list
	case recordKind, mapKind:
		return r.mapOf(k, depth)
	case nestedKind:
		if data, err := command.Marshal(r.value(depth)); err == nil {
			return data
		}
	case basedKind:
		base := r.Bases[r.bits(0, 1)]
		return base + r.bits(0, baseBits)
	case bytesKind:
		return r.octets(nil)
	case millisKind:
		return uint64(r.At + r.signed(0))
	case secondsKind:
		return uint64(r.At/1000 + r.signed(0))
	case decimalKind:
		places := int(r.bits(0, 3))
		return decimal(r.signed(0), places)
	case hexKind:
		return hex.EncodeToString(r.octets(nil))
	case rawKind:
		return cbor.RawMessage(r.octets(nil))
	}
	r.Bad = true
	return nil
}

func (r *reader) text() string {
	first := r.line
	if r.line += int(min(r.number(0), maxOctets)) + 1; r.lines == nil {
		return ""
	}
	return strings.Join(r.lines[first:r.line], textSeparator)
}

func (r *reader) mapOf(k kind, depth int) map[any]any {
	m, last := make(map[any]any), uint64(0)
	for n := r.length(0); n > 0 && !r.Bad; n-- {
		if k == recordKind {
			last += r.number(0) + 1
			m[last] = r.value(depth)
		} else if key, isText := r.value(depth).(string); isText {
			m[key] = r.value(depth)
		} else {
			r.Bad = true
		}
	}
	return m
}
