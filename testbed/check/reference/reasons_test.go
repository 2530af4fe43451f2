package reference

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// reasonsFile lists the reasons for the console, whose test wants a Chinese and an English text for each.
const reasonsFile = "clients/console/test/unit/reasons.txt"

// otherPrograms are the folders whose errors never pass through the server's API.
var otherPrograms = []string{"clients/field/", "clients/sdk/", "clients/internal/apitest/", "cmd/terminal/"}

// computedReasons has the values of the reasons that come from a table or a function, by file and expression.
var computedReasons = map[string][]string{
	"fusion/input/spreadsheet/open.go f.reason":            {"not_a_table", "web_table"},
	"transports/adapter/handsets.go h.refusalReason(x.To)": {"out_of_reach", "text_not_sent"},
}

// reasonParameter is the argument of a function that becomes a refusal's reason, and what is put around it.
type reasonParameter struct {
	index          int
	prefix, suffix string
}

// reasonFinder follows constants into fusion.E and fusion.Error, through any functions that pass them on.
type reasonFinder struct {
	makers  map[string]reasonParameter // by "package.function"
	reasons map[string]bool
	unclear map[string]bool // the files and expressions that it can't follow
}

func findReasons(sources []source) reasonFinder {
	f := reasonFinder{makers: map[string]reasonParameter{"fusion.E": {index: 1}}, reasons: map[string]bool{}}
	for known := 0; known < len(f.makers); {
		known, f.unclear = len(f.makers), map[string]bool{}
		for _, s := range sources {
			for _, declaration := range s.Decls {
				f.search(s, declaration)
			}
		}
	}
	return f
}

func (f reasonFinder) search(s source, in ast.Decl) {
	ast.Inspect(in, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if p, ok := f.makers[s.qualified(n.Fun)]; ok && p.index < len(n.Args) && !hasNoFault(n) {
				f.follow(s, in, n.Args[p.index], p.prefix, p.suffix)
			}
		case *ast.CompositeLit:
			name := s.qualified(n.Type)
			if reason := fieldOf(n, "Reason"); reason != nil && (name == "fusion.Error" || name == "wire.Fault") {
				f.follow(s, in, reason, "", "")
			}
		}
		return true
	})
}

// hasNoFault recognises fusion.E(0, …), which only formats a remark.
func hasNoFault(call *ast.CallExpr) bool {
	return lastName(call.Fun) == "E" && types.ExprString(call.Args[0]) == "0"
}

// follow notes the values that a reason can have.
func (f reasonFinder) follow(s source, in ast.Decl, reason ast.Expr, prefix, suffix string) {
	if text, ok := s.text(reason); ok {
		f.reasons[prefix+text+suffix] = true
		return
	}
	function, _ := in.(*ast.FuncDecl)
	switch e := reason.(type) {
	case *ast.BinaryExpr:
		if end, ok := s.text(e.Y); ok {
			f.follow(s, in, e.X, prefix, end+suffix)
			return
		}
		if begin, ok := s.text(e.X); ok {
			f.follow(s, in, e.Y, prefix+begin, suffix)
			return
		}
	case *ast.SelectorExpr:
		if e.Sel.Name == "Reason" {
			return // another error's reason is found where that error is made
		}
	case *ast.CallExpr:
		if lastName(e.Fun) == "ReasonOf" {
			return
		}
	case *ast.Ident:
		if index := slices.Index(parametersOf(function), e.Name); index >= 0 {
			f.makers[s.Name.Name+"."+function.Name.Name] = reasonParameter{index, prefix, suffix}
			return
		}
		if values := assignedTo(e.Name, in); len(values) > 0 {
			for _, value := range values {
				f.follow(s, in, value, prefix, suffix)
			}
			return
		}
	}
	f.unclear[s.path+" "+types.ExprString(reason)] = true
}

// qualified returns "package.name" for the name of a function or type. A method counts as its package's function.
func (s source) qualified(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.IndexExpr:
		return s.qualified(e.X)
	case *ast.SelectorExpr:
		isPackage := func(i *ast.ImportSpec) bool { return path.Base(strings.Trim(i.Path.Value, `"`)) == lastName(e.X) }
		if slices.ContainsFunc(s.Imports, isPackage) {
			return lastName(e.X) + "." + e.Sel.Name
		}
	}
	return s.Name.Name + "." + lastName(e)
}

func parametersOf(function *ast.FuncDecl) (names []string) {
	if function == nil {
		return nil
	}
	for _, field := range function.Type.Params.List {
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

// assignedTo returns all that a declaration assigns to a local variable or constant.
func assignedTo(name string, in ast.Decl) (values []ast.Expr) {
	ast.Inspect(in, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for i, left := range n.Lhs {
				if lastName(left) == name && len(n.Lhs) == len(n.Rhs) {
					values = append(values, n.Rhs[i])
				}
			}
		case *ast.ValueSpec:
			for i, left := range n.Names {
				if left.Name == name && len(n.Names) == len(n.Values) {
					values = append(values, n.Values[i])
				}
			}
		}
		return true
	})
	return values
}

func TestTheConsoleKnowsEveryReason(t *testing.T) {
	sources := slices.DeleteFunc(parse(t, "fusion", "transports", "clients", "cluster", "cmd"), func(s source) bool {
		return slices.ContainsFunc(otherPrograms, func(folder string) bool { return strings.HasPrefix(s.path, folder) })
	})
	found := findReasons(sources)
	for _, place := range slices.Sorted(maps.Keys(found.unclear)) {
		reasons, listed := computedReasons[place]
		if !listed {
			t.Errorf("%s: make this reason a constant, or list its values in computedReasons", place)
		}
		for _, reason := range reasons {
			found.reasons[reason] = true
		}
	}
	checkFile(t, reasonsFile, strings.Join(slices.Sorted(maps.Keys(found.reasons)), "\n")+"\n")
}

func TestReasonsAreFollowedThroughHelpers(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "", `package p
		import "guantong/fusion"
		const named = "by_name"
		func missing(what string) error { return bad(what + "_unknown") }
		func bad(reason string) error { return fusion.E(fusion.BadRequest, reason, "") }
		func f(err error) {
			local := "local"
			_, _, _, _ = bad(named), bad(local), missing("plan"), bad(fusion.ReasonOf(err))
			_, _ = &fusion.Error{Reason: "literal"}, bad(computed())
		}`, 0)
	if err != nil {
		t.Fatal(err)
	}
	s := source{file, "p.go", map[string]ast.Expr{}}
	addValues(s.values, file)
	found := findReasons([]source{s})
	got, want := slices.Sorted(maps.Keys(found.reasons)), []string{"by_name", "literal", "local", "plan_unknown"}
	if !slices.Equal(got, want) || !maps.Equal(found.unclear, map[string]bool{"p.go computed()": true}) {
		t.Errorf("found %v and can't follow %v; want %v and computed()", got, found.unclear, want)
	}
}
