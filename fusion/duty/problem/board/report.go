package board

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// Report tells an administrator that the list has changed.
type Report struct {
	Number   int // counts the reports to one recipient
	New      []problem.Problem
	Lasting  []problem.Problem
	Mended   int
	SiteName string
	// Undelivered is for the sender to call if the network says later that the report didn't arrive.
	Undelivered func()
}

// All returns the whole list, with the new problems first.
func (r Report) All() []problem.Problem {
	return append([]problem.Problem{}, slices.Concat(r.New, r.Lasting)...)
}

// Text returns the report within so many characters.
func (r Report) Text(language string, characters int) string {
	all := r.All()
	head := problem.Say("{0}有{1}项问题：", "{0}, {1} to mend: ")
	switch {
	case len(all) == 0 && r.Mended == 0:
		head = problem.Say("{0}：目前没有问题。今后有问题会这样通知您。", "{0}: no problems now. You will be told of any in this way.")
	case len(all) == 0:
		head = problem.Say("{0}：问题已全部消除。", "{0}: all problems are gone.")
	case len(r.New) == 0 && r.Mended > 0:
		head = problem.Say("{0}已消除{2}项问题，还有{1}项：", "{0}, {2} gone, {1} left: ")
	}
	var lines []string
	for _, p := range all {
		lines = append(lines, p.What.In(language))
	}
	text := []rune(head.With(r.SiteName, len(all), r.Mended).In(language) +
		strings.Join(lines, problem.Say("；", "; ").In(language)))
	if len(text) > characters {
		text = append(text[:max(0, characters-1)], '…')
	}
	return string(text)
}
