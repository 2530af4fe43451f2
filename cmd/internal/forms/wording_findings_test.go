package forms

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A finding that is reworded in its kind would be shown in English again.
func TestEachWordingOfAFindingHasItsSource(t *testing.T) {
	var code string
	for _, kind := range []string{"adapter", "analogue", "usrp", "telephone/sipradio", "warnings/carrier"} {
		files, _ := filepath.Glob("../../../transports/" + kind + "/*.go")
		for _, file := range files {
			if text, _ := os.ReadFile(file); !strings.HasSuffix(file, "_test.go") {
				code += strings.ReplaceAll(string(text), "%%", "%")
			}
		}
	}
	for _, w := range findings {
		for piece := range strings.SplitSeq(strings.ReplaceAll(w.source, ": ", ":*"), "*") {
			if !strings.Contains(code, strings.Trim(piece, " ,")) {
				t.Errorf("no kind says %q of %q", piece, w.source)
			}
		}
	}
}
