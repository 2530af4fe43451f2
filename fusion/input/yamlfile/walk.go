package yamlfile

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Walk visits every value of a configuration with its full key, such as "telephone.trunks[0].name", and the
// tag of its field.
func Walk(v reflect.Value, visit func(key string, tag reflect.StructTag, v reflect.Value)) {
	walk(v, "", "", visit)
}

func walk(v reflect.Value, path string, tag reflect.StructTag, visit func(string, reflect.StructTag, reflect.Value)) {
	switch v.Kind() {
	case reflect.Struct:
		for f, value := range v.Fields() {
			if key, _, _ := strings.Cut(f.Tag.Get("yaml"), ","); key != "-" && f.IsExported() {
				walk(value, strings.Trim(path+"."+key, "."), f.Tag, visit)
			}
		}
		sections := sectionsOf(v)
		for _, key := range slices.Sorted(maps.Keys(sections)) {
			walk(reflect.ValueOf(sections[key]).Elem(), key, "", visit)
		}
	case reflect.Slice:
		for i := range v.Len() {
			walk(v.Index(i), fmt.Sprintf("%s[%d]", path, i), tag, visit)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			walk(v.MapIndex(key), fmt.Sprintf("%s.%v", path, key), tag, visit)
		}
	default:
		visit(path, tag, v)
	}
}

// Find returns the value of a struct's full key, such as "cameras.srt.listen". It is invalid if there is none.
func Find(v reflect.Value, key string) reflect.Value {
	if key == "" {
		return v
	} else if v.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	for name, section := range sectionsOf(v) {
		if rest, within := strings.CutPrefix(key+".", name+"."); within {
			return Find(reflect.ValueOf(section).Elem(), strings.TrimSuffix(rest, "."))
		}
	}
	first, rest, _ := strings.Cut(key, ".")
	for f, value := range v.Fields() {
		name, option, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		if option == "inline" {
			if found := Find(value, key); found.IsValid() {
				return found
			}
		} else if name != "-" && f.IsExported() && cmp.Or(name, strings.ToLower(f.Name)) == first {
			return Find(value, rest)
		}
	}
	return reflect.Value{}
}
