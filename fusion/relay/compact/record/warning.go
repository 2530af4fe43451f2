package record

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A warning that a site has written from a built-in template crosses as that template's fields, with the texts that the
// dispatcher has changed. A check shows whether the receiver's template gives the same warning.

const (
	checkBits      = 24
	divisionDigits = 12
)

// warningForm is such a warning. Empty fields have their usual values.
type warningForm struct {
	id     fusion.ID
	colour warning.Colour

	Hazard      warning.Hazard    `cbor:"1,keyasint"`
	Issuer      string            `cbor:"2,keyasint"`
	Place       string            `cbor:"3,keyasint"`
	Division    uint64            `cbor:"4,keyasint,omitempty"` // the whole area, without the zeros at its end
	Age         int64             `cbor:"5,keyasint,omitempty"` // seconds from the warning's time to the op's
	Area        warning.Area      `cbor:"6,keyasint,omitempty"`
	Period      *warning.Period   `cbor:"7,keyasint,omitempty"`
	Instruction string            `cbor:"8,keyasint,omitempty"`
	Headline    string            `cbor:"9,keyasint,omitempty"`
	Description string            `cbor:"10,keyasint,omitempty"`
	Wordings    []warning.Wording `cbor:"11,keyasint,omitempty"`
	Refers      []warning.ID      `cbor:"12,keyasint,omitempty"` // for an update
	Status      warning.Status    `cbor:"13,keyasint,omitempty"`
	Duties      []string          `cbor:"14,keyasint,omitempty"`
}

// fill returns the payload of the op o, which has its origin and its time.
func (f *warningForm) fill(o *op.Op) state.NoticeOp {
	sent, t := time.Unix(o.At/1000-f.Age, 0), warning.BuiltIn(f.Hazard, f.colour)
	if f.Instruction != "" {
		t.Short, t.Instruction = strings.ReplaceAll(t.Short, t.Instruction, f.Instruction), f.Instruction
	}
	t.Short, t.Spoken = "{发布单位}{时间}发布"+t.Short, "" // as package notify heads a text message
	text := t.Fill(f.Hazard.Name(), f.Issuer, f.Place, warning.TimeInWords(sent))
	text.Headline, text.Description = cmp.Or(f.Headline, text.Headline), cmp.Or(f.Description, text.Description)
	if f.Wordings != nil {
		text.Wordings = slices.DeleteFunc(slices.Clone(f.Wordings), func(w warning.Wording) bool { return w.Text == "" })
	}
	usual := warning.Period{Effective: sent, Expires: sent.Add(time.Duration(t.Hours) * time.Hour)}
	p := warning.Part{Hazard: f.Hazard, Colour: f.colour, Period: *cmp.Or(f.Period, &usual), Area: f.Area,
		Texts: []warning.Text{text}}
	if f.Division != 0 {
		code := strconv.FormatUint(f.Division, 10) + strings.Repeat("0", divisionDigits)
		p.Area = warning.Area{{Divisions: []warning.Division{warning.Division(code[:divisionDigits])}}}
	}
	w := warning.Warning{ID: state.OwnWarningID(o.Origin, f.id), Kind: warning.Alert, Refers: f.Refers,
		Status: cmp.Or(f.Status, warning.Actual), Scope: warning.Public, Parts: []warning.Part{p}}
	if w.ID.Sent = sent; f.Refers != nil {
		w.Kind = warning.Update
	}
	return state.NoticeOp{Warning: &state.StoredWarning{Warning: w}, Kind: state.NoticeKind(w.Kind), Duties: f.Duties}
}

// formOf returns the form that gives an op's payload exactly, if there is one.
func formOf(o *op.Op) (f *warningForm, ok bool) {
	x, err := state.OpPayload[state.NoticeOp](o)
	if err != nil || x.Warning == nil || len(x.Warning.Parts) != 1 {
		return new(warningForm), false
	}
	w, p := x.Warning.Warning, x.Warning.Parts[0]
	text := p.Text()
	f = &warningForm{id: x.NoticeID(), colour: p.Colour, Hazard: p.Hazard, Issuer: text.Issuer, Place: text.Place(),
		Age: o.At/1000 - w.ID.Sent.Unix(), Refers: w.Refers, Duties: x.Duties}
	state.SetIf(&f.Status, w.Status, w.Status != warning.Actual)
	state.SetIf(&f.Instruction, text.Instruction, text.Instruction != warning.BuiltIn(p.Hazard, p.Colour).Instruction)
	if divisions := p.Area.Divisions(); len(divisions) == 1 {
		f.Division, _ = strconv.ParseUint(strings.TrimRight(string(divisions[0]), "0"), 10, 64) // else the area is sent
	}
	usual := f.fill(o).Warning.Parts[0]
	if !sameCBOR(usual.Area, p.Area) {
		f.Division, f.Area = 0, p.Area
	}
	state.SetIf(&f.Period, &p.Period, !sameCBOR(usual.Period, p.Period))
	state.SetIf(&f.Headline, text.Headline, text.Headline != usual.Text().Headline)
	state.SetIf(&f.Description, text.Description, text.Description != usual.Text().Description)
	if !slices.Equal(text.Wordings, usual.Text().Wordings) {
		f.Wordings = text.Wordings
		if len(f.Wordings) == 0 {
			f.Wordings = []warning.Wording{{}} // an empty list would mean the usual ones
		}
	}
	payload, err := command.Marshal(f.fill(o))
	return f, err == nil && bytes.Equal(payload, o.Payload)
}

func checkOf(payload []byte) uint64 {
	sum := sha256.Sum256(payload)
	return binary.BigEndian.Uint64(sum[:]) >> (64 - checkBits)
}

// warning codes the rest of a notice's op. It returns false for one that must go like any other op.
func (c *coder) warning(o *op.Op, inFull bool) bool {
	f, ok := formOf(o)
	if !c.flag(ok && !inFull) {
		return false
	}
	c.head(o)
	f.id = c.wholeID(f.id)
	f.colour = warning.Colour(c.bits(uint64(f.colour), 3))
	check := c.bits(checkOf(o.Payload), checkBits)
	c.value(f)
	c.later(func() {
		var err error
		if o.Payload, err = command.Marshal(f.fill(o)); err != nil || checkOf(o.Payload) != check {
			c.unknown = append(c.unknown, o)
		}
	})
	return true
}
