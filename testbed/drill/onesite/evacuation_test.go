package onesite

import (
	"testing"
	"time"
)

func TestARecordIsHeldAgainstWhatPeopleDid(t *testing.T) {
	given := time.Date(2027, 1, 15, 23, 59, 50, 0, beijing())
	record := readLine("全体立即撤离 撤离片区 4 人中 2 人已确认：甲 23:59:55（按键）、乙 00:00:10（chief口头核实）"+
		" · 2 人未确认：丙、丁 · 戊、甲只确认了撤离信号", given)
	person := func(name, how string, after time.Duration) *evacuee {
		return &evacuee{name: name, how: how, confirmBegan: given.Add(after), confirmEnded: given.Add(after + time.Second)}
	}
	people := []*evacuee{person("甲", byKey, 5*time.Second), person("乙", byChief, 19*time.Second),
		person("丙", "", 0), person("丁", "", 0)}
	c := compare(people, record)
	if c.confirmed != 2 || c.unconfirmed != 2 || len(c.wrongConfirmed)+len(c.wrongUnconfirmed) != 0 || len(c.lags) != 2 || c.lags[0].ms != 0 || c.lags[1].ms != 0 {
		t.Fatalf("%+v of %v", c, record)
	}
	// Each of these people did something other than the record says.
	for _, x := range []struct {
		fault  string
		person *evacuee
	}{
		{"somebody isn't listed", person("戊", "", 0)},
		{"somebody who confirmed is missing", person("丙", byKey, 0)},
		{"somebody who didn't has confirmed", person("甲", "", 0)},
		{"the way is another one", person("甲", byMessage, 0)},
	} {
		if c := compare([]*evacuee{x.person}, record); len(c.wrongConfirmed)+len(c.wrongUnconfirmed) != 1 ||
			c.confirmed+c.unconfirmed != 0 {
			t.Errorf("%s: %+v", x.fault, c)
		}
	}
	if c := compare([]*evacuee{person("甲", byKey, time.Minute)}, record); len(c.lags) != 1 || c.lags[0].ms != 55_000 {
		t.Errorf("a time that is 55 s too early is off by %v ms", c.lags)
	}
}
