package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// skipMessage matches how package needs skips a test.
var skipMessage = regexp.MustCompile(`\.go:\d+: needs (.+?)(: |\n)`)

const lineWidth = 100

// tally counts the tests of one or more runs. A test is left out if it was skipped, and passed in no other run.
type tally struct {
	passed, skipped map[testID]bool
	need            map[testID]string
}

func (t tally) add(e event) {
	if e.Test == "" {
		return
	}
	switch e.Action {
	case "pass":
		t.passed[e.testID] = true
	case "skip":
		t.skipped[e.testID] = true
	case "output":
		if match := skipMessage.FindStringSubmatch(e.Output); match != nil {
			t.need[e.testID] = match[1]
		}
	}
}

func (t tally) String() string {
	byNeed, total := map[string]int{}, 0
	for id := range t.skipped {
		if !t.passed[id] {
			byNeed[cmp.Or(t.need[id], "something else")]++
			total++
		}
	}
	passed := fmt.Sprintf("%d Go tests and subtests passed.", len(t.passed))
	if total == 0 {
		return passed + " None was left out.\n"
	}
	mostFirst := func(a, b string) int { return cmp.Or(byNeed[b]-byNeed[a], strings.Compare(a, b)) }
	text, line := fmt.Sprintf("%s %d were left out, because they need:\n", passed, total), " "
	for _, need := range slices.SortedFunc(maps.Keys(byNeed), mostFirst) {
		item := fmt.Sprintf(" %s (%d),", need, byNeed[need])
		if len(line)+len(item) > lineWidth {
			text, line = text+line+"\n", " "
		}
		line += item
	}
	return text + strings.TrimSuffix(line, ",") + "\n"
}
