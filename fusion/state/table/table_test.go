package table_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"testing"
)

// Two tables with the same octet would read each other's records.
func TestEachTableHasALetterOfItsOwn(t *testing.T) {
	tableByLetter := make(map[string]string)
	own, _ := filepath.Glob("*.go") // the pattern is sound
	for _, name := range append(own, "../ledger/ledger.go", "../search/gram.go") {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			spec, ok := n.(*ast.ValueSpec)
			if !ok {
				return true
			}
			if kind, ok := spec.Type.(*ast.SelectorExpr); !ok || kind.Sel.Name != "Table" {
				return true
			}
			letter := spec.Values[0].(*ast.BasicLit).Value
			if other := tableByLetter[letter]; other != "" {
				t.Errorf("%s and %s are both %s", other, spec.Names[0].Name, letter)
			}
			tableByLetter[letter] = spec.Names[0].Name
			return true
		})
	}
	if len(tableByLetter) < 80 {
		t.Errorf("only %d tables were found", len(tableByLetter))
	}
}
