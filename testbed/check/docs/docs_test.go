package docs

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestTheDocumentation(t *testing.T) {
	tr := readTree(t, os.DirFS("../../.."))
	t.Run("links and cited names exist", func(t *testing.T) {
		for _, fault := range tr.faults() {
			t.Error(fault)
		}
	})
	t.Run("the manual is whole by itself", func(t *testing.T) { checkManual(t, tr) })
	t.Run("cited commands exist", func(t *testing.T) { checkCommands(t, tr) })
	t.Run("the map of fusion has every folder", func(t *testing.T) { checkMap(t, tr) })
}

// checkManual wants each page in the index. No link may leave the manual, which is installed without the sources.
func checkManual(t *testing.T, tr *tree) {
	const index, changelog, folder = "cmd/guantong/MANUAL.md", "cmd/guantong/CHANGELOG.md", "cmd/guantong/manual"
	inManual := func(name string) bool {
		return name == index || name == changelog || strings.HasPrefix(name, folder+"/") && path.Ext(name) == ".md"
	}
	indexed := map[string]bool{index: true}
	for _, l := range tr.pages[index].links {
		file, _ := resolve(index, l.text)
		indexed[file] = true
	}
	for _, name := range tr.paths {
		if !inManual(name) {
			continue
		}
		if !indexed[name] {
			t.Errorf("%s doesn't list %s", index, name)
		}
		for _, l := range tr.pages[name].links {
			if file, _ := resolve(name, l.text); file != "" && !inManual(file) {
				t.Errorf("%s:%d: the link %s leaves the manual", name, l.line, l.text)
			}
		}
	}
}

var serverCommand = regexp.MustCompile(`(?:^|\s)guantong\s+([a-z]+)`)

// checkCommands compares all pages with the list of commands. A test of cmd/server compares that with the program.
func checkCommands(t *testing.T, tr *tree) {
	const list = "cmd/guantong/manual/reference/commands.md"
	listed := commandsOf(tr.pages[list])
	for _, name := range tr.paths {
		for _, command := range commandsOf(tr.pages[name]) {
			if !slices.Contains(listed, command) {
				t.Errorf("%s names guantong %s, which %s doesn't list", name, command, list)
			}
		}
	}
}

func commandsOf(p page) (commands []string) {
	for _, code := range slices.Concat(p.spans, p.blocks) {
		for _, command := range find(serverCommand, code.text) {
			commands = append(commands, command.text)
		}
	}
	return commands
}

func checkMap(t *testing.T, tr *tree) {
	const readme = "fusion/README.md"
	listed := map[string]bool{}
	for _, l := range tr.pages[readme].links {
		file, _ := resolve(readme, l.text)
		listed[file] = true
	}
	for _, name := range tr.paths {
		if path.Dir(name) == "fusion" && path.Ext(name) == "" && !listed[name] {
			t.Errorf("%s has no link to %s", readme, name)
		}
	}
}

const exampleSource = `// Package talk is used by core/talk, and was used by core/gone.
package talk

import "net/http"

type base struct{ Name string }

type Seat[T any] struct{ *base }

func (*Seat[T]) Push(http.Handler) {}

func TestSeatsAreKept() {}
`

func TestFaultsAreFound(t *testing.T) {
	const inComment = "core/talk/doc.go: no file or folder core/gone"
	for _, c := range []struct{ page, want string }{
		{"[a](core/talk) [b](core/DESIGN.md#the-floor-话权) [c](core/DESIGN.md#the-floor-话权-1)", ""},
		{"# Top\n[a](#top) [b](https://example.org/gone#x) `f[a](b)`", ""},
		{"`core/talk` `talk/doc.go` `d*.go` `./core/...` `data/keys` `nodes.listen` `/etc/hosts`", ""},
		{"`talk.Seat` `talk.Seat.Push` `Seat.Name` `core/talk.Seat` `net/http` `http.Client` `TestSeatsAreKept`", ""},
		{"`make run` and make sure\n\n    make run\n    go test ./core/talk", ""},
		{"[a\nb](gone.md)", "2: no file for the link gone.md"},
		{"[a](core/DESIGN.md#comment)", "1: no heading for the link core/DESIGN.md#comment"},
		{"`core/gone`", "1: no file or folder core/gone"},
		{"`gone/doc.go`", "1: no file or folder gone/doc.go"},
		{"`gone*.go`", "1: no file or folder gone*.go"},
		{"`talk.Gone`", "1: no Go name talk.Gone"},
		{"`gone.Seat`", "1: no Go name gone.Seat"},
		{"`gone/talk.Seat`", "1: no Go name gone/talk.Seat"},
		{"`talk.Seat.Gone`", "1: no Go name talk.Seat.Gone"},
		{"`Seat.Gone()`", "1: no Go name Seat.Gone()"},
		{"`TestGone`", "1: no test TestGone"},
		{"`make\ngone`", "1: no make target gone"},
		{"```sh\nmake run && make gone\n```", "2: no make target gone"},
		{"text\n\n    go test ./core/gone", "3: no file or folder core/gone"},
	} {
		got := readTree(t, fstest.MapFS{
			"README.md":         {Data: []byte(c.page)},
			"Makefile":          {Data: []byte("run: build\n")},
			"core/DESIGN.md":    {Data: []byte("# The floor (话权)\n## The `floor`: 话权\n```\n# comment\n```\n")},
			"core/talk/doc.go":  {Data: []byte(exampleSource)},
			"node_modules/a.md": {Data: []byte("[a](gone.md)")},
		}).faults()
		want := []string{inComment}
		if c.want != "" {
			want = []string{"README.md:" + c.want, inComment}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q gives:\n%s\nwant:\n%s", c.page, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}
