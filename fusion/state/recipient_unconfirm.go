package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// undoConfirmation undoes what followed from a confirmation that has turned out false.
func (ls *openLists) undoConfirmation(l *recipientList, unit fusion.Number) {
	if l.notice.Kind == CallList {
		for _, n := range samePerson(ls.change, unit) {
			ls.change.unsignStepMessages(l.notice.ID, n)
		}
	}
	ls.askAgain(l, unit)
}

// askAgain makes a person confirm a warning's latest message. They were spared that because they seemed to
// have confirmed an earlier message, whose list is l.
func (ls *openLists) askAgain(l *recipientList, unit fusion.Number) {
	was, _ := l.get(unit)
	latest := l.notice
	for i := 0; i < maxRelated && !latest.ReplacedBy.IsZero(); i++ {
		latest, _ = kv.Get[Notice](ls.change, noticeKey(latest.ReplacedBy))
	}
	inForce := latest.Kind.Warns() && latest.Open()
	ruleExists := was.Rule <= len(latest.Rules) // call rules count from 1
	if !was.MustConfirm || !inForce || !ruleExists {
		return
	}
	l = ls.of(latest.ID)
	if old, _ := l.get(unit); old.Warned() && !old.MustConfirm {
		r := old
		r.Rule, r.MustConfirm = was.Rule, true
		l.put(old, r)
		l.concerned = append(l.concerned, unit)
	}
}

// dropReply takes back a person's confirmation of a notice, if it was a reply to a text.
func (ls *openLists) dropReply(n Notice, unit fusion.Number) {
	l := ls.of(n.ID)
	old, _ := l.get(unit)
	if old.Confirmed.Means != ByText || old.Read.Means != ByText || !ls.change.Roomy() {
		return
	}
	r := old
	r.Read, r.Confirmed = Proof{}, Proof{}
	l.put(old, r)
	l.concerned = append(l.concerned, unit)
	ls.undoConfirmation(l, unit)
}
