package planfile

import (
	"bytes"
	_ "embed"
	"fmt"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

// MaxFile is the size of the largest file with a plan or a scenario.
const MaxFile = 512 << 10

// Typhoon is the file of an example plan that a county can start from.
//
//go:embed typhoon.yaml
var Typhoon string

type planFile struct {
	Name   string      `yaml:"name"`
	Note   string      `yaml:"note,omitempty"`
	Levels []levelFile `yaml:"levels,omitempty"`
	Roles  []roleFile  `yaml:"roles,omitempty"`
	Steps  []stepFile  `yaml:"steps"`
}

type levelFile struct {
	Level   fileLevel `yaml:"level"`
	Trigger string    `yaml:"trigger,omitempty"`
	Signer  string    `yaml:"signer,omitempty"`
}

type roleFile struct {
	Name string   `yaml:"name"`
	To   nameList `yaml:"to,flow"`
}

type stepFile struct {
	Level     *fileLevel    `yaml:"level"`
	Do        string        `yaml:"do"`
	Title     string        `yaml:"title"`
	To        nameList      `yaml:"to,flow,omitempty"`
	Text      string        `yaml:"text,omitempty"`
	After     time.Duration `yaml:"after,omitempty"`
	Within    time.Duration `yaml:"within,omitempty"`
	Again     bool          `yaml:"again,omitempty"`
	Urgent    bool          `yaml:"urgent,omitempty"`
	Hazard    string        `yaml:"hazard,omitempty"`
	Colour    string        `yaml:"colour,omitempty"`
	Divisions nameList      `yaml:"divisions,flow,omitempty"`
	Lasts     time.Duration `yaml:"lasts,omitempty"`
	Every     time.Duration `yaml:"every,omitempty"`
	At        nameList      `yaml:"at,flow,omitempty"`
}

// nameList is a list of names. People also write it without brackets, and with Chinese commas.
type nameList []string

// UnmarshalYAML implements yaml.Unmarshaler.
func (l *nameList) UnmarshalYAML(n *yaml.Node) error {
	items := n.Content
	if n.Kind != yaml.SequenceNode {
		items = []*yaml.Node{n}
	}
	for _, item := range items {
		if item.Kind != yaml.ScalarNode {
			return fmt.Errorf("line %d: a list of names is wanted here, such as [值班席, 0801]", item.Line)
		}
		parts := []string{item.Value}
		if item.Style == 0 { // unquoted; a name in quotes may contain commas
			parts = strings.FieldsFunc(item.Value, func(r rune) bool { return strings.ContainsRune(",，、；;", r) })
		}
		for _, part := range parts {
			if part = strings.Trim(part, " \u3000“”"); part != "" {
				*l = append(*l, part)
			}
		}
	}
	return nil
}

// MarshalYAML implements yaml.Marshaler. It quotes the names that would be split when they are read.
func (l nameList) MarshalYAML() (any, error) {
	list := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
	for _, name := range l {
		item := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: name}
		if strings.ContainsAny(name, ",，、；;") {
			item.Style = yaml.DoubleQuotedStyle
		}
		list.Content = append(list.Content, item)
	}
	return list, nil
}

// fileLevel is a level in a file.
type fileLevel uint8

// UnmarshalYAML implements yaml.Unmarshaler.
func (l *fileLevel) UnmarshalYAML(n *yaml.Node) error {
	level, ok := plan.ParseLevel(n.Value)
	if !ok {
		return fmt.Errorf("line %d: %.20q is no level (IV, III, II, I, end)", n.Line, n.Value)
	}
	*l = fileLevel(level)
	return nil
}

// MarshalYAML implements yaml.Marshaler.
func (l fileLevel) MarshalYAML() (any, error) { return plan.LevelWord(uint8(l)), nil }

func badFile(format string, args ...any) error {
	return fusion.E(fusion.BadRequest, "bad_file", format, args...)
}

// The first octets of documents that people upload by mistake.
const (
	zipMagic = "PK\x03\x04" // .docx, .xlsx
	pdfMagic = "%PDF"
	oleMagic = "\xD0\xCF\x11\xE0" // .doc, .xls
)

func decode(file []byte, into any) error {
	if len(file) > MaxFile {
		return fusion.E(fusion.BadRequest, "too_large", "the file has more than %d bytes", MaxFile)
	}
	if bytes.HasPrefix(file, []byte(zipMagic)) || bytes.HasPrefix(file, []byte(pdfMagic)) ||
		bytes.HasPrefix(file, []byte(oleMagic)) {
		return badFile("this is an office document; a plan or a scenario is a text file in YAML, like the example")
	}
	if err := yamlfile.Decode(file, into); err != nil {
		return badFile("%s", fusion.Shorten(err.Error(), 1000))
	}
	return nil
}

func seconds(d time.Duration) int  { return int(d / time.Second) }
func duration(s int) time.Duration { return time.Duration(s) * time.Second }

// Read reads the file of a plan, as people type and save it.
func Read(file []byte) (state.PlanContent, error) {
	var f planFile
	if err := decode(file, &f); err != nil {
		return state.PlanContent{}, err
	}
	p := state.PlanContent{Name: f.Name, Note: f.Note}
	for _, l := range f.Levels {
		p.Levels = append(p.Levels, state.PlanLevel{Level: uint8(l.Level), Trigger: l.Trigger, Signer: l.Signer})
	}
	for _, r := range f.Roles {
		p.Roles = append(p.Roles, state.PlanRole{Name: r.Name, To: append([]string{}, r.To...)})
	}
	for i, s := range f.Steps {
		if s.Level == nil {
			return p, badFile("step %d (%.40s) has no level (IV, III, II, I, end)", i+1, s.Title)
		}
		p.Steps = append(p.Steps, state.Step{Level: uint8(*s.Level), Kind: state.StepKind(strings.ToLower(s.Do)), Title: s.Title, To: s.To,
			Text: s.Text, After: seconds(s.After), Within: seconds(s.Within), Again: s.Again, Urgent: s.Urgent,
			Hazard: s.Hazard, Colour: s.Colour, Divisions: s.Divisions, Lasts: seconds(s.Lasts), Every: seconds(s.Every), At: s.At})
	}
	return p, plan.Check(p)
}

// Write writes the file of a plan that has passed Check.
func Write(p state.PlanContent) ([]byte, error) {
	f := planFile{Name: p.Name, Note: p.Note}
	for _, l := range p.Levels {
		f.Levels = append(f.Levels, levelFile{Level: fileLevel(l.Level), Trigger: l.Trigger, Signer: l.Signer})
	}
	for _, r := range p.Roles {
		f.Roles = append(f.Roles, roleFile{Name: r.Name, To: r.To})
	}
	for _, s := range p.Steps {
		f.Steps = append(f.Steps, stepFile{Level: new(fileLevel(s.Level)), Do: string(s.Kind), Title: s.Title, To: s.To,
			Text: s.Text, After: duration(s.After), Within: duration(s.Within), Again: s.Again, Urgent: s.Urgent,
			Hazard: s.Hazard, Colour: s.Colour, Divisions: s.Divisions, Lasts: duration(s.Lasts), Every: duration(s.Every), At: s.At})
	}
	var out bytes.Buffer
	e := yaml.NewEncoder(&out)
	e.SetIndent(2)
	if err := e.Encode(f); err != nil {
		return nil, fmt.Errorf("write plan: %w", err)
	}
	return out.Bytes(), e.Close()
}
