package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Somebody whom a county and their township both list counts once, by the county's row. This file marks the rows at both
// sites, so that the record can add the township's work to the county's counts.

// markTwins sets Township in a county's new rows, and CountedAt in a township's.
func (l *lister) markTwins(v *state.View, n state.Notice, rows []state.Recipient) error {
	upgraded, err1 := v.Upgraded()
	place, err2 := v.Place()
	switch err := cmp.Or(err1, err2); {
	case err != nil || !upgraded || n.Warning == nil || len(rows) == 0:
		return err
	case isTownship(place.Code):
		return l.markCountedAbove(v, n, rows, place.Parent)
	case state.DivisionOf(place.Code).Level() == warning.Province:
		return nil
	}
	site, err1 := v.Site()
	townships, err2 := v.Peers()
	townships = slices.DeleteFunc(townships, func(p state.Peer) bool {
		return p.Parent != site.Number || !p.Enrolled() || !isTownship(p.Code)
	})
	for i, r := range rows {
		if j := slices.IndexFunc(townships, l.resident(r.Unit).livesIn); j >= 0 {
			rows[i].Township = townships[j].Site
		}
	}
	return cmp.Or(err1, err2)
}

// markCountedAbove goes by the county's word. Without it, as on a thin link, the county is taken to list the people of its
// own address book in the warning's area.
func (l *lister) markCountedAbove(v *state.View, n state.Notice, rows []state.Recipient, county fusion.Site) error {
	told, err := v.Overlap(n.ID, county)
	above := factsByFingerprint(told)
	for i, r := range rows {
		p := l.resident(r.Unit)
		isCounted := isCountedAbove(p, r, above)
		livesHere := p.countysName != "" && (p.countysDivision == "" || p.siteDivision.Contains(p.countysDivision))
		if told.Version == 0 && livesHere && n.CameFrom(county) {
			p.fix = state.Fix{} // the county doesn't go by it
			_, cover := p.part(n.Warning.Warning, time.Now())
			isCounted = r.Why == state.GotEarlier || (cover != warning.Outside && p.inAudienceOf(n))
		}
		if isCounted {
			rows[i].CountedAt = county
		}
	}
	return err
}

// isCountedAbove is false for somebody who is overdue for a duty that the county doesn't know. It must see that row.
func isCountedAbove(p resident, r state.Recipient, above map[uint64]state.TwinFacts) bool {
	facts := above[p.fingerprint()]
	return facts.Has(state.TwinCounted) && p.isKnownToCounty() && (!r.Late() || facts.Has(state.TwinMustConfirm))
}

// recount corrects a township's marks by its county's latest word.
func (l *lister) recount(n state.Notice, rows []state.Recipient, above map[uint64]state.TwinFacts) []state.Finding {
	var found []state.Finding
	for _, r := range rows {
		switch isCounted := isCountedAbove(l.resident(r.Unit), r, above); {
		case isCounted && r.CountedAt == 0:
			found = append(found, state.Finding{Notice: n.ID, Unit: r.Unit, What: state.FoundTwin})
		case !isCounted && r.CountedAt != 0:
			found = append(found, state.Finding{Notice: n.ID, Unit: r.Unit, What: state.FoundNoTwin})
		}
	}
	return found
}

// leftToCounty returns a row for each of some people whom only the county has listed for a notice, as far as its word
// tells. An update or a lifting needs them, since the county may be cut off by then.
func leftToCounty(v *state.View, n state.Notice, people []resident) (rows []state.Recipient, _ error) {
	site, err1 := v.Site()
	place, err2 := v.Place()
	told, err3 := v.Overlap(n.ID, place.Parent)
	if err := cmp.Or(err1, err2, err3); err != nil || len(told.People) == 0 {
		return nil, err
	}
	above := factsByFingerprint(told)
	for _, p := range people {
		facts, isTwin := above[p.fingerprint()]
		if !isTwin {
			continue
		}
		if _, isListed, _ := v.Recipient(n.ID, site.Number, p.Unit); isListed { // after an error they count as left
			continue
		}
		proofIf := func(some state.TwinFacts) (proof state.Proof) {
			state.SetIf(&proof, state.Proof{At: n.At, Means: state.BySite}, facts&some != 0)
			return proof
		}
		r := state.Recipient{Site: site.Number, Unit: p.Unit, Name: p.name, MustConfirm: facts.Has(state.TwinMustConfirm),
			Sent:      proofIf(state.TwinTexted | state.TwinCalled | state.TwinReached | state.TwinConfirmed),
			Delivered: proofIf(state.TwinReached | state.TwinConfirmed), Confirmed: proofIf(state.TwinConfirmed)}
		r.Part, _ = p.part(n.Warning.Warning, n.Warning.ID.Sent)
		state.SetIf(&r.Rule, 1, r.MustConfirm || facts.Has(state.TwinCalled))
		state.SetIf(&r.Unreachable, state.NoGateway, facts&(state.TwinTexted|state.TwinCalled) == 0)
		rows = append(rows, r)
	}
	return rows, nil
}
