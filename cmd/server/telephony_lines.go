package server

import (
	"context"
	"math"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/switchboard/budget"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// keepLineBudget tells the other nodes of this node's outside lines, and keeps each trunk's last line free.
func (s *telephony) keepLineBudget(ctx context.Context) error {
	for tick, idle := jobs.NewTicker(ctx, budget.ShareEvery), false; ; {
		period := budget.ShareEvery
		if len(s.equipment.present().Telephone.Trunks) == 0 && idle {
			period = time.Second // a reload may bring trunks, and a satellite phone needs no budget while it rests
		}
		select {
		case <-tick.NextEvery(period):
		case <-ctx.Done():
			return nil
		}
		s.switchboard.FreeLastLines()
		use := s.lineBudget.Share()
		idle = len(use.Held) == 0 && use.Waiting == budget.Counts{}
	}
}

// trunkLines returns a SIP trunk's lines, and what the other nodes hold of them.
func (s *telephony) trunkLines(trunk string) (int, budget.Counts) {
	held, _ := s.lineBudget.Elsewhere(trunk)
	return s.sip.Lines(trunk), held
}

// openLines returns those of some trunks that automatic calls use now, and how many lines they have for these.
// Satellite phones count only when no SIP trunk works.
func (s *telephony) openLines(trunks []string) (open []string, lines int) {
	var satellites []string
	for _, name := range trunks {
		switch n := s.sip.AutomaticLines(name); {
		case !s.trunkUp(name):
		case n == 0:
			satellites = append(satellites, name)
		default:
			open, lines = append(open, name), lines+n
		}
	}
	if lines == 0 {
		return satellites, len(satellites)
	}
	return open, lines
}

// noticeLines returns how many calls to mobiles the site's warnings and call lists may make at once.
func (s *telephony) noticeLines(trunks []string) int {
	open, lines := s.openLines(trunks)
	if lines == 0 { // all calls then fail at once, and the desk sees why
		return math.MaxInt32
	}
	holds, more := s.lineBudget.Of(budget.Notice, open, lines)
	return holds + more
}

// spareTrunk returns the trunk for a call to a silent phone or of a roll-call, and how many lines it can spare. A
// satellite phone's only line stays free for people, unless the site has nothing else.
func (s *telephony) spareTrunk(call switchboard.CallRequest) (name string, spare int) {
	purpose := budget.SilentPhone
	if call.RollCall {
		purpose = budget.RollCall
	}
	var trunks []string
	for _, t := range s.equipment.present().Telephone.Trunks {
		trunks = append(trunks, t.Name)
		elsewhere, _ := s.lineBudget.Elsewhere(t.Name)
		n := s.sip.SpareLines(t.Name) - elsewhere.Total()
		usable := s.trunkUp(t.Name) && s.people.directory.Admits(t.Name, call.Exercise)
		better := name == "" || (spare <= 0 && n > 0) // prefer the first trunk that has a spare line
		if usable && better {
			name, spare = t.Name, n
		}
	}
	if len(trunks) == 0 {
		name, spare = s.chooseTrunk(call), 1
		trunks = []string{name}
	} else if name == "" { // a trunk that only seems down may still carry calls
		return trunks[0], s.sip.SpareLines(trunks[0])
	}
	open, lines := s.openLines(trunks)
	_, more := s.lineBudget.Of(purpose, open, lines)
	return name, min(spare, more)
}
