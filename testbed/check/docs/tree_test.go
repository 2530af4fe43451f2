package docs

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// tree is what the documentation may cite: the repository's files, Go names and make targets.
type tree struct {
	paths   []string          // files and folders, from the root
	pages   map[string]page   // Markdown files by path
	docs    map[string]string // the package comment of each doc.go, by path
	names   goNames
	targets map[string]bool
}

var makeRule = regexp.MustCompile(`(?m)^([a-z][a-z-]*):`)

func readTree(t *testing.T, root fs.FS) *tree {
	t.Helper()
	tr := &tree{pages: map[string]page{}, docs: map[string]string{}, names: newGoNames(), targets: map[string]bool{}}
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if entry.IsDir() && isUntracked(name) {
			return fs.SkipDir
		}
		tr.paths = append(tr.paths, name)
		if entry.IsDir() || name != "Makefile" && path.Ext(name) != ".md" && path.Ext(name) != ".go" {
			return nil
		}
		text, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		return tr.add(name, string(text))
	})
	if err != nil {
		t.Fatal(err)
	}
	return tr
}

// isUntracked reports whether a folder is missing from a clean clone, so that no page may depend on it.
func isUntracked(folder string) bool {
	hidden := strings.HasPrefix(path.Base(folder), ".") && folder != ".ci"
	return hidden || folder == "bin" || folder == "data" || path.Base(folder) == "node_modules"
}

func (tr *tree) add(name, text string) error {
	switch path.Ext(name) {
	case ".md":
		tr.pages[name] = parsePage(text)
	case ".go":
		comment, err := tr.names.add(name, text)
		if path.Base(name) == "doc.go" {
			tr.docs[name] = comment
		}
		return err
	default:
		for _, rule := range makeRule.FindAllStringSubmatch(text, -1) {
			tr.targets[rule[1]] = true
		}
	}
	return nil
}

// has reports whether a path from the root matches the pattern.
func (tr *tree) has(pattern string) bool {
	return slices.ContainsFunc(tr.paths, func(name string) bool { return matches(pattern, name) })
}

// hasEnding reports whether the last parts of some path match the pattern.
func (tr *tree) hasEnding(pattern string) bool {
	count := strings.Count(pattern, "/") + 1
	return slices.ContainsFunc(tr.paths, func(name string) bool {
		parts := strings.Split(name, "/")
		return len(parts) >= count && matches(pattern, path.Join(parts[len(parts)-count:]...))
	})
}

// startsAtRoot reports whether a path begins with a folder of the repository's root.
func (tr *tree) startsAtRoot(name string) bool {
	first, _, nested := strings.Cut(name, "/")
	return nested && slices.Contains(tr.paths, first)
}

func matches(pattern, name string) bool {
	ok, err := path.Match(pattern, name)
	return ok && err == nil
}
