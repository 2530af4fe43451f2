package capxml

import (
	"cmp"
	"encoding/xml"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/warning"
)

// Write returns a warning as CAP 1.2 in UTF-8, without a signature. The notes say what CAP can't express.
func Write(w warning.Warning) ([]byte, warning.Notes, error) {
	var out writer
	a := alertXML{
		Identifier: out.name(w.ID.Identifier), Sender: out.name(w.ID.Sender), Sent: formatTime(w.ID.Sent),
		Status: canonical(string(w.Status), statuses), MsgType: canonical(string(w.Kind), kinds), Scope: canonical(string(w.Scope), scopes),
		Note: w.Note, References: out.references(w),
	}
	if slices.Contains([]string{a.Identifier, a.Sender, a.Sent, a.Status, a.MsgType, a.Scope}, "") {
		return nil, nil, refuse("bad_warning", "CAP needs an identifier, a sender, a time, a status, a kind and a scope")
	}
	switch w.Scope {
	case warning.Restricted:
		a.Restriction = cmp.Or(w.Audience, "内部") // "internal"
	case warning.Private:
		a.Addresses = w.Audience
	}
	for _, p := range w.Parts {
		for _, t := range p.Texts {
			a.Infos = append(a.Infos, out.info(p, t))
		}
	}
	if w.Original.Signed {
		out.notes.Add("the signature is valid for the original only; it was left out")
	}
	text, err := xml.MarshalIndent(a, "", "  ")
	if err != nil {
		return nil, nil, err
	}
	return slices.Concat([]byte(xml.Header), text, []byte("\n")), out.notes, nil
}

type writer struct{ notes warning.Notes }

var notInNames = regexp.MustCompile(`[\s,<&]`)

// name replaces the characters that CAP forbids in identifiers and senders.
func (out *writer) name(s string) string {
	allowed := notInNames.ReplaceAllString(s, "_")
	if allowed != s {
		out.notes.Add("%.80q has characters that CAP forbids; it was written as %.80q", s, allowed)
	}
	return allowed
}

func (out *writer) references(w warning.Warning) string {
	var entries []string
	for _, ref := range w.Refers {
		if ref.Sent.IsZero() {
			// CAP needs a time. It must be earlier than ours, or the reference could mean this message.
			ref.Sent = w.ID.Sent.Add(-time.Second)
			if id, ok := ref.National(); ok && id.Issued.Before(w.ID.Sent) {
				ref.Sent = id.Issued
			}
			out.notes.Add("the time of %.80q is not known; the reference says %s", ref.Identifier, formatTime(ref.Sent))
		}
		entries = append(entries, out.name(ref.Sender)+","+out.name(ref.Identifier)+","+formatTime(ref.Sent))
	}
	return strings.Join(entries, " ")
}

// webAddress matches an address such as https://example.cn:8443/a?b=%20#c. It is stricter than the schema,
// whose validators disagree about what a URI is.
var webAddress = regexp.MustCompile(`^(?i:https?)://[\pL\pN.-]+(:\d{1,5})?([/?]([^\s%#\[\]]|%[[:xdigit:]]{2})*)?(#[\w/=&?.-]*)?$`)

func (out *writer) info(p warning.Part, t warning.Text) infoXML {
	info := infoXML{
		Language: t.Language, Categories: p.Categories, Event: cmp.Or(t.Event, p.Hazard.Name(), t.Headline, string(p.Hazard)),
		Responses: p.Responses, Urgency: cmp.Or(p.Urgency, "Unknown"), Severity: severities[p.Colour], Certainty: cmp.Or(p.Certainty, "Unknown"),
		Effective: formatTime(p.Period.Effective), Onset: formatTime(p.Period.Onset), Expires: formatTime(p.Period.Expires),
		SenderName: t.Issuer, Headline: t.Headline, Description: t.Description, Instruction: t.Instruction,
	}
	if len(info.Categories) == 0 {
		info.Categories = []string{categoryOf(p.Hazard)}
	}
	if p.AllClear {
		info.Responses = append(slices.Clone(p.Responses), allClear)
	}
	if p.Hazard != "" {
		info.EventCodes = []valueXML{{hazardSystem, string(p.Hazard)}}
	}
	if webAddress.MatchString(t.Web) {
		info.Web = t.Web
	} else if t.Web != "" {
		out.notes.Add("%.80q is not a web address; it was left out", t.Web)
	}
	if !p.Period.EventEnds.IsZero() {
		info.Parameters = []valueXML{{eventEnding, formatTime(p.Period.EventEnds)}}
	}
	for _, wording := range t.Wordings {
		info.Parameters = append(info.Parameters, valueXML{wordingPrefix + string(wording.Means), wording.Text})
	}
	for i, z := range p.Area {
		area := out.area(z)
		if i < len(t.Places) {
			area.Description = t.Places[i]
		}
		info.Areas = append(info.Areas, area)
	}
	return info
}

func (out *writer) area(z warning.Zone) areaXML {
	var area areaXML
	for _, polygon := range z.Polygons {
		points := make([]string, len(polygon))
		for i, p := range polygon {
			points[i] = formatPoint(p)
		}
		area.Polygons = append(area.Polygons, strings.Join(points, " "))
	}
	for _, c := range z.Circles {
		area.Circles = append(area.Circles, formatPoint(c.Centre)+" "+formatNumber(c.Metres/1000))
	}
	for _, d := range z.Divisions {
		area.Geocodes = append(area.Geocodes, valueXML{divisionSystem, string(d)})
	}
	for _, code := range z.Codes {
		area.Geocodes = append(area.Geocodes, valueXML{code.System, code.Value})
	}
	if len(z.Lines) > 0 {
		out.notes.Add("CAP has no lines; they were left out")
	}
	if z.LostDivisions || z.LostShapes {
		out.notes.Add("the unreadable pieces of the area were left out")
	}
	return area
}

func formatPoint(p warning.Point) string { return formatNumber(p.Lat) + "," + formatNumber(p.Lon) }

func formatNumber(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }

// formatTime writes UTC as -00:00, as CAP demands, and the zero time as "".
func formatTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return strings.Replace(t.Format("2006-01-02T15:04:05-07:00"), "+00:00", "-00:00", 1)
}
