package xmlfile_test

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/xmlfile"
)

func TestTheOctetsDecideTheEncoding(t *testing.T) {
	for _, x := range []struct {
		declared string
		saved    encoding.Encoding
		text     string
		notes    int
	}{
		{"UTF-8", unicode.UTF8BOM, "暴雨", 0},
		{"UTF-8", unicode.UTF8, "да", 0}, // also valid GBK
		{"UTF-8", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "暴雨", 0},
		{"UTF-16", unicode.UTF16(unicode.BigEndian, unicode.UseBOM), "暴雨", 0},
		{"UTF-16", unicode.UTF8, "暴雨", 0},
		{"UTF-8", simplifiedchinese.GBK, "暴雨", 1},
		{"gb2312", simplifiedchinese.GB18030, "暴雨𠮷", 0},
		{"GBK", simplifiedchinese.GBK, "缺水", 0}, // also valid UTF-8
		{"GBK", unicode.UTF8, "暴雨", 0},
		{"ISO-8859-1", charmap.ISO8859_1, "Usulután", 0},
	} {
		data, err := x.saved.NewEncoder().Bytes([]byte("\r\n<?xml version='1.0' encoding='" + x.declared + "'?>\r\n<a><b>" + x.text + "</b></a>\x1a"))
		if err != nil {
			t.Fatal(err)
		}
		if root, notes, err := xmlfile.Parse(data); err != nil || root.Text("b") != x.text || len(notes) != x.notes {
			t.Errorf("%s saved as %v: %q, %q, %v", x.declared, x.saved, root.Text("b"), notes, err)
		}
	}
}

func TestTextIncludesMarkupAndBareAmpersands(t *testing.T) {
	root, notes, err := xmlfile.Parse([]byte(`<x:a xmlns:x="urn:x"><x:B> go <i>up</i>hill &amp; ?a=1&b=2 <![CDATA[&]]> </x:B></x:a>`))
	if err != nil || root.Space != "urn:x" || root.Text("b") != "go uphill & ?a=1&b=2 &" || len(notes) != 1 {
		t.Errorf("%q, %q, %v", root.Text("b"), notes, err)
	}
}

func TestBadFilesAreRefusedWithTheirCause(t *testing.T) {
	for text, reason := range map[string]string{
		``:                       "not_xml",
		`{"alert": 1}`:           "not_xml",
		`<a><b>half`:             "xml_cut_off",
		`<a><b></a>`:             "bad_xml",
		`<a>&town;</a>`:          "bad_xml",
		`<a/><a/>`:               "xml_several",
		"\ufeff<a>\xb1\xa9</a>":  "xml_encoding",
		"<\x00a\x00/\x00>\x00":   "xml_encoding",
		`<!DOCTYPE a><a/>`:       "xml_dtd",
		`<a><!ENTITY e "x"></a>`: "xml_dtd",

		`<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>`:              "xml_dtd",
		"<?xml version='1.0' encoding='Big5'?><a>\xab\x42</a>":  "xml_encoding",
		strings.Repeat("<a>", 33):                               "xml_too_deep",
		"<a>" + strings.Repeat("<b/>", 200_000) + "</a>":        "xml_too_large",
		"<a>" + strings.Repeat(" ", xmlfile.MaxSize-6) + "</a>": "xml_too_large",
	} {
		if _, _, err := xmlfile.Parse([]byte(text)); fusion.ReasonOf(err) != reason {
			t.Errorf("%.50q: %v", text, err)
		}
	}
}
