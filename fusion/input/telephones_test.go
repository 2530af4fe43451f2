package input_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/input"
)

func TestACellMayHoldSeveralTelephoneNumbers(t *testing.T) {
	const a, b = "13857712345", "13957754321"
	for cell, want := range map[string][]string{
		"":                            nil,
		"138 5771 2345":               {a},
		"13857712345.00":              {a}, // a spreadsheet's number format adds decimals
		"13857712345.0;0577-67222222": {a, "057767222222"},
		"13857712345、13957754321":     {a, b},
		"13857712345/13957754321":     {a, b},
		"13857712345 13957754321":     {a, b},
		"13857712345\n13957754321":    {a, b},
		"１３８５７７１２３４５；139-5775-4321": {a, b},
		"67222222/67223333":                        {"67222222", "67223333"},
		"13857712345(660001)":                      {a, "660001"},
		"138 5771 2345 / 660001":                   {a, "660001"},
		"13857712345 660001 13957754321（短号660002）": {a, b, "660001", "660002"},
		"13857712345 67222222":                     {a, "67222222"},
		"67222222 67223333":                        {"67222222", "67223333"},
		"13,857,712,345":                           {a},
		"110,119":                                  {"110", "119"},
		"0577/67222222":                            {"057767222222"},
		"(0577)67222222,+86 " + a:                  {"057767222222", "+86" + a},
	} {
		if got, ok := input.Telephones(cell); !ok || !slices.Equal(got, want) {
			t.Errorf("%q: %q %v, want %q", cell, got, ok, want)
		}
	}
	for _, cell := range []string{"1.38577E+10", "张三", "13857712345（家里）", "13857712345 转 801"} {
		if got, ok := input.Telephones(cell); ok {
			t.Errorf("%q is taken for %q", cell, got)
		}
	}
}
