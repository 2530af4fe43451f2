package logins

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

const maxLimitedCASize = 8 << 10 // octets

// addLimitedCA stores the certificates of a CA that is valid only for the site's own names and addresses, so that
// people can safely install it. Only the newest few CAs are kept.
func addLimitedCA(c *apply.Change, x state.LimitedCA) error {
	if err := state.CheckName("CA's name", x.Name); err != nil {
		return err
	}
	c.Target = x.Name
	if min(len(x.Root), len(x.Bridge)) == 0 || max(len(x.Root), len(x.Bridge)) > maxLimitedCASize {
		return refuse.Bad("bad_ca", "a CA's certificate has 1 to %d octets: give fewer names", maxLimitedCASize)
	}
	all := append([]state.LimitedCA{x}, state.LimitedCAs(c)...)
	c.Save(table.LimitedCA.Key(), all[:min(len(all), state.MaxLimitedCAs)])
	return nil
}
