package floor

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"

	"pgregory.net/rapid"
)

var update = flag.Bool("update", false, "write TABLE.md anew")

// TestTableIsPrinted prints the table (go test shows it with -v) and checks that TABLE.md is up to date.
func TestTableIsPrinted(t *testing.T) {
	var doc bytes.Buffer
	doc.WriteString("# The transitions\n\nWritten by `go test ./fusion/floor -run Table -update`, from what the code runs. The first row whose guard holds is taken;\n`=` is the same state. Clauses are of TS 24.380; `ours` is explained in DESIGN.md.\n")
	doc.WriteString("\n## Floor control server (§6.3.4, and §6.3.5 towards each participant)\nA guard is about the seat that the input came from, unless it says otherwise.\n\n```\n")
	printRows(&doc, table())
	doc.WriteString("```\n")
	fmt.Print(doc.String())

	if *update {
		if err := os.WriteFile("TABLE.md", doc.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	kept, err := os.ReadFile("TABLE.md")
	if err != nil || !bytes.Equal(kept, doc.Bytes()) {
		t.Fatalf("TABLE.md is not what the code runs (%v): go test ./fusion/floor -run Table -update", err)
	}
}

// TestTable checks that the table has a row for every state and input, and that random walks take every
// possible row, from each of its states and inputs, and no other row.
func TestTable(t *testing.T) {
	checkComplete(t, transitions)

	seen := map[seenRow]int{}
	walk := func() { rapid.Check(t, func(t *rapid.T) { newWalker(t, seen).walk(60) }) }
	if testing.Short() { // these walks find wrong rows, but are too few to take every row
		seeded(t, "1", "200", walk)
		return
	}
	missing := unseen(seen)
	for seed := 1; len(missing) > 0 && seed <= 30; seed++ {
		seeded(t, strconv.Itoa(seed), "4000", walk)
		missing = unseen(seen)
	}
	for _, m := range missing {
		t.Errorf("never seen: %v × %v when %q", m.from, m.on, m.row.when.name)
	}
}

// unseen lists the possible rows, by state and input, that no walk took. walker.watch catches wrong rows.
func unseen(seen map[seenRow]int) (missing []seenRow) {
	for s := range State(numStates) {
		for k := range Kind(numKinds) {
			for _, r := range transitions[s][k] {
				if row := (seenRow{s, k, r}); seen[row] == 0 && !r.never {
					missing = append(missing, row)
				}
			}
		}
	}
	return missing
}

// seeded runs rapid with a fixed seed, so that coverage is the same every time.
func seeded(t *testing.T, seed, checks string, run func()) {
	for name, value := range map[string]string{"rapid.seed": seed, "rapid.checks": checks} {
		f := flag.Lookup(name)
		old := f.Value.String()
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = flag.Set(name, old) }()
	}
	run()
}

// checkComplete proves that every state and input has rows, and that the last of them has no guard.
func checkComplete(t *testing.T, ix *index) {
	for s := range numStates {
		for k := range numKinds {
			rows := ix[s][k]
			if len(rows) == 0 {
				t.Errorf("no row for %v × %v", State(s), Kind(k))
				continue
			}
			for i, r := range rows {
				if unguarded := r.when.holds == nil; unguarded != (i == len(rows)-1) {
					t.Errorf("%v × %v: row %d of %d, guard %q", State(s), Kind(k), i+1, len(rows), r.when.name)
				}
				if r.clause == "" || r.stays && r.to != 0 {
					t.Errorf("%v × %v: row %d is not well-formed", State(s), Kind(k), i+1)
				}
			}
		}
	}
}

func printRows(out io.Writer, rows []row) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "STATE\tINPUT\tWHEN\tNEXT\tCLAUSE\tDO")
	for s := range numStates {
		for k := range numKinds {
			for i := range rows {
				if r := &rows[i]; r.appliesTo(State(s), Kind(k)) && !r.never {
					fmt.Fprintf(w, "%v\t%v\t%s\t%s\t%s\t%s\n", State(s), Kind(k), r.when.name, nextState(r), r.clause, actionNames(r))
				}
			}
		}
	}
	w.Flush()
}

func actionNames(r *row) string {
	var names []string
	for _, a := range r.do {
		names = append(names, a.name)
	}
	if len(names) == 0 {
		return "–"
	}
	return strings.Join(names, "; ")
}

func nextState(r *row) string {
	if r.stays {
		return "="
	}
	return r.to.String()
}

// appliesTo reports whether the row is for this state and input.
func (r *row) appliesTo(s State, k Kind) bool {
	return slices.Contains(r.in, s) && slices.Contains(r.on, k)
}
