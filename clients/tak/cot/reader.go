package cot

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"time"
)

// Limits of one event.
const (
	MaxSize     = 64 << 10 // octets, with all that came since the last event
	MaxDepth    = 12
	MaxElements = 2000 // and pieces of text
	MaxUID      = 256  // octets; also of a type
)

// After these errors a Reader goes on with the next event, which may be a call for help.
var (
	ErrMalformed = errors.New("cot: malformed event")
	ErrTooLarge  = errors.New("cot: the event is too large or too deep")
)

const startTag, endTag = "<event", "</event>"

// Reader cuts a stream into events.
type Reader struct {
	in    *bufio.Reader
	frame []byte
}

// NewReader reads events from r.
func NewReader(r io.Reader) *Reader { return &Reader{in: bufio.NewReader(r)} }

// Next returns the next event. It skips what stands before it, such as an XML header or <auth>.
func (r *Reader) Next() (Event, error) {
	r.frame = r.frame[:0]
	tooLarge := false
	for !bytes.HasSuffix(r.frame, []byte(endTag)) {
		if len(r.frame) > MaxSize { // keep only what may be the beginning of the end tag
			r.frame, tooLarge = append(r.frame[:0], r.frame[len(r.frame)-len(endTag):]...), true
		}
		part, err := r.in.ReadSlice('>')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return Event{}, err
		}
		r.frame = append(r.frame, part...)
	}
	if tooLarge || len(r.frame) > MaxSize {
		return Event{}, ErrTooLarge
	}
	start := bytes.Index(r.frame, []byte(startTag))
	if start < 0 {
		return Event{}, ErrMalformed
	}
	root, err := parseTree(r.frame[start:])
	if err != nil {
		return Event{}, err
	}
	return eventOf(root)
}

// parseTree reads one element. The decoder knows no entities but XML's own five, so nothing expands.
func parseTree(data []byte) (Element, error) {
	var open []Element
	decoder, elements := xml.NewDecoder(bytes.NewReader(data)), 0
	for {
		token, err := decoder.Token()
		if err != nil {
			return Element{}, fmt.Errorf("%w: %s", ErrMalformed, err.Error())
		}
		last := len(open) - 1
		switch t := token.(type) {
		case xml.StartElement:
			if elements++; elements > MaxElements || len(open) == MaxDepth {
				return Element{}, ErrTooLarge
			}
			e := Element{Name: t.Name.Local}
			for _, a := range t.Attr {
				e.Attrs = append(e.Attrs, a.Name.Local, a.Value)
			}
			open = append(open, e)
		case xml.CharData:
			if elements++; elements > MaxElements {
				return Element{}, ErrTooLarge
			}
			open[last].Text += string(t)
		case xml.EndElement:
			if last == 0 {
				return open[0], nil
			}
			open[last-1].Children = append(open[last-1].Children, open[last])
			open = open[:last]
		}
	}
}

// eventOf forgives a bad time or place, so that an alert gets through without them.
func eventOf(root Element) (Event, error) {
	e := Event{UID: root.Attr("uid"), Type: root.Attr("type"), How: root.Attr("how"), Detail: root.Child("detail")}
	if root.Name != "event" || e.UID == "" || e.Type == "" {
		return Event{}, ErrMalformed
	}
	if len(e.UID) > MaxUID || len(e.Type) > MaxUID {
		return Event{}, ErrTooLarge
	}
	e.Time, _ = time.Parse(time.RFC3339, root.Attr("time"))
	e.Stale, _ = time.Parse(time.RFC3339, root.Attr("stale"))
	point := root.Child("point")
	if e.Point = ParsePoint(point.Attr("lat"), point.Attr("lon")); e.Point != nil {
		if height, known := Number(point.Attr("hae")); known {
			e.Point.Height = &height
		}
		accuracy, _ := Number(point.Attr("ce"))
		e.Point.Accuracy = max(accuracy, 0)
	}
	return e, nil
}
