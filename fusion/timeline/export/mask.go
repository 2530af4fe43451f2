package export

import (
	"reflect"
	"regexp"
	"slices"
)

const (
	digit = `[0-9０-９]`
	gap   = `[-－—.\x{a0}\x{3000} ]?`
)

// mobileNumber also matches inside longer numbers, since people write them with 86, 0086 or 0 in front.
var mobileNumber = regexp.MustCompile(
	`([1１][3-9３-９]` + digit + `)(?:` + gap + digit + `){4}((?:` + gap + digit + `){4})`)

// mask hides the middle of mobile numbers, if the export is to. It goes through all texts that x points to, so that a
// new field can't be forgotten.
func (w *writer) mask(x any) {
	if w.Mask {
		maskTexts(reflect.ValueOf(x))
	}
}

func maskTexts(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(mobileNumber.ReplaceAllString(v.String(), "$1****$2"))
	case reflect.Pointer:
		maskTexts(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			maskTexts(v.Index(i))
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			isID := slices.Contains([]string{"Key", "Of", "Ref", "ID", "Hash", "Signer"}, field.Name)
			if field.IsExported() && !isID {
				maskTexts(value)
			}
		}
	}
}
