package renumber_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestTheLayoutsNameEveryTable(t *testing.T) {
	layouts, err := os.ReadFile("layout.go")
	if err != nil {
		t.Fatal(err)
	}
	tables := 0
	sources, _ := filepath.Glob("../table/*.go") // the pattern is sound
	for _, name := range sources {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range regexp.MustCompile(`(\w+) +kv\.Table =`).FindAllSubmatch(source, -1) {
			if tables++; !regexp.MustCompile(`table\.` + string(found[1]) + `\b`).Match(layouts) {
				t.Errorf("layout.go doesn't say whether table.%s has numbers", found[1])
			}
		}
	}
	if tables < 100 {
		t.Errorf("only %d tables were found", tables)
	}
}
