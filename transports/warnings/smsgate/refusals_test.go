package smsgate

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestRetriesToBarredNumbersSayNothingOfTheGateway(t *testing.T) {
	refused := func(detail string) error { return fusion.E(fusion.Conflict, "sms_refused", "%s", detail) }
	var r refusals
	now, barred := time.Unix(1_800_000_000, 0), []string{"1", "2", "3", "4"}
	for _, number := range barred {
		r.concernsOnlyNumber(number, refused("黑名单"), now)
		r.concernsOnlyNumber("9", nil, now)
	}
	for range 12 {
		now = now.Add(15 * time.Minute)
		for _, number := range barred {
			if !r.concernsOnlyNumber(number, refused("黑名单"), now) {
				t.Fatalf("the retry to %s at %v counts against the gateway", number, now)
			}
		}
	}
	if r.concernsOnlyNumber("1", refused("余额不足"), now) {
		t.Error("a refusal for lack of credit was blamed on the number, not the gateway")
	}
}

func TestABarredNumberIsNoFaultOfAGatewayThatHasJustStarted(t *testing.T) {
	var r refusals
	for i, number := range []string{"1", "2", "3"} {
		if got := r.concernsOnlyNumber(number, fusion.E(fusion.Conflict, "sms_refused", "9 黑名单"), time.Now()); got != (i < 2) {
			t.Errorf("refusal %s concerns only the number: %t", number, got)
		}
	}
}
