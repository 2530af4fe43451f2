package api

import (
	"encoding"
	"go/ast"
	"go/parser"
	source "go/token"
	"go/types"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sources finds the comments of types and fields, and the values that they may have. Reflection doesn't know
// constants and comments, so it reads the Go files.
type sources struct {
	t        *testing.T
	packages map[string][]*ast.File
}

func newSources(t *testing.T) sources { return sources{t, map[string][]*ast.File{}} }

// specsOf lists the constants, variables and types of the package that declares t.
func (s sources) specsOf(t reflect.Type) []ast.Spec { return s.specsIn(t.PkgPath()) }

func (s sources) specsIn(pkgPath string) (specs []ast.Spec) {
	folder, ours := strings.CutPrefix(pkgPath, "github.com/guantong-net/guantong/")
	if ours && s.packages[folder] == nil {
		names, _ := filepath.Glob(filepath.Join("../..", folder, "*.go")) // the pattern is valid
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(source.NewFileSet(), name, nil, parser.ParseComments)
			if err != nil {
				s.t.Fatal(err)
			}
			s.packages[folder] = append(s.packages[folder], file)
		}
	}
	for _, file := range s.packages[folder] {
		for _, d := range file.Decls {
			general, is := d.(*ast.GenDecl)
			if !is || len(general.Specs) == 0 {
				continue
			}
			if single, is := general.Specs[0].(*ast.TypeSpec); is && single.Doc == nil {
				single.Doc = general.Doc // without brackets, the parser gives the comment to the keyword
			}
			specs = append(specs, general.Specs...)
		}
	}
	return specs
}

// valuesOf gives the constants of a string type, or the texts of an enumeration. It is nil if there are none.
func (s sources) valuesOf(t reflect.Type) (values []string) {
	if t.Kind() != reflect.String {
		return enumerated(t)
	}
	for _, spec := range s.specsOf(t) {
		constant, is := spec.(*ast.ValueSpec)
		if !is || len(constant.Values) != 1 {
			continue
		}
		if kind, is := constant.Type.(*ast.Ident); is && kind.Name == t.Name() {
			values = append(values, s.textOf(t, constant.Values[0]))
		}
	}
	return values
}

// textOf gives the text of a constant in t's package, which may be defined as another constant.
func (s sources) textOf(t reflect.Type, value ast.Expr) string {
	if _, is := value.(*ast.BasicLit); is {
		return stringLiteral(value)
	}
	for _, spec := range s.specsOf(t) {
		other, is := spec.(*ast.ValueSpec)
		if is && len(other.Values) == 1 && other.Names[0].Name == types.ExprString(value) {
			return s.textOf(t, other.Values[0])
		}
	}
	s.t.Fatalf("can't read %s, a constant of %s: write it as a string", types.ExprString(value), t)
	return ""
}

// enumerated gives the texts of a small integer type that it also reads back.
func enumerated(t reflect.Type) (values []string) {
	if !reflect.TypeFor[int]().ConvertibleTo(t) {
		return nil
	}
	for i := range 64 {
		value, back := reflect.ValueOf(i).Convert(t), reflect.New(t)
		written, err := value.Interface().(encoding.TextMarshaler).MarshalText()
		reader, reads := back.Interface().(encoding.TextUnmarshaler)
		if err == nil && reads && reader.UnmarshalText(written) == nil && back.Elem().Equal(value) {
			values = append(values, string(written))
		}
	}
	return values
}

var (
	oneOf   = regexp.MustCompile(`(?is)\bone of: (.*?)(?:\.\s|$)`)
	remarks = regexp.MustCompile(`\([^)]*\)`)
)

// valuesOfField reads "one of: a, b (remark), c" in the comment of a field whose released type is a plain string.
func (s sources) valuesOfField(owner reflect.Type, name string) []string {
	found := oneOf.FindStringSubmatch(s.commentOfField(owner, name))
	if found == nil {
		return nil
	}
	return strings.Fields(strings.ReplaceAll(remarks.ReplaceAllString(found[1], ""), ",", " "))
}

// declarationOf finds a named type. The declaration is empty if the type isn't ours.
func (s sources) declarationOf(t reflect.Type) *ast.TypeSpec {
	return s.declarationIn(t.PkgPath(), t.Name())
}

func (s sources) declarationIn(pkgPath, name string) *ast.TypeSpec {
	for _, spec := range s.specsIn(pkgPath) {
		if declaration, is := spec.(*ast.TypeSpec); is && declaration.Name.Name == name {
			return declaration
		}
	}
	return new(ast.TypeSpec)
}

// definitionOf gives what a named type is defined as. It follows a definition such as "type T other.T".
func (s sources) definitionOf(t reflect.Type) ast.Expr {
	definition := s.declarationOf(t).Type
	foreign, is := definition.(*ast.SelectorExpr)
	if !is {
		return definition
	}
	for _, spec := range s.specsOf(t) {
		imported, is := spec.(*ast.ImportSpec)
		if is && path.Base(stringLiteral(imported.Path)) == types.ExprString(foreign.X) {
			return s.declarationIn(stringLiteral(imported.Path), foreign.Sel.Name).Type
		}
	}
	return definition
}

// commentOfField gives the comments above and beside a field.
func (s sources) commentOfField(owner reflect.Type, name string) string {
	fields, is := s.definitionOf(owner).(*ast.StructType)
	if !is {
		return ""
	}
	for _, f := range fields.Fields.List {
		if slices.ContainsFunc(f.Names, func(n *ast.Ident) bool { return n.Name == name }) {
			return f.Doc.Text() + f.Comment.Text()
		}
	}
	return ""
}
