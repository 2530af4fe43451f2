package fusion_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// cuttingQuery matches calls of the View's queries that drop the older lists without a sign, and remain only for other
// programs. The SDK's methods of the same names take a context.
var cuttingQuery = regexp.MustCompile(`(\.(RollCalls|Conferences)\(([^c)]|c[^t])|View\)\.(RollCalls|Conferences)\b).*`)

func TestNoLogicSeeksOrdersOrConferencesAmongTheLatest(t *testing.T) {
	eachProductFile(t, func(name string, source []byte) {
		if call := cuttingQuery.Find(source); call != nil {
			t.Errorf("%s has %s: use one of the View's iterators", name, call)
		}
	})
}

// pageQuery matches the View's queries that give one page of a list.
var pageQuery = regexp.MustCompile(`(\bv|[vV]iew(\(\))?|View\))\.(Alerts|Arrivals|Bursts|Calls|Entries|Exercises|` +
	`Handovers|Incidents|MessagePage|Messages|Notices|PlanRuns|ReportsFrom|UnreadTexts)[(,)].*`)

// newestOnly matches a query for just the newest object.
var newestOnly = regexp.MustCompile(`(, 1\)|Limit: 1\})`)

// pageFiles answer a request for a page, and say whether there is more.
var pageFiles = strings.Fields(`
	clients/api/alert.go clients/api/arrival.go clients/api/burst.go clients/api/call.go clients/api/exercise.go
	clients/api/incident.go clients/api/notice.go
	clients/api/person_data.go clients/api/plan_run.go clients/api/position.go clients/api/report.go
	clients/field/api.go clients/field/write.go fusion/dispatch/message_list.go fusion/dispatch/message_list.go
	fusion/state/view_journal.go fusion/state/view_walk.go`)

// deviceFiles show a device its latest chatter.
var deviceFiles = strings.Fields(`
	fusion/inbox/backlog.go fusion/partner/see_groups.go`)

func TestOnlyPagesAskForALimitedList(t *testing.T) {
	eachProductFile(t, func(name string, source []byte) {
		if slices.Contains(pageFiles, name) || slices.Contains(deviceFiles, name) {
			return
		}
		for _, call := range pageQuery.FindAll(source, -1) {
			if !newestOnly.Match(call) {
				t.Errorf("%s has %s: use one of the View's iterators, such as AllMessages", name, call)
			}
		}
	})
}

// eachProductFile names each file by its path in the module.
func eachProductFile(t *testing.T, visit func(name string, source []byte)) {
	for _, p := range packages(t) {
		folder := strings.TrimPrefix(strings.TrimPrefix(p.ImportPath, module), "/")
		if within(folder, "testbed") {
			continue
		}
		for _, name := range p.GoFiles {
			source, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				t.Fatal(err)
			}
			visit(folder+"/"+name, source)
		}
	}
}
