package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
)

// testID names a test, or a whole package if Test is empty.
type testID struct{ Package, Test string }

// event is a line of "go test -json": see "go doc test2json".
type event struct {
	testID
	Action, Output string
}

// readEvents treats a line that isn't JSON as output of no package.
func readEvents(in io.Reader, handle func(event)) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			e = event{Action: "output", Output: lines.Text() + "\n"}
		}
		handle(e)
	}
	return lines.Err()
}

// progress prints a line for each package that passes. Of the others it prints the output of the tests that failed
// or never ended.
type progress struct {
	out    io.Writer
	held   map[string][]event // output by package
	failed []string
}

func (p *progress) add(e event) {
	held := p.held[e.Package]
	switch {
	case e.Package == "": // the compiler's
		fmt.Fprint(p.out, e.Output)
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
		p.held[e.Package] = append(held, e)
	case e.Test != "" && (e.Action == "pass" || e.Action == "skip"):
		p.held[e.Package] = slices.DeleteFunc(held, func(line event) bool { return line.Test == e.Test })
	case e.Action == "pass" && len(held) > 0:
		fmt.Fprint(p.out, held[len(held)-1].Output)
	case e.Action == "fail":
		p.failed = append(p.failed, strings.TrimSpace(e.Package+" "+e.Test))
		p.flush(e.testID)
	}
}

// flush prints the held output of a test, or all that is left of a package.
func (p *progress) flush(id testID) {
	var kept []event
	for _, line := range p.held[id.Package] {
		if id.Test == "" || line.Test == id.Test {
			fmt.Fprint(p.out, line.Output)
		} else {
			kept = append(kept, line)
		}
	}
	p.held[id.Package] = kept
}
