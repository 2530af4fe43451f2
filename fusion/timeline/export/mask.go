package export

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/mask"
	"github.com/guantong-net/guantong/fusion/timeline"
)

// mask hides personal numbers, if the export is to. It goes through all texts that x points to, so that a
// new field can't be forgotten.
func (w *writer) mask(x any) {
	if w.Mask {
		w.maskTexts(reflect.ValueOf(x))
	}
}

func (w *writer) maskTexts(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(mask.Text(v.String()))
	case reflect.Pointer:
		w.maskTexts(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			w.maskTexts(v.Index(i))
		}
	case reflect.Struct:
		if x, isItem := v.Addr().Interface().(*timeline.Item); isItem {
			x.Key, x.Of = w.maskKey(x.Key), w.maskKey(x.Of)
		}
		for field, value := range v.Fields() {
			isID := slices.Contains([]string{"Key", "Of", "Ref", "ID", "Hash", "Signer"}, field.Name)
			if field.IsExported() && !isID {
				w.maskTexts(value)
			}
		}
	}
}

// maskKey replaces a key that names somebody by their number, and keeps it unique. Without the salt, trying the four
// hidden digits would find them.
func (w *writer) maskKey(key string) string {
	if !fusion.MobileInText.MatchString(key) {
		return key
	}
	if w.salt == "" {
		w.salt = rand.Text()
	}
	sum := sha256.Sum256([]byte(w.salt + key))
	return base32.StdEncoding.EncodeToString(sum[:15])
}
