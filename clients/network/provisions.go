package network

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

// addLacks judges a site below by its last report. A provision that the site hasn't told of is never taken for granted.
func (s *survey) addLacks(row *wire.NetworkSite) {
	judge := func(p wire.Provision, told, has bool) {
		if !told {
			row.Untold = append(row.Untold, p)
		} else if !has {
			row.Lacks = append(row.Lacks, p)
		}
	}
	var own, theirs state.Condition
	if c := s.conditions[s.self]; c != nil {
		own = c.Condition
	}
	if c := s.conditions[row.Site]; c != nil {
		theirs = c.Condition
	}
	ours, its := releaseNumber(own.Release), releaseNumber(row.Release)
	judge(wire.HasRelease, row.Older || (ours != nil && its != nil), !row.Older && slices.Compare(its, ours) >= 0)
	p := theirs.Provisions
	judge(wire.HasBackup, p != nil, p != nil && p.Backup)
	judge(wire.HasSpareLink, row.Reported != 0, len(s.link(row.Site, row.Parent).Bearers) > 1)
	judge(wire.HasSOSTaker, p != nil, p != nil && p.SOSTaker)
}

// releaseNumber returns the parts of a version such as "0.5.1+f2f1f1fdb", without the build. It is nil for any other text.
func releaseNumber(version string) (parts []int) {
	number, _, _ := strings.Cut(version, "+")
	for part := range strings.SplitSeq(number, ".") {
		n, err := strconv.Atoi(part)
		if err != nil {
			return nil
		}
		parts = append(parts, n)
	}
	return parts
}
