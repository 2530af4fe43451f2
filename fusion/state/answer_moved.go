package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MovedAnswers are the answers that say how many people were moved to safety.
type MovedAnswers []MovedAnswer

// MovedAnswer is one recipient's number.
type MovedAnswer struct {
	Site fusion.Site // the site that has the person as a recipient
	AnswerRow
}

// MovedAnswers lists the numbers that AnswerSums adds up.
func (v *View) MovedAnswers(n Notice) (MovedAnswers, error) {
	return kv.Ask(v.r, func(r kv.Source) (list MovedAnswers) {
		const siteOctets = 4 // a person's key begins with their site
		for person, row := range answerRows(r, n) {
			if row.Answers.Moved.Given() && !row.Merged {
				list = append(list, MovedAnswer{kv.Key(person[:siteOctets]).LastSite(), row})
			}
		}
		return list
	})
}

// Sum adds up as AnswerSums does. It also returns when the latest number was given.
func (list MovedAnswers) Sum() (people int, latest Millis) {
	rows := func(yield func(AnswerRow) bool) {
		for _, x := range list {
			if !yield(x.AnswerRow) {
				return
			}
			latest = max(latest, x.Answers.Moved.At)
		}
	}
	people = sumAnswers(rows).Total.Moved
	return people, latest
}
