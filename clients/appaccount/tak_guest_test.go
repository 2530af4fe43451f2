package appaccount

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/partner"
)

func TestAPartnersAppLosesOnlyChatterToTheLimit(t *testing.T) {
	t.Parallel()
	var all []partner.DisclosedMessage
	for range guestTexts + 1 {
		all = append(all, partner.DisclosedMessage{Order: true}, partner.DisclosedMessage{Flash: true},
			partner.DisclosedMessage{})
	}
	if got := len(latestMessages(all)); got != len(all)-1 {
		t.Errorf("%d of %d messages remain, want all but one", got, len(all))
	}
}
