package cot

import (
	"bytes"
	"encoding/xml"
	"slices"
	"time"
)

// Element is a part of an event's detail. Its zero value stands for a missing one.
type Element struct {
	Name     string
	Attrs    []string // names and values in turn
	Text     string
	Children []Element
}

// Tag makes an element from its name, and its attributes' names and values in turn.
func Tag(name string, attrs ...string) Element { return Element{Name: name, Attrs: attrs} }

// With returns the element with further children.
func (e Element) With(children ...Element) Element {
	e.Children = slices.Concat(e.Children, children)
	return e
}

// WithText returns the element with a text.
func (e Element) WithText(text string) Element {
	e.Text = text
	return e
}

// Attr returns an attribute's value, or "".
func (e Element) Attr(name string) string {
	for pair := range slices.Chunk(e.Attrs, 2) {
		if pair[0] == name {
			return pair[1]
		}
	}
	return ""
}

// Child returns the first child that has a name.
func (e Element) Child(name string) Element {
	for _, child := range e.Children {
		if child.Name == name {
			return child
		}
	}
	return Element{}
}

// Has reports whether a child has the name.
func (e Element) Has(name string) bool { return e.Child(name).Name != "" }

func (e Element) write(b *bytes.Buffer) {
	b.WriteString("<" + e.Name)
	for pair := range slices.Chunk(e.Attrs, 2) {
		b.WriteString(" " + pair[0] + `="`)
		_ = xml.EscapeText(b, []byte(pair[1])) // a buffer never fails
		b.WriteByte('"')
	}
	if e.Text == "" && len(e.Children) == 0 {
		b.WriteString("/>")
		return
	}
	b.WriteByte('>')
	_ = xml.EscapeText(b, []byte(e.Text))
	for _, child := range e.Children {
		child.write(b)
	}
	b.WriteString("</" + e.Name + ">")
}

// Timestamp writes a time as apps expect it.
func Timestamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// Append adds an event's XML to b. Values and texts are escaped; names must be the program's own.
func Append(b []byte, e Event) []byte {
	lat, lon, height, accuracy := "0", "0", unknown, unknown
	if p := e.Point; p != nil {
		lat, lon = Decimal(p.Lat), Decimal(p.Lon)
		if p.Height != nil {
			height = Decimal(*p.Height)
		}
		if p.Accuracy > 0 {
			accuracy = Decimal(p.Accuracy)
		}
	}
	out, at := bytes.NewBuffer(b), Timestamp(e.Time)
	Tag("event", "version", "2.0", "uid", e.UID, "type", e.Type, "how", e.How,
		"time", at, "start", at, "stale", Timestamp(e.Stale)).With(
		Tag("point", "lat", lat, "lon", lon, "hae", height, "ce", accuracy, "le", unknown),
		Tag("detail").With(e.Detail.Children...),
	).write(out)
	return out.Bytes()
}

// Detail makes an event's detail.
func Detail(children ...Element) Element { return Tag("detail").With(children...) }
