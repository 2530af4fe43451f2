package server

import (
	"context"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/trustpage"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
)

// limitCA carries out "ca limit". The words are whether it is narrow, and further names.
func (c *console) limitCA(ctx context.Context, words []string) (string, error) {
	trust := c.trust
	if len(words) == 0 {
		return "", cmdline.ErrUsage
	}
	wanted := words[1:]
	if words[0] != "true" {
		wanted = append(pki.PrivateNetworks(), wanted...)
	}
	limits, err := datadir.Limits(c.cfg, wanted, c.nodes.origins.All())
	if err == nil {
		err = trust.refresh()
	}
	if err != nil {
		return "", err
	}
	before := trust.offer.Load()
	if slices.Equal(pki.LimitsOf(before.ca).List(), limits.List()) {
		return trustpage.Describe(before.ca) + "The CA has these limits already. Nothing was changed.\n", nil
	}
	ca, err := c.data.AddLimitedCA(ctx, limits)
	if err != nil {
		return "", err
	}
	text := trustpage.Describe(ca.Root) + limitNote
	if earlier := before.chains.Limited; len(earlier) == state.MaxLimitedCAs {
		oldest := earlier[len(earlier)-1].Root.Subject.CommonName
		text += fmt.Sprintf("warning: devices with the oldest CA, %q, must install this one now.\n", oldest)
	}
	return text, trust.refresh()
}

const limitNote = `The certificate page now offers this CA. Print open invitations again: they show its fingerprint.
Devices with an earlier CA go on working within that one's limits. Have people install this one, and remove the other.
`
