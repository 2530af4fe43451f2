package onesite

import (
	"testing"
	"time"
)

func TestARecordIsHeldAgainstWhatPeopleDid(t *testing.T) {
	given := time.Date(2027, 1, 15, 23, 59, 50, 0, beijing())
	record := readLine("全体立即撤离 撤离片区 4 人中 2 人已确认：甲 23:59:55（按键）、乙 00:00:10（chief口头核实） 2 人未确认：丙、丁", given)
	did := func(name, how string, after time.Duration) *evacuee {
		return &evacuee{name: name, how: how, began: given.Add(after), ended: given.Add(after + time.Second)}
	}
	people := []*evacuee{did("甲", byKey, 5*time.Second), did("乙", byChief, 19*time.Second), did("丙", "", 0), did("丁", "", 0)}
	c := compare(people, record)
	if c.confirmed != 2 || c.missing != 2 || len(c.wrong)+len(c.lost) != 0 || len(c.off) != 2 || c.off[0].ms != 0 || c.off[1].ms != 0 {
		t.Fatalf("%+v of %v", c, record)
	}
	for _, x := range []struct {
		fault  string
		person *evacuee
	}{
		{"somebody isn't listed", did("戊", "", 0)},
		{"somebody who confirmed is missing", did("丙", byKey, 0)},
		{"somebody who didn't has confirmed", did("甲", "", 0)},
		{"the way is another one", did("甲", byMessage, 0)},
	} {
		if c := compare([]*evacuee{x.person}, record); len(c.wrong)+len(c.lost) != 1 || c.confirmed+c.missing != 0 {
			t.Errorf("%s: %+v", x.fault, c)
		}
	}
	if c := compare([]*evacuee{did("甲", byKey, time.Minute)}, record); len(c.off) != 1 || c.off[0].ms != 55_000 {
		t.Errorf("a time that is 55 s too early is off by %v ms", c.off)
	}
}
