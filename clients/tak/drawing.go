package tak

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// drawing is an annotation on a device's map.
type drawing struct{ *state.Annotation }

func (d drawing) uid() string { return uidPrefix + d.ID.String() }

func (d drawing) event(now time.Time) cot.Event {
	name, rgb := cmp.Or(d.Text, symbolName(d.Symbol)), rgbOf(d.Colour)
	if d.Danger {
		name, rgb = nameDanger+d.Text, rgbOf("red")
	}
	e := cot.Event{UID: d.uid(), Type: cot.Shape, How: "h-e", Time: now, Stale: now.Add(drawingLife),
		Point: &cot.Point{Lat: d.Points[0].Lat, Lon: d.Points[0].Lon}}
	detail := []cot.Element{cot.Tag("contact", "callsign", marked(name, d.Exercise != ""))}
	if d.Kind == "point" {
		e.Type, e.Detail = cot.Spot, cot.Detail(detail...).With(cot.Tag("color", "argb", argb(0xFF, rgb)))
		return e
	}
	corners := d.Points
	if d.Kind == "area" {
		corners = slices.Concat(corners, corners[:1])
		detail = append(detail, cot.Tag("fillColor", "value", argb(0x40, rgb)))
	}
	for _, p := range corners {
		detail = append(detail, cot.Tag("link", "point", fmt.Sprintf("%.6f,%.6f", p.Lat, p.Lon)))
	}
	e.Detail = cot.Detail(detail...).With(cot.Tag("strokeColor", "value", argb(0xFF, rgb)),
		cot.Tag("strokeWeight", "value", "3"), cot.Tag("labels_on", "value", "true"))
	return e
}

func symbolName(symbol string) string {
	names := map[string]string{"shelter": "安置点", "hazard": "隐患点", "blocked": "道路中断", "assembly": "集结点",
		"medical": "医疗点", "supplies": "物资点", "command": "指挥部", "landing": "起降点"}
	return cmp.Or(names[symbol], nameDrawing)
}

// argb writes a colour as TAK does: as Java's signed integer.
func argb(alpha, rgb uint32) string { return strconv.Itoa(int(int32(alpha<<24 | rgb))) }

// takeDrawing handles a marker, a shape, or the deletion of one.
func (s *session) takeDrawing(e cot.Event) {
	uid := e.UID
	shape, isDrawing := shapeOf(e)
	if e.Type == cot.Delete { // its shape is empty
		uid, isDrawing = e.Detail.Child("link").Attr("uid"), true
	}
	switch {
	case !isDrawing:
	case !s.device.drawings.Allow():
		s.refuse(OverLimit)
	case strings.HasPrefix(uid, uidPrefix):
		s.enqueue(func(context.Context) { s.say(textNotYours) })
	case e.Type != cot.Delete && shape.Check() != nil:
		s.enqueue(func(context.Context) { s.say(fmt.Sprintf(textNotDrawn, cmp.Or(shape.Text, nameDrawing))) })
	default:
		x := sentDrawing{uid: uid, shape: shape, place: placeInWords(e, shape), remarks: remarksOf(e),
			isCasevac: e.Type == casevac}
		x.address(e.Detail.Child("marti").Children, s.picture.Load(), s.inbox.contacts())
		s.enqueue(func(ctx context.Context) { s.draw(ctx, x) })
	}
}

// sentDrawing is a marker or a shape as a device has sent it. Without points it is deleted.
type sentDrawing struct {
	uid, place, remarks string
	shape               state.AnnotationShape
	isCasevac, isReal   bool
	isUpdate, isRefused bool // what the map has made of it
	groups, people      []fusion.Number
	earlier             []fusion.Number // the further groups that got an earlier version
	addressed           bool            // otherwise it is for everybody
	toContacts          bool            // it is addressed to others than groups and the duty room
}

func (x sentDrawing) name() string { return cmp.Or(x.shape.Text, nameDrawing) }

// inWords serves those who have no map, or don't get the drawing.
func (x sentDrawing) inWords() string {
	return strings.TrimSuffix(fmt.Sprintf("“%s”（%s）：%s", x.name(), x.place, x.remarks), "：")
}

// address finds the groups and the people to whom the user has sent a drawing.
func (x *sentDrawing) address(dests []cot.Element, p *Picture, writers []contact) {
	x.addressed = len(dests) > 0
	names := func(c contact) bool {
		before := len(dests)
		dests = slices.DeleteFunc(dests, func(dest cot.Element) bool {
			return dest.Attr("callsign") == c.name || dest.Attr("uid") == c.id
		})
		return len(dests) < before
	}
	for _, g := range p.Groups {
		if names(contact{uidPrefix + g.Key, g.Name}) {
			x.groups = append(x.groups, g.Number)
		}
	}
	if names(contact{uidDutyRoom, nameDutyRoom}) {
		x.remarks = cmp.Or(x.remarks, textSeeMap)
	}
	if x.toContacts = len(dests) > 0; p.Guest || !x.toContacts {
		return
	}
	for _, u := range p.Units {
		writers = append(writers, contact{u.uid(), marked(u.Name, u.Exercise)})
	}
	for _, c := range writers {
		if n, ours := numberOf(c.id); ours && names(c) {
			x.people = append(x.people, n)
		}
	}
}

func (s *session) draw(ctx context.Context, x sentDrawing) {
	drawn, err := s.account.Draw(ctx, state.TAKDrawing{UID: x.uid, Shape: x.shape, Groups: x.groups,
		Addressed: x.addressed, Real: state.Message{Text: x.shape.Text + " " + x.remarks}.DeniesExercise()})
	x.isReal, x.isUpdate, x.isRefused = drawn.Real, err == nil && !drawn.New, err != nil
	for _, g := range s.picture.Load().Groups {
		if slices.Contains(drawn.Earlier, g.Number) && !slices.Contains(x.groups, g.Number) {
			x.earlier = append(x.earlier, g.Number)
		}
	}
	if fusion.ReasonOf(err) == "not_yours" { // it has become a danger zone, which may have grown
		x.remarks = textZoneChanged + x.remarks
	}
	s.passRemarks(ctx, x) // also if it isn't drawn
	switch deletes := len(x.shape.Points) == 0; {
	case err != nil && deletes:
		s.say(textNotDeleted)
	case err != nil:
		s.say(fmt.Sprintf(textNotDrawn, x.name()))
	case !deletes:
		if drawn.New {
			s.say(fmt.Sprintf(textDrawn, x.name()))
		}
		s.tellAddressed(ctx, x)
	}
}

func (s *session) tellAddressed(ctx context.Context, x sentDrawing) {
	s.tellOf(ctx, x, slices.Concat(x.groups, x.people), textDrawnForAll+x.inWords())
	if x.addressed && len(x.earlier) > 0 {
		s.say(fmt.Sprintf(textNotToEarlier, strings.Join(namesOf(s.picture.Load().Groups, x.earlier), "、")))
	}
	if x.toContacts && s.picture.Load().Guest {
		s.say(textNoRemarksToPeople)
	} else if x.toContacts {
		s.say(textOnlyByGroup)
	}
}

func (s *session) tellOf(ctx context.Context, x sentDrawing, to []fusion.Number, text string) {
	if len(to) > 0 {
		held, err := s.writeAbout(ctx, x, to, text)
		s.sayOutcome(text, held, err)
	}
}

// writeAbout posts a message that is as real as its drawing.
func (s *session) writeAbout(ctx context.Context, x sentDrawing, to []fusion.Number, text string) (held bool, _ error) {
	if x.isReal && s.picture.Load().Exercise != "" {
		return s.account.WriteReal(ctx, to, text)
	}
	return s.account.Write(ctx, to, text)
}
