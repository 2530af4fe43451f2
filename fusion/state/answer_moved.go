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
	return kv.Ask(v.r, func(r kv.Source) MovedAnswers { return MovedAnswersOf(r, n) })
}

// MovedAnswersOf is View.MovedAnswers.
func MovedAnswersOf(r kv.Source, n Notice) (list MovedAnswers) {
	const siteOctets = 4 // a person's key begins with their site
	for person, row := range answerRows(r, n) {
		if row.Answers.Moved.Given() && !row.Merged {
			list = append(list, MovedAnswer{kv.Key(person[:siteOctets]).LastSite(), row})
		}
	}
	return list
}

// MovedSum is what a site's MovedAnswers add up to. It crosses a thin link, while the answers wait for a fast one.
type MovedSum struct {
	People int    `cbor:"1,keyasint"`
	At     Millis `cbor:"2,keyasint"` // of the latest answer
}

// MovedSumsKey is followed by the number of a site below, and has its MovedSum.
func MovedSumsKey(notice fusion.ID) kv.Key { return ListKey(notice, "Sum") }

// MovedSums returns the latest sum that each site below has told for any message of a warning.
func (v *View) MovedSums(n Notice) (map[fusion.Site]MovedSum, error) {
	return kv.Ask(v.r, func(r kv.Source) map[fusion.Site]MovedSum {
		sums := map[fusion.Site]MovedSum{}
		for _, m := range MessagesOf(r, n) {
			kv.Each(r, MovedSumsKey(m.ID), nil, kv.Ascending, func(k kv.Key, x MovedSum) bool {
				if x.At > sums[k.LastSite()].At {
					sums[k.LastSite()] = x
				}
				return true
			})
		}
		return sums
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
