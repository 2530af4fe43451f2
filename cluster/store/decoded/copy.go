package decoded

import (
	"reflect"
	"slices"
)

// An unsharer makes a shallow copy a deep one: it gives the value slices, maps and pointers of its own.
type unsharer func(reflect.Value)

// copier copies the values of one type, which is much faster than decoding them.
type copier struct {
	possible bool     // false for interfaces, recursive types and unexported references
	unshare  unsharer // nil if an assignment is enough
}

// newCopier makes the copier of a type that is a part of the outer ones.
func newCopier(t reflect.Type, outer []reflect.Type) copier {
	if slices.Contains(outer, t) {
		return copier{}
	}
	outer = append(outer, t)
	switch t.Kind() {
	case reflect.Struct:
		return structCopier(t, outer)
	case reflect.Array:
		element := newCopier(t.Elem(), outer)
		return copier{element.possible, element.unshare.forElements()}
	case reflect.Slice:
		element := newCopier(t.Elem(), outer)
		return copier{element.possible, element.unshare.forSlice()}
	case reflect.Pointer:
		target := newCopier(t.Elem(), outer)
		return copier{target.possible, target.unshare.forPointer()}
	case reflect.Map:
		key, value := newCopier(t.Key(), outer), newCopier(t.Elem(), outer)
		return copier{key.possible && key.unshare == nil && value.possible, value.unshare.forMap()}
	case reflect.Interface, reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return copier{}
	}
	return copier{possible: true}
}

func structCopier(t reflect.Type, outer []reflect.Type) copier {
	var fields []int
	var parts []unsharer
	for i := range t.NumField() {
		field := newCopier(t.Field(i).Type, outer)
		if !field.possible || (field.unshare != nil && !t.Field(i).IsExported()) {
			return copier{}
		}
		if field.unshare != nil {
			fields, parts = append(fields, i), append(parts, field.unshare)
		}
	}
	if fields == nil {
		return copier{possible: true}
	}
	return copier{true, func(v reflect.Value) {
		for i, field := range fields {
			parts[i](v.Field(field))
		}
	}}
}

func (element unsharer) forElements() unsharer {
	if element == nil {
		return nil
	}
	return func(v reflect.Value) {
		for i := range v.Len() {
			element(v.Index(i))
		}
	}
}

func (element unsharer) forSlice() unsharer {
	elements := element.forElements()
	return func(v reflect.Value) {
		if v.IsNil() {
			return
		}
		own := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(own, v)
		v.Set(own)
		if elements != nil {
			elements(own)
		}
	}
}

func (target unsharer) forPointer() unsharer {
	return func(v reflect.Value) {
		if !v.IsNil() {
			v.Set(target.copy(v.Elem()).Addr())
		}
	}
}

func (value unsharer) forMap() unsharer {
	return func(v reflect.Value) {
		if v.IsNil() {
			return
		}
		own := reflect.MakeMapWithSize(v.Type(), v.Len())
		for k, x := range v.Seq2() {
			own.SetMapIndex(k, value.copy(x))
		}
		v.Set(own)
	}
}

// copy returns an addressable deep copy.
func (u unsharer) copy(v reflect.Value) reflect.Value {
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	if u != nil {
		u(own)
	}
	return own
}
