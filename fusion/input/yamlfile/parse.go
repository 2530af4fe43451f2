package yamlfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/input"
)

// Parse reads a file as a tree. It returns nil for an empty file.
func Parse(file []byte) (*yaml.Node, error) {
	text, err := input.Text(file)
	if err != nil {
		return nil, err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal([]byte(text), &doc); err != nil {
		return nil, explain(err, text)
	}
	if len(doc.Content) == 0 {
		return nil, nil
	}
	return doc.Content[0], nil
}

// explain finds the line that causes an error of the parser. The parser itself often names a later line, or
// gives an unhelpful message. So explain replaces one tab or Chinese punctuation mark at a time, and looks
// whether the error changes.
func explain(err error, text string) error {
	lines := strings.Split(text, "\n")
	changesError := func(i int, line string) bool {
		old := lines[i]
		lines[i] = line
		newErr := yaml.Unmarshal([]byte(strings.Join(lines, "\n")), new(yaml.Node))
		lines[i] = old
		return newErr == nil || newErr.Error() != err.Error()
	}
	for i, tries := 0, 0; i < len(lines) && tries < maxTries; i++ {
		line := lines[i]
		if strings.HasPrefix(line, "```") && strings.Contains(err.Error(), "cannot start") {
			return fmt.Errorf("line %d has ```, which chat programs write around a text: take such lines out", i+1)
		}
		indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
		if strings.Contains(indent, "\t") {
			tries++
			if changesError(i, strings.ReplaceAll(indent, "\t", "  ")+line[len(indent):]) {
				return fmt.Errorf("line %d begins with a tab: indent it by blanks", i+1)
			}
		}
		for _, mark := range chineseMarks(line) {
			ascii := toASCII.Replace(string(mark))
			wideBlank := ascii == "  " // a full-width blank may stand for two blanks or for one
			tries++
			if changesError(i, strings.ReplaceAll(line, string(mark), ascii)) ||
				(wideBlank && changesError(i, strings.ReplaceAll(line, string(mark), " "))) {
				return punctuationError(i+1, mark)
			}
		}
	}
	return errors.New(strings.TrimPrefix(err.Error(), "yaml: "))
}

// maxTries limits how often a file is parsed again to explain an error.
const maxTries = 100

// toASCII replaces Chinese punctuation by the characters that YAML needs. A full-width blank is as wide as
// two blanks.
var toASCII = strings.NewReplacer("，", ", ", "、", ", ", "：", ": ", "；", ";", "“", `"`, "”", `"`, "‘", "'", "’", "'", "【", "[", "】", "]", "［", "[", "］", "]", "｛", "{", "｝", "}",
	"＃", "#", "—", "-", "－", "-", "\u3000", "  ", "\u00a0", " ")

func punctuationError(line int, mark rune) error {
	switch mark {
	case '\u3000', '\u00a0':
		return fmt.Errorf("line %d has a wide blank (全角空格): write an ordinary one", line)
	}
	return fmt.Errorf("line %d has %q, which was typed with a Chinese keyboard: write %s", line, mark, strings.TrimSpace(toASCII.Replace(string(mark))))
}

// chineseMarks returns the Chinese punctuation marks outside quotes and comments, which YAML reads as text.
// If a quote isn't closed, the marks after it count too, since one of them may be the missing quote.
func chineseMarks(line string) (out []rune) {
	var quote rune    // the quote that is open; 0: none
	var quoted []rune // the marks since it opened
	previous := ' '
	for _, r := range line {
		mark := strings.ContainsRune("，、：；“”‘’【】［］｛｝＃—－\u3000\u00a0", r)
		switch {
		case quote != 0:
			if mark {
				quoted = append(quoted, r)
			}
			if r == quote {
				quote, quoted = 0, nil
			}
		case r == '"' || r == '\'':
			quote = r
		case r == '#' && previous == ' ':
			return out
		case mark && !slices.Contains(out, r):
			out = append(out, r)
		}
		previous = r
	}
	return append(out, quoted...)
}
