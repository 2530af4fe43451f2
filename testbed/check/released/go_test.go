package released

import (
	"bytes"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"
)

const module = "github.com/guantong-net/guantong/"

// public lists the packages for others' programs. fusion/PACKAGES.md names them, too.
var public = []string{
	"clients/sdk", "clients/sdk/media", "clients/wire", "fusion", "fusion/bearer", "transports", "transports/contract",
	"transports/kind", "transports/capture", "cmd/server", "cmd/terminal",
}

// load reads the public packages from the compiler's export data, which the build cache has already.
func load(t *testing.T) map[string]*types.Package {
	t.Helper()
	args := []string{"list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, p := range public {
		args = append(args, module+p)
	}
	list := exec.CommandContext(t.Context(), "go", args...)
	list.Env, list.Stderr = append(os.Environ(), "CGO_ENABLED=0"), os.Stderr
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	exports := map[string]string{}
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[path] = file
	}
	from := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		b, err := os.ReadFile(exports[path])
		return io.NopCloser(bytes.NewReader(b)), err
	})
	packages := map[string]*types.Package{}
	for _, p := range public {
		if packages[p], err = from.Import(module + p); err != nil {
			t.Fatal(err)
		}
	}
	return packages
}

// Each line of go-names.txt has a package, a kind and a name, such as "clients/sdk member Client.Post".
func TestTheGoNamesOfEveryReleaseExist(t *testing.T) {
	packages := load(t)
	for _, file := range Files(t, "go-names.txt") {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(b)) {
			words := strings.Fields(line)
			name, member, isMember := strings.Cut(words[2], ".")
			found := packages[words[0]].Scope().Lookup(name)
			if found != nil && isMember {
				found, _, _ = types.LookupFieldOrMethod(found.Type(), true, nil, member)
			}
			if found == nil {
				t.Errorf("%s: %s.%s is gone: programs of users need it", file, words[0], words[2])
			}
		}
	}
}

func TestTheGoTypesOfEveryReleaseAreUnchanged(t *testing.T) {
	today := surface{}
	for _, p := range load(t) {
		for _, name := range p.Scope().Names() {
			if token.IsExported(name) {
				today.object(p.Scope().Lookup(name))
			}
		}
	}
	Hold(t, "go-types.txt", Lists(today))
}

// surface lists exported names with their types, and the members of each of our types that they reach.
type surface Lists

func short(p *types.Package) string { return strings.TrimPrefix(p.Path(), module) }

func (s surface) object(o types.Object) {
	item := o.Name() + "=" + s.spell(o.Type())
	if c, isConst := o.(*types.Const); isConst {
		item += "=" + strings.ReplaceAll(c.Val().ExactString(), " ", "_")
	}
	s[short(o.Pkg())] = append(s[short(o.Pkg())], item)
}

// spell writes a type as one word, without the names of parameters, and notes the named types in it.
func (s surface) spell(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		return s.named(t)
	case *types.Pointer:
		return "*" + s.spell(t.Elem())
	case *types.Slice:
		return "[]" + s.spell(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), s.spell(t.Elem()))
	case *types.Map:
		return "map[" + s.spell(t.Key()) + "]" + s.spell(t.Elem())
	case *types.Chan:
		return [...]string{"chan(", "chan<-(", "<-chan("}[t.Dir()] + s.spell(t.Elem()) + ")"
	case *types.Signature:
		return "func(" + s.tuple(t.Params()) + map[bool]string{true: "..."}[t.Variadic()] + ")(" + s.tuple(t.Results()) + ")"
	case *types.Struct, *types.Interface:
		return "{" + strings.Join(s.members(t), ";") + "}"
	default:
		return strings.ReplaceAll(t.String(), " ", "_")
	}
}

func (s surface) tuple(t *types.Tuple) string {
	var each []string
	for v := range t.Variables() {
		each = append(each, s.spell(v.Type()))
	}
	return strings.Join(each, ",")
}

// releasedAs lists the types that have moved. Their released names are aliases, so users' programs still compile.
var releasedAs = map[string]string{
	"fusion/state/matter.Kind":     "fusion/duty/queue.Kind",
	"encoding/json/jsontext.Value": "encoding/json.RawMessage",
}

func (s surface) named(t *types.Named) string {
	p := t.Obj().Pkg()
	if p == nil {
		return t.Obj().Name()
	}
	subject := short(p) + "." + t.Obj().Name()
	name := p.Name() + "." + t.Obj().Name()
	if alias, hasMoved := releasedAs[subject]; hasMoved {
		subject, name = alias, path.Base(alias)
	}
	if _, noted := s[subject]; !noted && strings.HasPrefix(p.Path(), module) && t.Obj().Exported() {
		s[subject] = nil // a type may reach itself
		s[subject] = s.members(t.Origin())
	}
	for argument := range t.TypeArgs().Types() {
		name += "[" + s.spell(argument) + "]"
	}
	return name
}

// members lists exported fields and methods. An interface also gets their count: with one more method, the
// users' own types would no longer implement it.
func (s surface) members(t types.Type) (items []string) {
	methods := types.NewMethodSet(types.NewPointer(t))
	switch under := t.Underlying().(type) {
	case *types.Struct:
		for f := range under.Fields() {
			if f.Exported() {
				items = append(items, f.Name()+"="+s.spell(f.Type()))
			}
		}
	case *types.Interface:
		methods = types.NewMethodSet(t)
		items = append(items, fmt.Sprint("methods=", methods.Len()))
	default:
		items = append(items, "type="+s.spell(under))
	}
	for m := range methods.Methods() {
		if m.Obj().Exported() {
			items = append(items, m.Obj().Name()+"="+s.spell(m.Type()))
		}
	}
	return items
}
