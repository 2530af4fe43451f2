package locations

import (
	"crypto/ed25519"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// A neighbour may send fixBurst fixes at once, and fixRate in each second.
const fixBurst, fixRate = 10_000, 2000

// The reasons under which refusals are counted.
const (
	tooMany   = "too_many_requests"
	noMember  = "site_unknown"
	notItsOwn = "not_its_own"
)

// Receive takes a neighbour's batch. It returns ErrMalformed, or an error of the record.
func (in *Inbox) Receive(now time.Time, v *state.View, from fusion.Site, data []byte) error {
	watchers, fixes, err := decode(data)
	if err != nil {
		return err
	}
	if in.allowances[from] == nil {
		in.allowances[from] = rate.NewLimiter(fixRate, fixBurst)
	}
	if !in.allowances[from].AllowN(now, max(len(fixes), 1)) {
		in.refused[tooMany]++
		return nil
	}
	t, err := v.Tree()
	if err != nil {
		return err
	}
	return in.admit(now, v, t, from, watchers, in.holdEarly(now, t, from, fixes))
}

// admit keeps the watchers and the valid fixes of a batch, if its sender is a member of the tree. It counts refusals.
func (in *Inbox) admit(now time.Time, v *state.View, t *tree.Tree, from fusion.Site, watchers *tree.Set,
	fixes []state.SharedFix) error {
	key, err := v.MemberKey(t, from)
	if key == nil || err != nil {
		in.refused[noMember]++
		return err
	}
	if watchers != nil {
		in.watches[from] = *watchers
	}
	keys := make(map[fusion.Site][]byte)
	for _, x := range fixes {
		if keys[x.Signer] == nil {
			if keys[x.Signer], err = v.MemberKey(t, x.Signer); err != nil {
				return err
			}
		}
		x.From = from
		if reason := refusal(now, t, keys[x.Signer], x); reason != "" {
			in.refused[reason]++
		} else {
			in.keep(x)
		}
	}
	return nil
}

// refusal says why a fix isn't believed. It is empty for a good one.
func refusal(now time.Time, t *tree.Tree, signerKey []byte, x state.SharedFix) string {
	switch err := x.Fix.Check(state.MillisOf(now)); {
	case err != nil:
		return fusion.ReasonOf(err)
	case signerKey == nil:
		return noMember
	case !t.Within(x.Fix.Unit.Site(), x.Signer) || !ed25519.Verify(signerKey, signedText(x), x.Signature):
		return notItsOwn
	}
	return ""
}
