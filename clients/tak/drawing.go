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
		to, remarks := s.addressedGroups(e), remarksOf(e)
		s.enqueue(func(ctx context.Context) {
			s.draw(ctx, uid, shape, to)
			s.passRemarks(ctx, uid, shape, remarks)
		})
	}
}

// remarksOf returns what the user has written into a marker, for which an annotation has no room.
func remarksOf(e cot.Event) string {
	const casevac = "b-r-f-h-c"
	text := e.Detail.Child("remarks").Text
	if e.Type == casevac {
		text = textCasevac + e.Detail.Child("_medevac_").Attr("medline_remarks") + " " + text
	}
	return fusion.Shorten(strings.TrimSpace(text), maxText)
}

// passRemarks writes a marker's remarks to the duty room, once: apps repeat their markers.
func (s *session) passRemarks(ctx context.Context, uid string, shape state.AnnotationShape, remarks string) {
	if remarks == "" || len(shape.Points) == 0 || !s.inbox.add("remarks "+uid+" "+remarks, Text{}) {
		return
	}
	at := shape.Points[0]
	text := fmt.Sprintf("“%s”（%.5f, %.5f）：%s", cmp.Or(shape.Text, nameDrawing), at.Lat, at.Lon, remarks)
	if _, err := s.account.Write(ctx, nil, text); err != nil {
		s.say(textNotSent + excerpt(text))
	}
}

func (s *session) draw(ctx context.Context, uid string, shape state.AnnotationShape, to []fusion.Number) {
	name := cmp.Or(shape.Text, nameDrawing)
	isNew, err := s.account.Draw(ctx, state.TAKDrawing{UID: uid, Shape: shape, Groups: to})
	if err != nil {
		s.say(fmt.Sprintf(textNotDrawn, name))
		return
	}
	if isNew {
		s.say(fmt.Sprintf(textDrawn, name))
	}
	if len(to) > 0 && len(shape.Points) > 0 {
		text := fmt.Sprintf(textDrawnForAll, name)
		if _, err := s.account.Write(ctx, to, text); err != nil {
			s.say(textNotSent + text)
		}
	}
}

// addressedGroups lists the groups to which the user has sent a drawing.
func (s *session) addressedGroups(e cot.Event) (to []fusion.Number) {
	for _, g := range s.picture.Load().Groups {
		names := func(dest cot.Element) bool {
			return dest.Attr("callsign") == g.Name || dest.Attr("uid") == uidPrefix+g.Key
		}
		if slices.ContainsFunc(e.Detail.Child("marti").Children, names) {
			to = append(to, g.Number)
		}
	}
	return to
}
