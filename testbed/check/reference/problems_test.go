package reference

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const problemsIntro = `# Problems

These are all kinds of lines on a site's [list of problems](../operate/problems.md), which ` + "`guantong doctor`" + `
prints. The API, the metrics and webhooks name a problem by its kind. "…" stands for a name, a number or an
explanation that the real line has.

A kind that is marked urgent means that something fails now. Some other kinds become urgent in their worse cases,
such as a certificate that has expired.
`

const faultsIntro = `
## Faults of gateways

A problem of the kind ` + "`gateway_down` or `video_fault`" + ` names one of these faults.
`

type phrase struct{ zh, en string }

func TestThePageOfProblemsIsCurrent(t *testing.T) {
	var kinds, faults []string
	for _, s := range parse(t, "clients", "cluster", "cmd", "fusion", "transports") {
		for _, kind := range s.problemKinds() {
			kinds = append(kinds, s.problemRow(t, kind))
		}
		if s.path == "clients/doctor/gateways.go" {
			faults = s.faultRows(t)
		}
	}
	slices.Sort(kinds)
	slices.Sort(faults)
	checkPage(t, "problems.md", problemsIntro+
		head("kind", "what is wrong", "why it matters", "what to do")+strings.Join(kinds, "")+
		faultsIntro+head("fault", "the gateway", "what to do")+strings.Join(faults, ""))
}

// problemKinds returns a file's literals of the type problem.Kind.
func (s source) problemKinds() (kinds []*ast.CompositeLit) {
	isKind := func(e ast.Expr) bool {
		pkg := s.Name.Name
		if qualified, ok := e.(*ast.SelectorExpr); ok {
			pkg = lastName(qualified.X)
		}
		return pkg == "problem" && lastName(e) == "Kind"
	}
	for n := range ast.Preorder(s.File) {
		literal, ok := n.(*ast.CompositeLit)
		if !ok {
			continue
		}
		if list, ok := literal.Type.(*ast.ArrayType); ok && isKind(list.Elt) {
			for _, element := range literal.Elts {
				if kind, ok := element.(*ast.CompositeLit); ok {
					kinds = append(kinds, kind)
				}
			}
		} else if isKind(literal.Type) {
			kinds = append(kinds, literal)
		}
	}
	return kinds
}

func (s source) problemRow(t *testing.T, kind *ast.CompositeLit) string {
	name, ok := s.text(fieldOf(kind, "Name"))
	if !ok {
		t.Errorf("%s: a problem's name isn't constant", s.path)
	}
	if name = spans(name); lastName(fieldOf(kind, "Urgent")) == "true" {
		name += " (urgent)"
	}
	what := s.phrase(t, fieldOf(kind, "What"))
	return row(name, what.en+"<br>"+what.zh, s.phrase(t, fieldOf(kind, "Why")).en, s.phrase(t, fieldOf(kind, "Do")).en)
}

// faultRows reads the map called faults, whose values are two phrases.
func (s source) faultRows(t *testing.T) (rows []string) {
	for _, element := range s.resolve(ast.NewIdent("faults")).(*ast.CompositeLit).Elts {
		entry := element.(*ast.KeyValueExpr)
		phrases := entry.Value.(*ast.CompositeLit).Elts
		what, do := s.phrase(t, phrases[0]), s.phrase(t, phrases[1])
		name := "any other"
		if fault, _ := s.text(entry.Key); fault != "" {
			name = spans(fault)
		}
		rows = append(rows, row(name, what.en+"<br>"+what.zh, do.en))
	}
	return rows
}

// details matches a phrase's places for details, and runs of them.
var details = regexp.MustCompile(`\{\d\}( ?\{\d\})*`)

// phrase reads a call of problem.Say.
func (s source) phrase(t *testing.T, e ast.Expr) phrase {
	if call, ok := s.resolve(e).(*ast.CallExpr); ok {
		if texts := s.texts(call.Args); len(texts) == 2 {
			return phrase{details.ReplaceAllString(texts[0], "…"), details.ReplaceAllString(texts[1], "…")}
		}
	}
	t.Errorf("%s: a problem's phrase is missing, or isn't constant", s.path)
	return phrase{}
}
