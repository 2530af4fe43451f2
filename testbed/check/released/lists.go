package released

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var newRelease = flag.String("release", "", "write down what this release promises, under its name")

// folder contains the releases, relative to the tested package.
const folder = "testdata/releases"

// Lists contains the items of each subject, such as "body.text=string" of "POST /api/v1/messages". In a file,
// a subject has a line of its own, and its items follow on indented lines.
type Lists map[string][]string

// Hold reports everything that a release offered and today's program lacks. With the flag -release it first
// writes today's lists.
func Hold(t *testing.T, file string, today Lists) {
	t.Helper()
	if *newRelease != "" {
		Write(t, file, today.text())
	}
	for _, name := range Files(t, file) {
		release := filepath.Base(filepath.Dir(name))
		for subject, items := range read(t, name) {
			now, found := today[subject]
			if !found {
				t.Errorf("%s of release %s is gone: programs of users need it; keep it beside the new one", subject, release)
				continue
			}
			for _, item := range items {
				if !slices.Contains(now, item) {
					t.Errorf("%s: %s of release %s is gone, or has another type: programs of users need it; keep it beside the new one", subject, item, release)
				}
			}
		}
	}
}

// Files returns the file with this name from each release. At least one must exist.
func Files(t *testing.T, file string) []string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(folder, "*", file))
	if err != nil || len(names) == 0 {
		t.Fatalf("no release has a file %s: %v", file, err)
	}
	return names
}

// Making reports whether a release is the one that the flag -release names.
func Making(release string) bool { return release == *newRelease }

// Write writes a file into the folder of the new release. Without the flag -release it does nothing.
func Write(t *testing.T, file string, text []byte) {
	t.Helper()
	if *newRelease == "" {
		return
	}
	dir := filepath.Join(folder, *newRelease)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, file), text, 0o644); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, name string) Lists {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	lists, subject := make(Lists), ""
	for line := range strings.Lines(string(b)) {
		if items := strings.Fields(line); strings.HasPrefix(line, " ") {
			lists[subject] = append(lists[subject], items...)
			continue
		}
		subject = strings.TrimSpace(line)
		if subject != "" {
			lists[subject] = nil
		}
	}
	return lists
}

const maxLineWidth = 110

func (l Lists) text() []byte {
	var out strings.Builder
	for _, subject := range slices.Sorted(maps.Keys(l)) {
		out.WriteString(subject)
		column := maxLineWidth // so that the first item begins a new line
		for _, item := range slices.Compact(slices.Sorted(slices.Values(l[subject]))) {
			column += 1 + len(item)
			if column > maxLineWidth {
				out.WriteString("\n ")
				column = 2 + len(item)
			}
			out.WriteString(" " + item)
		}
		out.WriteString("\n")
	}
	return []byte(out.String())
}
