package partnerlink

import (
	"context"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The site that has invited tells the other one its servers' addresses, so that a new server is found after a cut.

// tellAddresses queues our addresses if they differ from those last told, and returns what is told now.
func (k *link) tellAddresses(told string) string {
	if k.partner.Dial != nil {
		return told
	}
	var fitting []string
	for _, address := range k.deps.Addresses() {
		if !isUnusable(address) && len(fitting) < maxToldAddresses && !slices.Contains(fitting, address) {
			fitting = append(fitting, address)
		}
	}
	text := strings.Join(fitting, " ")
	if text == told || text == "" {
		return told
	}
	f := newFrame(addressesFrame, fusion.ID{}, false)
	f.add([]byte(text))
	select {
	case k.outgoing <- f:
		return text
	default: // speech fills the queue
		return told
	}
}

// maxToldAddresses leaves room for the address that works, and for two of the invitation.
const maxToldAddresses = MaxAddresses - 3

// takeAddresses keeps the other site's addresses for storeAddresses.
func (k *link) takeAddresses(f *frame) error {
	list := strings.Fields(string(f.body()))
	if k.partner.Dial == nil || len(list) > MaxAddresses || slices.ContainsFunc(list, isUnusable) {
		return partner.ErrMalformed
	}
	k.told.Store(&list)
	return nil
}

// storeAddresses adds the new ones behind the address that works. Earlier ones stay while there is room, since the
// other site doesn't know by which names we reach it. It is called again and again, so a failure is only logged.
func (k *link) storeAddresses(ctx context.Context) {
	told := k.told.Load()
	if told == nil {
		return
	}
	if !state.Upgraded(k.deps.Record) || !k.moves.Allow() {
		return
	}
	p, found := state.Find(k.deps.Record, (*state.View).Partner, k.partner.ID)
	if !found {
		return
	}
	var list []string
	for _, address := range slices.Concat([]string{k.dialled}, *told, p.Dial.Addresses) {
		if len(list) < MaxAddresses && !slices.Contains(list, address) {
			list = append(list, address)
		}
	}
	if slices.ContainsFunc(list, func(address string) bool { return !slices.Contains(p.Dial.Addresses, address) }) {
		x := state.PartnerAddresses{Partner: p.ID, Addresses: list}
		if err := k.deps.Record.Write(ctx, command.PartnerMove, fusion.ID{}, x); err != nil {
			k.deps.Log.DebugContext(ctx, "a partner's new addresses aren't stored yet", "partner", p.Name, "error", err)
			return
		}
	}
	k.told.CompareAndSwap(told, nil)
}
