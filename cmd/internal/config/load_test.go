package config

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

func TestTheManualIsTheDefaultsAndIsGood(t *testing.T) {
	c, err := Load("")
	if err != nil {
		t.Fatal(err)
	}
	if c.Site.Number != 1 || c.Disk.Reserve != 512<<20 || c.Retention.Messages != 180*24*time.Hour {
		t.Errorf("%+v", c)
	}
}

func TestTheDefaultsAreTheSameWithTheirComments(t *testing.T) {
	got, err1 := new(Program).Defaults()
	want, err2 := Load(writeConfig(t, string(Commented())))
	want.Path = ""
	if err := errors.Join(err1, err2); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%q differ: %v", ChangedKeys(got, want), err)
	}
}

// Every key that can be set must be in the commented configuration.
func TestTheManualNamesEveryKey(t *testing.T) {
	var tree map[string]any
	if err := yaml.Unmarshal(Commented(), &tree); err != nil {
		t.Fatal(err)
	}
	checkKeysListed(t, reflect.TypeFor[Config](), tree, "")
	c, err := Load("")
	if err != nil {
		t.Fatal(err)
	}
	for key, section := range c.Sections {
		level, name := tree, key
		if above, below, nested := strings.Cut(key, "."); nested {
			level, name = tree[above].(map[string]any), below
		}
		field := reflect.StructField{Name: "Section", Type: reflect.TypeOf(section).Elem(),
			Tag: reflect.StructTag(`yaml:"` + name + `"`)}
		checkKeysListed(t, reflect.StructOf([]reflect.StructField{field}), level, strings.TrimSuffix(key, name))
	}
}

func checkKeysListed(t *testing.T, typ reflect.Type, tree map[string]any, path string) {
	t.Helper()
	for f := range typ.Fields() {
		f := f
		key := f.Tag.Get("yaml")
		if key == ",inline" {
			checkKeysListed(t, f.Type, tree, path)
		}
		if key == ",inline" || key == "-" || !f.IsExported() {
			continue
		}
		value, found := tree[key]
		if !found {
			t.Errorf("%s%s is not in guantong.yaml", path, key)
			continue
		}
		switch f.Type.Kind() {
		case reflect.Struct:
			sub, _ := value.(map[string]any)
			checkKeysListed(t, f.Type, sub, path+key+".")
		case reflect.Slice:
			checkKeysInComments(t, f.Type.Elem(), path+key+".")
		}
	}
}

// checkKeysInComments looks for the keys of a list's elements in the comments: lists are empty by default.
func checkKeysInComments(t *testing.T, typ reflect.Type, path string) {
	t.Helper()
	if typ.Kind() != reflect.Struct {
		return
	}
	for field := range typ.Fields() {
		key, option, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if option == "inline" {
			checkKeysInComments(t, field.Type, path)
			continue
		}
		if key != "-" && !bytes.Contains(Commented(), []byte(key+":")) {
			t.Errorf("%s%s is not explained in guantong.yaml", path, key)
		}
	}
}

func TestListsMayBePartedByChineseMarks(t *testing.T) {
	for _, list := range []string{"[a.cn；b.cn]", "[a.cn\u3000b.cn]", "\n    - a.cn、b.cn", "\n    - a.cn； b.cn"} {
		c, err := Load(writeConfig(t, "console:\n  names: "+list))
		if err != nil || !slices.Equal(c.Console.Names, []string{"a.cn", "b.cn"}) {
			t.Errorf("%s: %q, %v", list, c.Console.Names, err)
		}
	}
}
