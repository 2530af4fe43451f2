package setup

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// setting is a value for a key such as "site.name", with its YAML tag. An empty value isn't written.
// With !!seq, the value is added to a list.
type setting struct{ key, tag, value string }

func (u *session) settings() []setting {
	return []setting{
		{"data", "!!str", u.data},
		{"site.number", "!!int", u.number},
		{"site.name", "!!str", u.name},
		{"seal.key_file", "!!str", u.key},
		{"nodes.listen", "!!str", u.listen},
		{"backup.to", "!!seq", u.backup},
		{"security.separate_admins", "!!bool", map[string]string{"y": "true", "n": "false"}[u.separate]},
	}
}

// configDraft is a changed configuration, beside the file that it is to replace.
type configDraft struct{ path, target string }

// draftConfig keeps the file's other keys, comments, owner and mode.
func draftConfig(file string, settings []setting) (configDraft, error) {
	if target, err := filepath.EvalSymlinks(file); err == nil {
		file = target
	}
	d := configDraft{path: file + ".setup", target: file}
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return d, err
	}
	if text, err = withSettings(text, settings); err != nil {
		return d, err
	}
	if err := osdir.WriteFile(d.path, text); err != nil {
		return d, err
	}
	if info, missing := os.Stat(file); missing == nil {
		owner := info.Sys().(*syscall.Stat_t)
		err = errors.Join(os.Chmod(d.path, info.Mode()), os.Chown(d.path, int(owner.Uid), int(owner.Gid)))
	} else {
		err = os.Chmod(d.path, 0o640) // the server reads it by the group of /etc/guantong
	}
	if err != nil {
		d.discard()
	}
	return d, err
}

func (d configDraft) commit() error {
	return errors.Join(os.Rename(d.path, d.target), osdir.Sync(filepath.Dir(d.target)))
}

// discard does nothing after commit.
func (d configDraft) discard() { _ = os.Remove(d.path) }

func withSettings(file []byte, settings []setting) ([]byte, error) {
	text, err := input.Text(file)
	if err != nil {
		return nil, err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal([]byte(text), &doc); err != nil {
		return nil, err
	}
	if len(doc.Content) == 0 { // the file has at most comments
		doc = yaml.Node{Kind: yaml.DocumentNode, HeadComment: text, Content: []*yaml.Node{{}}}
	}
	for _, s := range settings {
		if s.value == "" {
			continue
		}
		n := doc.Content[0]
		for name := range strings.SplitSeq(s.key, ".") {
			n = yamlChild(n, name)
		}
		s.write(n)
	}
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	err = errors.Join(encoder.Encode(&doc), encoder.Close())
	return out.Bytes(), err
}

func (s setting) write(n *yaml.Node) {
	if s.tag != "!!seq" {
		n.Kind, n.Style, n.Tag, n.Value = yaml.ScalarNode, 0, s.tag, s.value
		return
	}
	var listed func(*yaml.Node) bool
	listed = func(x *yaml.Node) bool { return x.Value == s.value || slices.ContainsFunc(x.Content, listed) }
	if !listed(n) {
		n.Kind, n.Tag = yaml.SequenceNode, s.tag
		n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: s.value})
	}
}

// yamlChild returns the value of a key in a section, and adds the key if it is missing.
func yamlChild(section *yaml.Node, name string) *yaml.Node {
	section.Kind, section.Tag = yaml.MappingNode, "!!map" // an empty section was a null
	for i := 0; i+1 < len(section.Content); i += 2 {
		if section.Content[i].Value == name {
			return section.Content[i+1]
		}
	}
	value := new(yaml.Node)
	section.Content = append(section.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: name}, value)
	return value
}
