package api

import (
	"fmt"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/people/identity"
)

func TestNoTicketGetsIntoALog(t *testing.T) {
	r := httptest.NewRequest("GET", "/hls/0123456789abcdef/index.m3u8", nil)
	r.SetPathValue("ticket", "0123456789abcdef")
	if got := loggedPath(r); got != "/hls/…/index.m3u8" {
		t.Error(got)
	}
}

func TestNobodyTakesAllTickets(t *testing.T) {
	var all tickets
	now := time.Unix(0, 0)
	ticketOf := func(user string) ticket {
		return ticket{caller: &caller{session: &identity.Session{User: user}}, until: now.Add(ticketLife)}
	}
	given := 0
	for i := range maxTickets {
		if all.add(fmt.Sprint(i), ticketOf("alice"), now) {
			given++
		}
	}
	if given != maxUserTickets || !all.add("one", ticketOf("bob"), now) {
		t.Errorf("alice got %d tickets; want her limit, and one left for bob", given)
	}
}
