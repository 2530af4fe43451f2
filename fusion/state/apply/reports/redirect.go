package reports

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file sends our reports to another site when the parent changes or is cut off. Report.To is the present
// recipient, and Report.Former lists the earlier ones.

// redirectReports sends a new parent the reports that nobody has taken over, since the old one may be dead or
// stolen. A site that stands in for our parent gets them too, and keeps them when the parent returns.
func redirectReports(c *apply.Change) {
	parent := c.ReportsGoTo()
	for _, r := range untakenReports(c) {
		if r.To == parent.Site || !parent.Enrolled() {
			continue
		}
		if !c.Roomy() {
			c.Set(state.RedirectingKey(), kv.Present) // the write limit is near, so continueRedirecting does the rest
			return
		}
		redirectReport(c, r, parent)
	}
}

func redirectReport(c *apply.Change, r state.Report, parent state.Peer) {
	r.Former = state.Without(r.Former, parent.Site)
	if r.To != 0 {
		r.Former = append(r.Former, r.To)
	}
	r.To, r.ToName, r.BriefReceipt = parent.Site, parent.Name, nil
	r.State, r.Arrived = state.ReportSigned, 0
	saveReport(c, r)
	sendBrief(c, r)
	sendReport(c, r)
	logReport(c, state.ReportSentEntry, r.Incident, r.Heading()+"（改报"+parent.Name+"）") // "(now sent to ...)"
}

// untakenReports lists our reports that no dispatcher above has taken over. Those that have arrived there, or went on
// paper, count only while their incident is open.
func untakenReports(c *apply.Change) (list []state.Report) {
	for _, k := range kv.Keys(c, table.IncidentOpen.Key(), kv.NoLimit) {
		for _, r := range state.ReportsOf(c, k.LastID()) {
			if !r.Incoming && r.State == state.ReportArrived {
				list = append(list, r)
			}
		}
	}
	return append(list, state.UnarrivedReports(c)...)
}

// formerRecipients lists the former parents that have an earlier report of the incident. They get the later ones too,
// or they would pass outdated figures on.
func formerRecipients(c *apply.Change, r state.Report) (sites []fusion.Site) {
	for _, earlier := range state.ReportsOf(c, r.Incident) {
		if !earlier.Incoming && earlier.To != 0 {
			sites = append(append(sites, earlier.To), earlier.Former...)
		}
	}
	return c.EnrolledPeers(state.Without(sites, r.To))
}

// recallReports marks the reports that went to a site as unsent, when a new server has replaced that site's old
// one.
func recallReports(c *apply.Change, s fusion.Site) {
	for _, r := range untakenReports(c) {
		if r.To == s && kv.Has(c, table.IncidentOpen.OfID(r.Incident)) && c.Roomy() {
			r.To, r.State, r.Arrived = 0, state.ReportSigned, 0
			saveReport(c, r)
		}
	}
}

func continueRedirecting(c *apply.Change) {
	if kv.Has(c, state.RedirectingKey()) {
		c.Delete(state.RedirectingKey())
		redirectReports(c)
	}
}

// redirectByStick sends the reports that our parent lacks to a site above it, when a USB stick is written for that
// site.
func redirectByStick(c *apply.Change, x state.Meeting) {
	for _, r := range state.ReportsForStick(c, x) {
		if c.Roomy() {
			redirectReport(c, r, c.PeerOf(x.Site))
		}
	}
}

// noteBypass lets later commands redirect the reports if the parent is cut off.
func noteBypass(c *apply.Change) {
	if c.ReportsGoTo().Site != c.PeerOf(c.Place().Parent).Site {
		c.Set(state.RedirectingKey(), kv.Present)
	}
}
