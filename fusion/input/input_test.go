package input_test

import (
	"encoding/json"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/input"
)

type cases struct {
	Telephone, Number, Code, Compact, Name, File map[string]string
}

func read(t *testing.T) (c cases) {
	t.Helper()
	data, err := os.ReadFile("testdata/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &c); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestTextAsPeopleTypeIt(t *testing.T) {
	c := read(t)
	for _, kind := range []struct {
		name  string
		read  func(string) string
		cases map[string]string
	}{
		{"Telephone", input.Telephone, c.Telephone}, {"Number", input.Number, c.Number}, {"Code", input.Code, c.Code},
		{"Compact", input.Compact, c.Compact}, {"Name", input.Name, c.Name},
		{"FileName", func(s string) string { return input.FileName(s, 24) }, c.File},
	} {
		if len(kind.cases) == 0 {
			t.Errorf("%s has no cases", kind.name)
		}
		for text, want := range kind.cases {
			if got := kind.read(text); got != want {
				t.Errorf("%s(%q) = %q, want %q", kind.name, text, got, want)
			}
		}
	}
}

func FuzzDegrees(f *testing.F) {
	f.Add("东经120度30分")
	f.Add(strings.Repeat("1 ", 200))
	f.Fuzz(func(t *testing.T, text string) {
		if v, ok := input.Degrees(text); ok && (math.IsNaN(v) || len(text) > 200) {
			t.Errorf("%q gives %v", text, v)
		}
	})
}
