package docs

import (
	"fmt"
	"regexp"
	"strings"
)

// page is what a Markdown file offers and cites.
type page struct {
	anchors map[string]bool
	links   []citation // the targets of links
	spans   []citation // code within a line of text
	blocks  []citation // the lines of code blocks
}

type citation struct {
	line int
	text string
}

var (
	heading     = regexp.MustCompile(`^#{1,6} +(.*)`)
	codeSpan    = regexp.MustCompile("`([^`]+)`")
	link        = regexp.MustCompile(`\]\(([^)\s]+)[^)]*\)`)
	notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
)

func parsePage(text string) page {
	p := page{anchors: map[string]bool{}}
	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	fenced, afterText := false, false
	for i, line := range lines {
		fence := strings.HasPrefix(strings.TrimSpace(line), "```")
		if fence {
			fenced = !fenced
		}
		// An indented line after text continues that text, as in a list.
		if fence || fenced || !afterText && strings.HasPrefix(line, "    ") {
			p.blocks = append(p.blocks, citation{i + 1, line})
			lines[i] = ""
		} else if title := heading.FindStringSubmatch(line); title != nil {
			p.addAnchor(title[1])
		}
		afterText = lines[i] != ""
	}
	prose := strings.Join(lines, "\n")
	p.spans = find(codeSpan, prose)
	onlyLineBreaks := func(span string) string { return strings.Repeat("\n", strings.Count(span, "\n")) }
	p.links = find(link, codeSpan.ReplaceAllStringFunc(prose, onlyLineBreaks))
	return p
}

// addAnchor names a heading as GitHub does, which numbers the headings that repeat.
func (p page) addAnchor(title string) {
	first := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
	anchor := first
	for n := 1; p.anchors[anchor]; n++ {
		anchor = fmt.Sprintf("%s-%d", first, n)
	}
	p.anchors[anchor] = true
}

// find returns the first group of each match.
func find(pattern *regexp.Regexp, text string) (found []citation) {
	for _, at := range pattern.FindAllStringSubmatchIndex(text, -1) {
		found = append(found, citation{1 + strings.Count(text[:at[0]], "\n"), text[at[2]:at[3]]})
	}
	return found
}
