package notify

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// answersHazard finds the hazard in 山洪预警收到 and 山洪危险区已转移8人, but not in 暴雨很大.
var answersHazard = regexp.MustCompile(`(?:因|防)?(山洪|地质|地灾|台风|暴雨|洪水|内涝|风暴潮|海啸|地震|暴雪|大风|森林火)(?:灾害?|险)?(?:.色)?` +
	`(?:预警(?:信号)?|[危风]险区|隐患点|点|方面|[:：]|(已|共|累计|转移|撤离|收到))`)

// namedHazards are the hazards that a text says it is about.
type namedHazards []string

func hazardsIn(text string) (named namedHazards) {
	for _, m := range answersHazard.FindAllStringSubmatch(input.Compact(text), -1) {
		named = append(named, strings.ReplaceAll(m[1], "地灾", "地质"))
	}
	return named
}

func withoutHazards(text string) string { return answersHazard.ReplaceAllString(text, "${2}") }

func (named namedHazards) include(n state.Notice, part int) bool {
	return n.Kind.Warns() &&
		slices.ContainsFunc(named, func(hazard string) bool { return strings.Contains(n.Part(part).HazardName(), hazard) })
}

func (named namedHazards) mean(p listedPerson) bool { return named.include(p.notice, p.Part) }

// share returns what a statement says for one of its writer's notices. A figure for one hazard is no total for
// another. But storms' warnings ask to clear the zones of floods and landslides, which often have no warning.
func (named namedHazards) share(said state.Statement, p listedPerson, all []listedPerson) state.Statement {
	if len(named) == 0 && said.Moved != nil && continuesAnother(*said.Moved, p, all) {
		said.Moved, said.Whole = nil, false
	}
	if len(named) == 0 || said.Moved == nil || named.mean(p) {
		return said
	}
	byStorm := namedHazards{"暴雨", "台风"}.mean(p) && slices.Contains([]string{"山洪", "地质", "洪水", "内涝"}, named[0])
	if !byStorm || slices.ContainsFunc(all, named.mean) || *said.Moved < p.Answers.Moved.Value {
		said.Moved, said.Whole = nil, false
	}
	return said
}

// otherCount begins a clause that may count more people than its hazard's: 全镇共转移220人.
var otherCount = regexp.MustCompile(`[,，;；。 ](?:[^,，;；。]*[镇乡村县街社]|[^,，;；。]*[共计]转移|其[他余]|另|加上)`)

// severalCounts reports whether a text names a hazard, and has more than one number of people.
func severalCounts(text string) bool {
	return len(hazardsIn(text)) > 0 && len(somePeople.FindAllString(input.Compact(text), 2)) > 1
}

// ownFigure reads a warning's part of a text with a figure for each hazard: 台风转移120人，山洪转移30人.
func ownFigure(text string, p listedPerson) (moved *int, whole bool) {
	starts := answersHazard.FindAllStringIndex(text, -1)
	if len(starts) == 0 {
		return nil, false
	}
	opening := text[:starts[0][0]] // it may say "planned"
	if somePeople.MatchString(input.Compact(opening)) && !notYet.MatchString(opening) {
		opening = ""
	}
	for i, start := range starts {
		part := text[start[0]:]
		if i+1 < len(starts) {
			part = text[start[0]:starts[i+1][0]]
		}
		if hazardsIn(part).include(p.notice, p.Part) {
			said := readStatement(opening+otherCount.Split(part, 2)[0], p.Division.Level())
			moved, whole = said.Moved, said.Whole
		}
	}
	return moved, whole
}

// continuesAnother reports whether a writer keeps several counts, and a figure lies nearer to another than to p's.
func continuesAnother(figure int, p listedPerson, all []listedPerson) bool {
	counted := func(q listedPerson) bool { return q.Answers.Moved.At != 0 && q.notice.Exercise == p.notice.Exercise }
	distance := func(q listedPerson) int {
		const fallWeight = 4 // totals seldom fall
		return max(figure-q.Answers.Moved.Value, fallWeight*(q.Answers.Moved.Value-figure))
	}
	return counted(p) && slices.ContainsFunc(all, func(q listedPerson) bool { return counted(q) && distance(q) < distance(p) })
}
