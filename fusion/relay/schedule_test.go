package relay

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestContactsArePlannedByTheHourAndTheDay(t *testing.T) {
	list := []ScheduledContact{
		{Site: 7, Bearer: "vsat", From: "08:00", To: "08:30", Days: []int{1}, Rate: 1000},
		{Site: 8, Bearer: "vsat", From: "23:30", To: "00:30", Rate: 1000},
	}
	now := time.Date(2026, 12, 18, 0, 10, 0, 0, fusion.Beijing()) // a Friday
	got := contactsAfter(now.UTC(), list)
	if len(got) < 5 || got[0].Neighbour != 8 || !got[0].From.Before(now) || !got[0].To.Equal(now.Add(20*time.Minute)) {
		t.Fatalf("the contact that began before midnight is missing: %+v", got)
	}
	var monday []time.Time
	for _, c := range got {
		if c.Neighbour == 7 {
			monday = append(monday, c.From)
		}
	}
	if len(monday) != 1 || !monday[0].Equal(time.Date(2026, 12, 21, 8, 0, 0, 0, fusion.Beijing())) {
		t.Fatalf("%v", monday)
	}

	// CheckSchedule reports an invalid entry once.
	list = append(list, ScheduledContact{Site: 1, Bearer: "vsat", From: "8", To: "09:00", Days: []int{0}})
	if errs := CheckSchedule(list, 1); len(errs) != 1 {
		t.Errorf("%v", errs)
	}
}
