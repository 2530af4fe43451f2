package xmlfile

import (
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// The limits of a file.
const (
	MaxSize     = 8 << 20
	maxDepth    = 32
	maxElements = 200_000
)

func refuse(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

// Parse returns a file's root element. The notes say what was mended.
func Parse(data []byte) (root *Element, notes []string, err error) {
	if len(data) > MaxSize {
		return nil, nil, refuse("xml_too_large", "an XML file may have at most %d MB", MaxSize>>20)
	}
	text, notes, err := decode(data)
	if err != nil {
		return nil, nil, err
	}
	// Old programs end a file with Ctrl-Z, or fill it with zeros.
	text = strings.TrimRight(strings.TrimLeft(text, "\ufeff"), "\x00\x1a \t\r\n")
	if !strings.HasPrefix(strings.TrimSpace(text), "<") {
		return nil, nil, refuse("not_xml", "the file is empty or is not XML")
	}
	if root, err = parse(text); fusion.ReasonOf(err) == "bad_xml" {
		if mended := escapeAmpersands(text); len(mended) != len(text) {
			root, err = parse(mended)
			notes = append(notes, "an & is not escaped; it was read as text")
		}
	}
	return root, notes, err
}

// ampersand matches a lone &. It also matches whole CDATA sections and entities such as &lt;, so that the &
// within those is left alone.
var ampersand = regexp.MustCompile(`(?s)<!\[CDATA\[.*?(?:\]\]>|$)|&(?:#?\w{1,32};)?`)

// escapeAmpersands mends the files of programs that paste web addresses into XML as they are.
func escapeAmpersands(text string) string {
	return ampersand.ReplaceAllStringFunc(text, func(s string) string {
		if s == "&" {
			return "&amp;"
		}
		return s
	})
}

func parse(text string) (*Element, error) {
	d := xml.NewDecoder(strings.NewReader(text))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // it is UTF-8 by now
	var t tree
	t.text.Grow(len(text))
	for {
		token, err := d.Token()
		switch {
		case errors.Is(err, io.EOF) && t.root != nil:
			return t.root, nil
		case errors.Is(err, io.EOF):
			return nil, refuse("not_xml", "the file contains no XML element")
		case err != nil && d.InputOffset() == int64(len(text)) && strings.Contains(err.Error(), "unexpected EOF"):
			return nil, refuse("xml_cut_off", "the file is cut off: it ends before its XML does")
		case err != nil:
			return nil, refuse("bad_xml", "%.200s", err.Error())
		}
		if err := t.add(token); err != nil {
			return nil, err
		}
	}
}

// tree collects elements. They share one buffer of text, so nesting costs no memory.
type tree struct {
	root  *Element
	open  []openElement
	count int
	text  strings.Builder
}

type openElement struct {
	*Element
	from int // where its text begins
}

func (t *tree) add(token xml.Token) error {
	switch token := token.(type) {
	case xml.Directive:
		return refuse("xml_dtd", "the file has a DOCTYPE or declares entities, which is not allowed")
	case xml.StartElement:
		return t.start(&Element{Space: token.Name.Space, Name: token.Name.Local, attributes: token.Attr})
	case xml.CharData:
		t.text.Write(token)
	case xml.EndElement:
		last := t.open[len(t.open)-1]
		last.content = t.text.String()[last.from:]
		t.open = t.open[:len(t.open)-1]
	}
	return nil
}

func (t *tree) start(e *Element) error {
	t.count++
	switch {
	case len(t.open) == maxDepth:
		return refuse("xml_too_deep", "elements are nested more than %d deep", maxDepth)
	case t.count > maxElements:
		return refuse("xml_too_large", "the file has more than %d elements", maxElements)
	case len(t.open) > 0:
		parent := t.open[len(t.open)-1]
		parent.Children = append(parent.Children, e)
	case t.root != nil:
		return refuse("xml_several", "the file contains several XML documents; save each in a file of its own")
	default:
		t.root = e
	}
	t.open = append(t.open, openElement{e, t.text.Len()})
	return nil
}
