package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// endLostOnContact ends the lost status when something arrives from the site, and writes an audit entry for that.
func (c *Change) endLostOnContact(s fusion.Site) {
	l, there := kv.Get[state.Lost](c, table.Lost.OfSite(s))
	if !there || !l.Open() {
		return
	}
	l.Heard = c.At()
	c.SaveLost(l)
	c.AppendAudit(state.Audit{By: "system", Action: "site.found", Target: state.SiteName(s), Result: "ok"})
}

// SaveLost stores a site's lost status (失联), which package sites declares.
func (c *Change) SaveLost(l state.Lost) {
	c.Save(table.Lost.OfSite(l.Site), l)
	c.Emit("lost", state.SiteName(l.Site), l)
}
