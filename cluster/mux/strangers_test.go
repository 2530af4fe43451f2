package mux

import (
	"fmt"
	"testing"
	"time"
)

func TestAStrangerIsAuditedOnceAMinuteAndManyFillNoMemory(t *testing.T) {
	var s refusalLog
	now := time.Unix(1_800_000_000, 0)
	if !s.shouldReport("a", "other_ca", now) || s.shouldReport("a", "other_ca", now.Add(time.Second)) ||
		!s.shouldReport("a", "other_site", now) || !s.shouldReport("a", "other_ca", now.Add(time.Minute)) {
		t.Error("a stranger is audited too often, or never again")
	}
	noted := 0
	for i := range 10_000 {
		if s.shouldReport(fmt.Sprint(i), "other_ca", now.Add(time.Minute)) {
			noted++
		}
	}
	if noted > maxRefusals || len(s.last) > maxRefusals {
		t.Errorf("%d noted, %d remembered", noted, len(s.last))
	}
	if !s.shouldReport("b", "other_ca", now.Add(3*time.Minute)) {
		t.Error("nobody is audited any more")
	}
}
