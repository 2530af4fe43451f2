package api

import (
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/sdk"
)

// The test calls every method of the Go client with all fields set, and reads the bodies as the server does.
func TestTheServerTakesAllThatTheGoClientSends(t *testing.T) {
	mux := http.NewServeMux()
	for _, rt := range declared().routes {
		method, path := rt.address()
		mux.HandleFunc(method+" "+path, func(w http.ResponseWriter, r *http.Request) {
			if body := rt.handler.body; isJSON(body) {
				if err := decode(r, reflect.New(reflect.TypeOf(body)).Interface()); err != nil {
					t.Errorf("%s: %v", rt.pattern, err)
				}
			}
			isUpload := strings.Contains(path, "/uploads")
			_, _ = io.WriteString(w, map[bool]string{true: `{"done":true}`, false: "{}"}[isUpload])
		})
	}
	srv := httptest.NewServer(mux)
	defer srv.Close()
	client := reflect.ValueOf(sdk.New(srv.URL, sdk.Options{}))
	for i := range client.NumMethod() {
		name, f := client.Type().Method(i).Name, client.Method(i)
		if slices.Contains([]string{"Events", "Open", "Roam", "CallDeed"}, name) { // WebSockets, and a body without members
			continue
		}
		args := []reflect.Value{}
		for in := range f.Type().Ins() {
			args = append(args, filled(t, in))
		}
		call := f.Call
		if f.Type().IsVariadic() {
			call = f.CallSlice
		}
		for _, out := range call(args) {
			if err, is := out.Interface().(error); is {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// filled makes a value in which everything is set.
func filled(t *testing.T, typ reflect.Type) reflect.Value {
	v := reflect.New(typ).Elem()
	switch typ.Kind() {
	case reflect.Interface:
		for _, x := range []any{t.Context(), strings.NewReader("text")} {
			if reflect.TypeOf(x).Implements(typ) {
				v.Set(reflect.ValueOf(x))
			}
		}
	case reflect.Bool:
		v.SetBool(true)
	case reflect.String:
		v.SetString("1")
	case reflect.Float64:
		v.SetFloat(1)
	case reflect.Pointer:
		v.Set(filled(t, typ.Elem()).Addr())
	case reflect.Slice:
		v.Set(reflect.Append(v, filled(t, typ.Elem())))
	case reflect.Map:
		v.Set(reflect.MakeMap(typ))
		v.SetMapIndex(filled(t, typ.Key()), filled(t, typ.Elem()))
	case reflect.Array:
		for i := range v.Len() {
			v.Index(i).Set(filled(t, typ.Elem()))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if typ.Field(i).IsExported() {
				v.Field(i).Set(filled(t, typ.Field(i).Type))
			}
		}
	default:
		v.Set(reflect.ValueOf(1).Convert(typ))
	}
	return v
}
