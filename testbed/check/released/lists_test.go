package released

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestListsAreReadAsTheyWereWritten(t *testing.T) {
	l := Lists{"GET /a": {"query.limit", "200.id=string"}, "POST /b": nil, "long": make([]string, 0, 60)}
	for i := range 60 {
		l["long"] = append(l["long"], "item-"+string(rune('A'+i)))
	}
	name := filepath.Join(t.TempDir(), "lists")
	if err := os.WriteFile(name, l.text(), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, items := range l {
		slices.Sort(items)
	}
	if got := read(t, name); !maps.EqualFunc(got, l, slices.Equal) {
		t.Errorf("%v", got)
	}
}
