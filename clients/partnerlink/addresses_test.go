package partnerlink_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestALinkedPartnerLearnsNewAddressesAndKeepsTheOneThatWorks(t *testing.T) {
	t.Parallel()
	a, b := newSite(t), newSite(t)
	_, invitation := a.invite("乙")
	atB := b.accept("甲", invitation)
	b.await("/partners", `"up":true`)
	// The link stays up at the first address, so the others are never dialled.
	a.Addresses.Store(&[]string{"second.invalid:8443", "no address/", "third.invalid:8443"})
	want := []string{invitation.Addresses[0], "second.invalid:8443", "third.invalid:8443"}
	b.until("the new addresses", func() bool {
		p, _ := state.Find(b.Record, (*state.View).Partner, atB)
		return slices.Equal(p.Dial.Addresses, want)
	})
}
