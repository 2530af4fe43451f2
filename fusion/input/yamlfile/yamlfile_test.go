package yamlfile_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
)

type part struct {
	Card uint32   `yaml:"card"`
	Bits []uint16 `yaml:"bits"`
}

type file struct {
	Name   string         `yaml:"name"`
	Number uint32         `yaml:"number"`
	Level  float64        `yaml:"level"`
	Listen string         `yaml:"listen"`
	User   string         `yaml:"user"`
	Names  []string       `yaml:"names"`
	Wait   time.Duration  `yaml:"wait"`
	On     bool           `yaml:"on"`
	Part   part           `yaml:"part"`
	More   map[uint32]int `yaml:"more"`
	Parts  []part         `yaml:"parts"`
}

func TestValuesAreWhatWasMeant(t *testing.T) {
	for text, want := range map[string]file{
		"":                                     {},
		"# nothing":                            {},
		"number: 0242406":                      {Number: 242406},
		"number: 0898":                         {Number: 898},
		"number: 0":                            {},
		"number: 000":                          {},
		"number:":                              {},
		"number: １２":                           {Number: 12},
		"number: \"12\"":                       {Number: 12},
		"number: “12”":                         {Number: 12},
		"number: 12\u200e":                     {Number: 12},
		"number: 0x10":                         {Number: 16},
		"number: 1_000":                        {Number: 1000},
		"level: 0.5":                           {Level: 0.5},
		"level: 007":                           {Level: 7},
		"wait: 3s":                             {Wait: 3 * time.Second},
		"on: true":                             {On: true},
		"user: 0701":                           {User: "0701"},
		"user: “0701”":                         {User: "0701"},
		"listen: 0.0.0.0：8080":                 {Listen: "0.0.0.0:8080"},
		"listen: \"[::]:80\"":                  {Listen: "[::]:80"},
		"name: 永嘉，“平安”":                        {Name: "永嘉，“平安”"},
		"name: “永嘉”":                           {Name: "永嘉"},
		"name: HF（1）":                          {Name: "HF（1）"},
		"names: [10.33.24.9，a.example]":        {Names: []string{"10.33.24.9", "a.example"}},
		"names: [永嘉、平阳, “洞头”]":                 {Names: []string{"永嘉", "平阳", "洞头"}},
		"names: [\"甲，乙\"]":                     {Names: []string{"甲，乙"}},
		"names:\n  - 桥已封闭，请绕行":                 {Names: []string{"桥已封闭，请绕行"}},
		"part: {card: 010, bits: [010，011]}":   {Part: part{Card: 10, Bits: []uint16{10, 11}}},
		"parts: [{card: 010}]":                 {Parts: []part{{Card: 10}}},
		"more: {010: 011}":                     {More: map[uint32]int{10: 11}},
		"part: &a {card: 07}\nparts: [*a, *a]": {Part: part{Card: 7}, Parts: []part{{Card: 7}, {Card: 7}}},
	} {
		var got file
		if err := yamlfile.Decode([]byte(text), &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
}

func TestAMistakeIsNamedWithItsLine(t *testing.T) {
	for text, want := range map[string]string{
		"name: a\nnumber： 12\nuser: b":     `line 2 has '：'`,
		"name: a\npart：\n  card: 1":        `line 2 has '：'`,
		"part:\n\tcard: 1":                 "line 2 begins with a tab",
		"names: {a: 【b]}":                  `line 1 has '【'`,
		"part:\n  name: x":                 `line 2: there is no key "name"`,
		"name: a\nnmae: b":                 `line 2: there is no key "nmae"`,
		"part:\n  crad: 1":                 "line 2: there is no key \"crad\" here; there may be: bits, card",
		"name: a\nnumber: twelve":          `line 2: "twelve" is no number`,
		"part: 7":                          `line 1: "7": lines of "key: value"`,
		"part:\n  card：1":                  "line 2 has '：'",
		"part: {card： 1}":                  "line 1 has '：'",
		"name: a\nnumber:　12":              "line 2 has a wide blank",
		"part:\n　 card: 1\n  bits: [1]":    "line 2 has a wide blank",
		"name: \"a”\nnumber: 1":            "line 1 has '”'",
		"＃ 注释\nname: a":                    "line 1 has '＃'",
		"parts:\n  — card: 1\n  - card: 2": "line 2 has '—'",
		"number: 1.2.3":                    "line 1",
		"```yaml\nname: a\n```":            "line 1 has ```",
		"name: [a]":                        "line 1",
		"name: a\nname: b":                 "line 2",
		"name: \"a\nnumber: 1":             "line",
		"\x00\x01\xff\xff\xff\xff\xff ":    "save it as UTF-8",
	} {
		err := yamlfile.Decode([]byte(text), new(file))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestAnErrorIsNotBlamedOnAnotherLine(t *testing.T) {
	err := yamlfile.Decode([]byte("name: 永嘉，平阳\nnames:\n  - 桥已封闭：请绕行\nnumber: ["), new(file))
	if err == nil || strings.Contains(err.Error(), "keyboard") || !strings.Contains(err.Error(), "line") {
		t.Error(err)
	}
}

func TestEachEncodingOfWindowsGivesTheSame(t *testing.T) {
	const text = "name: 永嘉县应急指挥中心\r\nnumber: 12\r\n"
	for name, e := range map[string]encoding.Encoding{
		"UTF-8": encoding.Nop, "UTF-8 with a mark": unicode.UTF8BOM, "ANSI": simplifiedchinese.GBK, "GB18030": simplifiedchinese.GB18030,
		"Unicode": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "Unicode big endian": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		saved, err := e.NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		var got file
		if err := yamlfile.Decode([]byte(saved), &got); err != nil || got.Name != "永嘉县应急指挥中心" || got.Number != 12 {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}
