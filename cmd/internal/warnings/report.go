package warnings

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/warning"
)

const (
	smsCharacters = 70 // of one SMS in Chinese
	maxListed     = 12 // zones of an area, and codes of a zone
)

// report describes messages for an administrator.
type report struct {
	strings.Builder
	now    time.Time
	places []place
}

// line prints a value unless it is empty. It removes control characters, which would steer the terminal.
func (r *report) line(label string, words ...string) {
	if value := input.Visible(strings.Join(words, " ")); value != "" {
		fmt.Fprintf(r, "  %-12s %s\n", input.Visible(label), value)
	}
}

func (r *report) message(m namedMessage, relations []string) {
	if r.Len() > 0 {
		r.WriteByte('\n')
	}
	if m.Err != nil {
		fmt.Fprintf(r, "%s: refused: %s\n", input.Visible(m.name), input.Visible(errorText(m.Err)))
		return
	}
	w := m.Warning
	fmt.Fprintf(r, "%s: %s\n", input.Visible(m.name), input.Visible(w.Original.Format))
	r.line("message", fmt.Sprintf("%s, %s, %s", w.Kind, w.Status, w.Scope))
	r.line("audience", w.Audience)
	r.line("identifier", w.ID.Identifier)
	if id, ok := w.ID.National(); ok {
		r.line("issued", showTime(id.Issued), "by agency", id.Agency, "of", showDivision(id.Division))
	}
	r.line("sender", w.ID.Sender)
	r.line("sent", showTime(w.ID.Sent))
	for _, ref := range w.Refers {
		r.line("refers to", ref.Identifier, "of", ref.Sender, showTime(ref.Sent))
	}
	for _, relation := range relations {
		r.line("relation", relation)
	}
	r.line("remark", w.Note)
	r.envelope(m.message)
	for i, p := range w.Parts {
		if len(w.Parts) > 1 {
			r.line("part", fmt.Sprintf("%d of %d", i+1, len(w.Parts)))
		}
		r.part(p)
	}
	for _, note := range m.Notes {
		r.line("note", note)
	}
}

func (r *report) envelope(m message) {
	switch {
	case m.verified:
		r.line("signature", "valid")
	case !m.Warning.Original.Signed:
		r.line("signature", "none")
	case m.packet != nil:
		r.line("signature", "not verified; give the sender's key with -signer")
	default:
		r.line("signature", "kept, but not verified")
	}
	if p := m.packet; p != nil {
		r.line("packet", p.ID, "from", cmp.Or(p.From, "nobody"), "to", cmp.Or(p.To, "anybody"))
		for _, a := range p.Attachments {
			switch {
			case a.Covered:
				r.line("file", fmt.Sprintf("%s, %d octets, matches its digest", a.Name, len(a.Data)))
			case a.Data != nil:
				r.line("file", fmt.Sprintf("%s, %d octets", a.Name, len(a.Data)))
			}
		}
	}
}

func (r *report) part(p warning.Part) {
	r.line("hazard", string(p.Hazard), cmp.Or(p.Hazard.Name(), p.Texts[0].Event))
	r.line("colour", p.Colour.String(), p.Colour.Name())
	if p.AllClear {
		r.line("all clear", "the danger is over")
	}
	valid := showTime(p.Period.Effective) + " until " + cmp.Or(showTime(p.Period.End()), "it is cancelled")
	if p.Period.Over(r.now) {
		valid += " (over)"
	}
	r.line("valid", valid)
	r.line("onset", showTime(p.Period.Onset))
	for i, z := range p.Area[:min(len(p.Area), maxListed)] {
		name := ""
		if places := p.Texts[0].Places; i < len(places) && places[i] != "" {
			name = places[i] + ":"
		}
		r.line("area", name, cmp.Or(showZone(z), "no codes or shapes"))
	}
	if len(p.Area) > maxListed {
		r.line("area", fmt.Sprintf("and %d more", len(p.Area)-maxListed))
	}
	for _, place := range r.places {
		r.line("covers", place.name+":", place.coverage(p.Area).String())
	}
	for _, t := range p.Texts {
		r.text(t)
	}
}

func (r *report) text(t warning.Text) {
	r.line("language", t.Language)
	r.line("issuer", t.Issuer)
	r.line("headline", t.Title())
	r.line("description", t.Description)
	r.line("instruction", t.Instruction)
	r.line("web", t.Web)
	for _, w := range t.Wordings {
		r.line("for "+string(w.Means), w.Text)
	}
	r.line("short", t.Short(smsCharacters))
}

func showZone(z warning.Zone) string {
	var pieces []string
	for _, d := range z.Divisions {
		pieces = append(pieces, showDivision(d))
	}
	for _, c := range z.Circles {
		pieces = append(pieces, fmt.Sprintf("%g km around %g,%g", c.Metres/1000, c.Centre.Lat, c.Centre.Lon))
	}
	for _, g := range z.Polygons {
		pieces = append(pieces, fmt.Sprintf("polygon of %d points from %g,%g", len(g), g[0].Lat, g[0].Lon))
	}
	for _, line := range z.Lines {
		pieces = append(pieces, fmt.Sprintf("line of %d points from %g,%g", len(line), line[0].Lat, line[0].Lon))
	}
	for _, c := range z.Codes {
		pieces = append(pieces, c.System+" "+c.Value)
	}
	if len(pieces) > maxListed {
		pieces = append(pieces[:maxListed], fmt.Sprintf("and %d more", len(pieces)-maxListed))
	}
	return strings.Join(pieces, "; ")
}

func showDivision(d warning.Division) string { return d.Level().String() + " " + string(d) }

func showTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format("2006-01-02 15:04:05 -07:00")
}
