package partnerlink

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Other sites don't know our disclosures. So a group that they share is told by a message, which any release shows.

// tellSharedGroups says that a partner reads a group, again when other sites share it, and when that has ended.
func (l *Links) tellSharedGroups(ctx context.Context, p state.Partner, disclosures []state.Disclosure) {
	reading := slices.DeleteFunc(slices.Clone(disclosures), func(d state.Disclosure) bool {
		return d.Partner != p.ID || !d.Has(state.DisclosedMessages)
	})
	stillReads := func(group fusion.Number) bool {
		return slices.ContainsFunc(reading, func(d state.Disclosure) bool {
			return d.InForce(l.now()) && slices.Contains(d.Groups, group)
		})
	}
	for _, d := range reading {
		if !d.InForce(l.now()) && !l.hasJustEnded(d) {
			continue
		}
		for _, group := range d.Groups {
			sites, _ := state.Find(l.deps.Record, (*state.View).Sharers, group)
			note := d.ID.Derive(fmt.Sprint("reads ", group, sites))
			if d.InForce(l.now()) && len(sites) > 0 {
				l.tellOnce(ctx, note, p, group, textOfReading(p, d))
			} else if l.wasTold(note) && !stillReads(group) {
				l.tellOnce(ctx, note.Derive("ended"), p, group, "协同单位"+p.Name+"不再能看到本组的消息。") // "no longer"
			}
		}
	}
}

// textOfReading says: "The partner reads (and hears) all sites in this group, (not in exercises), until … at most."
func textOfReading(p state.Partner, d state.Disclosure) string {
	text := "协同单位" + p.Name + "能看到各站点在本组的消息"
	if d.Has(state.DisclosedSpeech) {
		text += "、听到讲话"
	}
	if !d.Exercises {
		text += "（演练内容除外）"
	}
	return text + "，最迟至" + warning.TimeInWords(time.UnixMilli(int64(d.Until))) + "。"
}
