package timeline

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion/state"
)

// answeredSinceListed ignores the answers that a later message has inherited, and a need that the desk has ended.
func answeredSinceListed(r state.Recipient) bool {
	last := max(r.Answers.AtPost.At, r.Answers.Moved.At)
	if r.Answers.Help.Yes() {
		last = max(last, r.Answers.Help.At)
	}
	return last != 0 && last >= r.Listed
}

// feedbackOf returns a person's answers that lie in the page. Every message of a warning has them, and they are
// listed once.
func (p *reading) feedbackOf(r state.Recipient, parent Item, title string) (list []Item) {
	if r.Answers == (state.Answers{}) {
		return nil
	}
	add := func(a state.Answer, yes, no string) {
		words := yes
		if a.Value == 0 {
			words = no
		}
		x := receipt(parent, joined("\n", words, title), feedback, r.Unit, r.Name)
		x.Key, x.Site, x.At = fmt.Sprint("feedback ", r.Unit, " ", a.At, " ", words), r.Site, p.corrected(r.Site, a.At)
		if a.Means == state.ByOperator {
			x.Reason = byWord
		}
		if key := fmt.Sprint(x.Site, x.Key); a.At != 0 && p.has(x.At) && !p.feedbacks[key] {
			p.feedbacks[key], list = true, append(list, x)
		}
	}
	moved := fmt.Sprintf("已转移 %d 人", r.Answers.Moved.Value) // "people moved"
	if r.Answers.Moved.Whole {
		moved += "（本辖区合计）" // "in my whole division"
	}
	add(r.Answers.AtPost, "已到岗", "未到岗") // "at my post"
	add(r.Answers.Moved, moved, moved)
	// "need help". Clearing the alert writes a no in the person's name, so the words fit both.
	add(r.Answers.Help, "需要支援", "求助已结束（值班室解除或本人取消，见其求救记录）")
	return list
}
