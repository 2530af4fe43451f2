package released

import (
	"os"
	"strings"
	"testing"
)

// Commands runs the command lines in each release's file. A command may fail, but the program must still know
// it with its flags and arguments. Unknown reports whether an error means that it doesn't. Variables such as
// $DIR get their values from vars.
func Commands(t *testing.T, file string, vars map[string]string, run func(args []string) error, unknown func(error) bool) {
	t.Helper()
	for _, name := range Files(t, file) {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(b)) {
			words := strings.Fields(line)
			if len(words) == 0 || words[0] == "#" {
				continue
			}
			for i, w := range words {
				words[i] = os.Expand(w, func(v string) string { return vars[v] })
			}
			args := words[1:] // without the program's name
			if err := run(args); err != nil && unknown(err) {
				t.Errorf("%s: %q no longer works: %v; people and scripts type it, so keep an alias", name, strings.TrimSpace(line), err)
			}
		}
	}
}
