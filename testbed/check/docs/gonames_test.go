package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
)

const module = "github.com/guantong-net/guantong/"

// goNames holds what the Go files declare. Packages are known by name, so two of one name count as one.
type goNames struct {
	packages   map[string]bool
	imports    map[string]bool     // paths of imported packages of other modules and of the standard library
	foreign    map[string]bool     // their names
	declared   map[string]bool     // "pkg.Name" and "pkg.Type.Member"
	declaredIn map[string][]string // the packages that declare a name
	embedded   map[string][]string // the types whose members a type has too, both as "pkg.Type"
}

func newGoNames() goNames {
	return goNames{
		packages: map[string]bool{}, imports: map[string]bool{}, foreign: map[string]bool{},
		declared: map[string]bool{}, declaredIn: map[string][]string{}, embedded: map[string][]string{},
	}
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

// add notes the declarations of a Go file, and returns its package comment.
func (g goNames) add(name, source string) (string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	pkg := strings.TrimSuffix(file.Name.Name, "_test")
	g.packages[pkg] = true
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			if decl.Recv == nil {
				g.declare(pkg, decl.Name.Name)
			} else {
				g.declared[typeName(pkg, decl.Recv.List[0].Type)+"."+decl.Name.Name] = true
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				g.addSpec(pkg, spec)
			}
		}
	}
	return file.Doc.Text(), nil
}

func (g goNames) addSpec(pkg string, spec ast.Spec) {
	switch spec := spec.(type) {
	case *ast.ImportSpec:
		if imported := strings.Trim(spec.Path.Value, `"`); !strings.HasPrefix(imported, module) {
			g.imports[imported] = true
			g.foreign[path.Base(majorVersion.ReplaceAllString(imported, ""))] = true
		}
	case *ast.ValueSpec:
		for _, name := range spec.Names {
			g.declare(pkg, name.Name)
		}
	case *ast.TypeSpec:
		g.declare(pkg, spec.Name.Name)
		owner := pkg + "." + spec.Name.Name
		switch definition := spec.Type.(type) {
		case *ast.StructType:
			g.addMembers(pkg, owner, definition.Fields)
		case *ast.InterfaceType:
			g.addMembers(pkg, owner, definition.Methods)
		default:
			g.embedded[owner] = append(g.embedded[owner], typeName(pkg, definition))
		}
	}
}

func (g goNames) declare(pkg, name string) {
	g.declared[pkg+"."+name] = true
	g.declaredIn[name] = append(g.declaredIn[name], pkg)
}

func (g goNames) addMembers(pkg, owner string, members *ast.FieldList) {
	for _, member := range members.List {
		if len(member.Names) == 0 {
			g.embedded[owner] = append(g.embedded[owner], typeName(pkg, member.Type))
		}
		for _, name := range member.Names {
			g.declared[owner+"."+name.Name] = true
		}
	}
}

// typeName returns "pkg.Type" without pointers and type parameters, or "" for a type that has no name.
func typeName(pkg string, expr ast.Expr) string {
	switch expr := expr.(type) {
	case *ast.Ident:
		return pkg + "." + expr.Name
	case *ast.SelectorExpr:
		if qualifier, ok := expr.X.(*ast.Ident); ok {
			return qualifier.Name + "." + expr.Sel.Name
		}
	case *ast.StarExpr:
		return typeName(pkg, expr.X)
	case *ast.IndexExpr:
		return typeName(pkg, expr.X)
	case *ast.IndexListExpr:
		return typeName(pkg, expr.X)
	}
	return ""
}

// has reports whether pkg.Name, pkg.Type.Member or Type.Member exists. Names of other modules aren't checked.
func (g goNames) has(name string) bool {
	parts := strings.Split(name, ".")
	first, second := parts[0], parts[1]
	switch {
	case g.foreign[first] && !g.packages[first]:
		return true
	case len(parts) > 2:
		return g.hasMember(first+"."+second, parts[2], nil)
	}
	isMember := func(pkg string) bool { return g.hasMember(pkg+"."+first, second, nil) }
	return g.declared[name] || slices.ContainsFunc(g.declaredIn[first], isMember)
}

// hasMember also looks into embedded types. Types may embed one another, so visited ends the search.
func (g goNames) hasMember(owner, member string, visited []string) bool {
	if slices.Contains(visited, owner) {
		return false
	}
	return g.declared[owner+"."+member] || slices.ContainsFunc(g.embedded[owner], func(inner string) bool {
		return g.hasMember(inner, member, append(visited, owner))
	})
}
