package switchboard

import (
	"testing"
	"time"
)

func TestACallWhoseFarEndDiesIsNotLoggedAsAnswered(t *testing.T) {
	for want, from := range map[string]Caller{"missed": {Digits: "8888", Trunk: "city"}, "failed": {Unit: 10001}} {
		c := Call{Status: StatusAnswered, From: from, ByUnit: 10001, Answered: time.Now(), Cause: Failed}
		if r := c.record(time.Now()); r.Result != want || r.Answered == 0 || !r.NoCallBack {
			t.Errorf("want %s, got %+v", want, r)
		}
	}
}
