package reference

import (
	"flag"
	"os"
	"strings"
	"testing"
)

const (
	root          = "../../../"
	updateCommand = "go test ./testbed/check/reference -update"
)

var update = flag.Bool("update", false, "write the manual's generated pages anew")

// checkPage fails if a page of the manual's reference doesn't have this text. With -update it writes the page.
func checkPage(t *testing.T, name, text string) {
	t.Helper()
	notice := "<!-- Generated from the code. Don't edit it; run: " + updateCommand + " -->\n\n"
	checkFile(t, "cmd/guantong/manual/reference/"+name, notice+text)
}

// checkFile does the same for any file, named from the repository's root.
func checkFile(t *testing.T, name, text string) {
	t.Helper()
	file := root + name
	if *update {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if kept, err := os.ReadFile(file); err != nil || string(kept) != text {
		t.Errorf("%s is stale (%v): run %s", name, err, updateCommand)
	}
}

// row returns a row of a Markdown table.
func row(cells ...string) string {
	var out strings.Builder
	for _, cell := range cells {
		out.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
	}
	return out.String() + "|\n"
}

// head returns the first two rows of a Markdown table.
func head(cells ...string) string {
	return "\n" + row(cells...) + strings.Repeat("|---", len(cells)) + "|\n"
}

// spans returns names as a list of code spans.
func spans(names ...string) string {
	if len(names) == 0 {
		return ""
	}
	return "`" + strings.Join(names, "`, `") + "`"
}
