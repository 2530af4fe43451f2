package forms

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports"
)

// wording tells the reader of a page what a kind has said to the writer of a file. In source, * stands for any text,
// which zh and en repeat as {0}, {1}, …. They name a field as [key], and a refusal whose zh begins with one is shown
// at that field. An empty en keeps the kind's own words.
type wording struct{ source, zh, en string }

// find returns the first wording that matches a whole text, or else a part of it if partly is set.
func find(list []wording, text string, partly bool) (_ problem.Phrase, parts []any, found bool) {
	for _, w := range list {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(w.source), `\*`, `(.*?)`)
		if !partly {
			pattern = "^" + pattern
		}
		if !partly || strings.HasSuffix(w.source, "*") {
			pattern += "$"
		}
		if match := regexp.MustCompile(pattern).FindStringSubmatch(text); match != nil {
			for _, part := range match[1:] {
				parts = append(parts, part)
			}
			return problem.Say(w.zh, w.en), parts, true
		}
	}
	return problem.Phrase{}, nil, false
}

var (
	namedField = regexp.MustCompile(`\[([a-z_.]+)\]`)
	// plainKey matches a key that can't be taken for a word.
	plainKey = regexp.MustCompile(`\b[a-z]+(?:[_.][a-z]+)+\b`)
)

// label returns the quoted label of a field or a column, and says where to find one that is folded away.
func (f Form) label(key string) (_ problem.Phrase, found bool) {
	for _, x := range f.fields {
		if x.Key == key && x.Rare {
			return problem.Say("“更多设置”中的“{0}”", "“{0}” under Further settings").With(x.Label), true
		} else if x.Key == key {
			return problem.Say("“{0}”", "“{0}”").With(x.Label), true
		}
		if i := slices.IndexFunc(x.columns, func(c field) bool { return x.Key+"."+c.Key == key }); i >= 0 {
			return problem.Say("“{0}”", "“{0}”").With(x.columns[i].Label), true
		}
	}
	return problem.Say(key, key), false
}

// word returns a text in both languages. A text without a wording stays as it is.
func (f Form) word(list []wording, text string, partly bool) (_ problem.Phrase, found bool) {
	p, parts, found := find(list, text, partly)
	if !found {
		return problem.Say(text, text), false
	}
	labelled := func(text, language string) string {
		return namedField.ReplaceAllStringFunc(text, func(mark string) string {
			label, _ := f.label(strings.Trim(mark, "[]"))
			return label.In(language)
		})
	}
	p = problem.Say(labelled(p.Zh, "zh"), labelled(p.En, "en")).With(parts...)
	p.En = cmp.Or(p.En, plainKey.ReplaceAllStringFunc(text, func(key string) string {
		label, _ := f.label(key)
		return label.En
	}))
	return p, true
}

// Refusal is a mistake with its words for the page.
type Refusal struct {
	error
	said problem.Phrase
	// IsGeneral says that the Chinese text only names the field, since the mistake has no wording.
	IsGeneral bool
}

// Said returns the words for the page.
func (r Refusal) Said() problem.Phrase { return r.said }

func (r Refusal) Unwrap() error { return r.error }

// Word makes a Refusal of a mistake whose reason alone doesn't tell what to change.
func (f Form) Word(err error) error {
	if err == nil {
		return nil
	}
	key, text := "", fusion.DetailOf(err)
	switch fusion.ReasonOf(err) {
	case "setting_wrong":
		key, text, _ = strings.Cut(text, ": ")
	case "equipment_wrong":
	case "bad_configuration":
		return Refusal{error: err, said: problem.Say("请在服务器上运行 guantong config check，改正后再保存。", text)}
	default:
		return err
	}
	said, found := f.word(refusals, text, true)
	if label, isField := f.label(key); !found && isField {
		said.Zh = "请按提示核对" + label.Zh + "。"
	} else if !found {
		said.Zh = "请按提示核对各项设置。"
	}
	return Refusal{error: err, said: said, IsGeneral: !found}
}

// Finding returns the result of a device's own test in both languages.
func (f Form) Finding(x transports.Finding) wire.EquipmentFinding {
	word := func(text string) problem.Phrase {
		p, _ := f.word(findings, text, false)
		return p
	}
	return wire.EquipmentFinding{Name: word(x.Name), Value: word(x.Value), Good: x.Good, Advice: word(x.Advice)}
}
