package docs

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	makeCommand = regexp.MustCompile(`(?:^\s*|&& )make\s+([a-z][a-z-]*)`)
	testName    = regexp.MustCompile(`^(?:Test|Fuzz|Benchmark)[A-Z]\w*$`)
	goName      = regexp.MustCompile(`^((?:\w+/)*)(\w*[a-z]\w*\.[A-Z]\w*(?:\.\w+)?)(?:\(.*\))?$`)
	sourceFile  = regexp.MustCompile(`^[\w*][\w*.-]*\.(?:go|md|ts|vue|css)$`)
	nestedPath  = regexp.MustCompile(`^[a-z.][\w.-]*(?:/[\w*.-]+)+/?$`)
	pathInText  = regexp.MustCompile(`[\w./-]*\w/[\w*./-]*[\w*]`)
)

// externalPrefixes lists the beginnings of cited paths that aren't in the repository.
var externalPrefixes = []string{
	"bin/",                                         // build output
	"data/", "record/ballast", "done/", "refused/", // a server's data
	"text/csv", // a media type
}

// faults returns a line for each link and cited name that leads nowhere.
func (tr *tree) faults() (faults []string) {
	for _, name := range slices.Sorted(maps.Keys(tr.pages)) {
		check := func(cited []citation, fault func(from, text string) string) {
			for _, c := range cited {
				if why := fault(name, c.text); why != "" {
					faults = append(faults, fmt.Sprintf("%s:%d: %s", name, c.line, why))
				}
			}
		}
		check(tr.pages[name].links, tr.linkFault)
		check(tr.pages[name].spans, tr.spanFault)
		check(tr.pages[name].blocks, tr.commandFault)
	}
	for _, name := range slices.Sorted(maps.Keys(tr.docs)) {
		for _, why := range tr.rootPathFaults(name, tr.docs[name]) {
			faults = append(faults, name+": "+why)
		}
	}
	return faults
}

// resolve returns the file and the anchor that a link names. The file is empty for a link to another host.
func resolve(from, target string) (file, anchor string) {
	file, anchor, _ = strings.Cut(target, "#")
	switch {
	case strings.Contains(file, ":"):
		return "", ""
	case file == "":
		return from, anchor
	}
	return path.Join(path.Dir(from), file), anchor
}

func (tr *tree) linkFault(from, target string) string {
	file, anchor := resolve(from, target)
	linked, isPage := tr.pages[file]
	switch {
	case file != "" && !slices.Contains(tr.paths, file):
		return "no file for the link " + target
	case isPage && anchor != "" && !linked.anchors[anchor]:
		return "no heading for the link " + target
	}
	return ""
}

func (tr *tree) spanFault(from, code string) string {
	switch {
	case testName.MatchString(code):
		if len(tr.names.declaredIn[code]) == 0 {
			return "no test " + code
		}
	case goName.MatchString(code), sourceFile.MatchString(code), nestedPath.MatchString(code):
		return tr.nameFault(from, code)
	}
	return tr.commandFault(from, code)
}

// commandFault checks the make targets and the paths in a line of code.
func (tr *tree) commandFault(from, code string) string {
	faults := tr.rootPathFaults(from, code)
	for _, command := range makeCommand.FindAllStringSubmatch(code, -1) {
		if !tr.targets[command[1]] {
			faults = append(faults, "no make target "+command[1])
		}
	}
	return strings.Join(faults, "; ")
}

// rootPathFaults checks only the paths that begin at the root, since other words with a slash may be anything.
func (tr *tree) rootPathFaults(from, text string) (faults []string) {
	for _, word := range pathInText.FindAllString(text, -1) {
		if word = strings.TrimPrefix(word, "./"); tr.startsAtRoot(word) {
			if why := tr.nameFault(from, word); why != "" {
				faults = append(faults, why)
			}
		}
	}
	return faults
}

// nameFault checks a path, a Go name, or a Go name after its package's path.
func (tr *tree) nameFault(from, name string) string {
	if parts := goName.FindStringSubmatch(name); parts != nil {
		folders, qualified := parts[1], parts[2]
		pkg, _, _ := strings.Cut(qualified, ".")
		if !tr.names.has(qualified) || folders != "" && !tr.hasEnding(folders+pkg) {
			return "no Go name " + name
		}
	} else if !tr.hasPath(from, path.Clean(strings.TrimSuffix(name, "/..."))) {
		return "no file or folder " + name
	}
	return ""
}

func (tr *tree) hasPath(from, name string) bool {
	beside := path.Join(path.Dir(from), name)
	hasPrefix := func(prefix string) bool {
		return strings.HasPrefix(name+"/", prefix) || strings.HasPrefix(beside, prefix)
	}
	return tr.has(beside) || tr.hasEnding(name) || tr.names.imports[name] || slices.ContainsFunc(externalPrefixes, hasPrefix)
}
