package notify

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// hazardWords are the hazards for which people are moved.
const hazardWords = `山洪|地质|地灾|台风|暴雨|洪水|内涝|风暴潮|海啸|地震|暴雪|大风|森林火`

// answersHazard finds the hazard in 山洪预警收到 and 山洪危险区已转移8人, but not in 暴雨很大.
var answersHazard = regexp.MustCompile(`(?:因|防)?(` + hazardWords + `)(?:灾害?|险)?(?:.色)?` +
	`(?:预警(?:信号)?|[危风]险区|隐患点|点|方面|来了|[暴爆]发了?|[:：]|(已|共|累计|转移|撤离|收到))`)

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
	if len(named) == 0 && p.severalCounts {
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

// readsByParts reports whether a text names several hazards, or one hazard and several numbers of people.
func readsByParts(text string) bool {
	named := len(slices.Compact(hazardsIn(text)))
	return named > 1 || (named == 1 && len(somePeople.FindAllString(input.Compact(text), 2)) > 1)
}

// ownFigure reads a warning's part of a text with a figure for each hazard: 台风转移120人，山洪转移30人.
func ownFigure(text string, p listedPerson) (moved *int, whole bool) {
	const maxParts = 8 // the opening is read again with each
	starts := answersHazard.FindAllStringIndex(text, maxParts+1)
	if len(starts) == 0 || len(starts) > maxParts {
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
			if said.Moved != nil {
				moved, whole = said.Moved, said.Whole
			}
		}
	}
	return moved, whole
}

// keepsSeveralCounts reports whether a writer has given different figures for two warnings. A figure that names no
// hazard may then continue either, so a dispatcher decides.
func keepsSeveralCounts(open, past []listedPerson) bool {
	rows := slices.Clone(open)
	for _, p := range past {
		if !slices.ContainsFunc(rows, func(q listedPerson) bool { return q.hazard() == p.hazard() }) {
			rows = append(rows, p)
		}
	}
	return slices.ContainsFunc(open, func(p listedPerson) bool {
		return slices.ContainsFunc(rows, func(q listedPerson) bool {
			a, b := p.Answers.Moved, q.Answers.Moved
			sideBySide := q.notice.Exercise == p.notice.Exercise && (q.notice.Open() || a.At < q.notice.Ended)
			return sideBySide && p.hazard() != "" && q.hazard() != "" && a.At != 0 && b.At != 0 && a.Value != b.Value
		})
	})
}
