package api

import (
	"bytes"
	"encoding"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/clients/wire"
)

func TestGeneratedOpenAPIDescribesTheRoutes(t *testing.T) {
	compareGenerated(t, "openapi.yaml", describeRoutes(t, declared().routes))
}

func TestAHandlerWithAnotherReplyChangesTheDescription(t *testing.T) {
	describe := func(h handler) []byte {
		return describeRoutes(t, []route{{pattern: "GET /thing", handler: h, summary: "A thing."}})
	}
	me := describe(answer(func(*http.Request) (wire.Me, error) { return wire.Me{}, nil }))
	upload := describe(answer(func(*http.Request) (wire.Upload, error) { return wire.Upload{}, nil }))
	if ref := []byte("schemas/Upload'"); bytes.Contains(me, ref) || !bytes.Contains(upload, ref) {
		t.Errorf("the description doesn't follow the handler's type:\n%s", upload)
	}
}

// node is an object of the OpenAPI document.
type node = map[string]any

func describeRoutes(t *testing.T, routes []route) []byte {
	t.Helper()
	faults := []string{"broken", "bad_request", "not_allowed", "not_found", "conflict", "busy", "cut_off", "full"}
	text, paths := node{"type": "string"}, map[string]node{}
	types := schemas{names: typeNames{}, all: node{"Error": node{"type": "object", "properties": node{
		"error": node{"type": "object", "properties": node{
			"fault": node{"type": "string", "enum": faults}, "reason": text, "detail": text,
		}},
	}}}}
	for _, rt := range routes {
		method, path := rt.address()
		if rt.summary == "" {
			t.Errorf("%s has no summary", rt.pattern)
		}
		if paths[path] == nil {
			paths[path] = node{}
		}
		paths[path][strings.ToLower(method)] = types.operation(rt)
	}
	out := bytes.NewBufferString("# " + generatedBy + "\n")
	e := yaml.NewEncoder(out)
	e.SetIndent(2)
	err := e.Encode(node{
		"openapi": "3.1.0",
		"info": node{
			"title": "Guantong 贯通", "version": "1", "license": node{"name": "Apache-2.0", "identifier": "Apache-2.0"},
			"description": "The client protocol: see clients/wire/PROTOCOL.md for the WebSocket and the meaning.",
		},
		"paths": paths,
		"components": node{"schemas": types.all, "securitySchemes": node{
			"bearer": node{"type": "http", "scheme": "bearer"},
			"cookie": node{"type": "apiKey", "in": "cookie", "name": cookieName},
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// schemas collects the schemas of the named types in the description.
type schemas struct {
	names typeNames
	all   node
}

func (s schemas) operation(rt route) node {
	bearer, cookie := node{"bearer": []any{}}, node{"cookie": []any{}}
	d := node{"summary": rt.summary, "responses": s.responses(rt.handler.replies)}
	d["security"] = map[guard][]node{
		anybody: {}, screenLink: {bearer}, loggedIn: {bearer, cookie}, passwordOK: {bearer, cookie},
		mapViewer: {bearer, cookie}, partnerSecret: {bearer},
	}[rt.guard]
	if rt.right != "" {
		d["description"] = "Needs the right `" + string(rt.right) + "`."
	}
	if list := parameters(rt); list != nil {
		d["parameters"] = list
	}
	if body := s.content(rt.handler.body); body != nil {
		d["requestBody"] = node{"content": body}
	}
	return d
}

func parameters(rt route) (list []node) {
	method, path := rt.address()
	text := node{"type": "string"}
	for part := range strings.SplitSeq(path, "/") {
		if strings.HasPrefix(part, "{") {
			list = append(list, node{"name": strings.Trim(part, "{}"), "in": "path", "required": true, "schema": text})
		}
	}
	for name := range strings.FieldsSeq(rt.query) {
		list = append(list, node{"name": name, "in": "query", "schema": text})
	}
	if isMutating(method) && (rt.guard != anybody || rt.pattern == "POST /phones") {
		key := node{"type": "string", "pattern": "^[0-9a-f]{32}$"}
		list = append(list, node{"name": "Idempotency-Key", "in": "header", "schema": key})
	}
	return list
}

func (s schemas) responses(replies []any) node {
	byStatus := make(map[int][]any)
	for _, reply := range replies {
		byStatus[replyStatus(reply)] = append(byStatus[replyStatus(reply)], reply)
	}
	refusal := node{"application/json": node{"schema": node{"$ref": "#/components/schemas/Error"}}}
	all := node{"default": node{"description": "a refusal", "content": refusal}}
	for status, forms := range byStatus {
		one := node{"description": meaning(status, forms[0])}
		if content := s.content(forms...); content != nil {
			one["content"] = content
		}
		all[strconv.Itoa(status)] = one
	}
	return all
}

func meaning(status int, reply any) string {
	if _, held := reply.(wire.Held); held {
		return "accepted at this node, which has no quorum: on its disk, and replicated by itself later"
	}
	switch status {
	case http.StatusSwitchingProtocols:
		return "switching to the WebSocket"
	case http.StatusAccepted:
		return "begun, but not stored yet"
	case http.StatusNoContent:
		return "done"
	}
	return "the answer"
}

// content describes a body that has one of some forms. It is nil if there is no body.
func (s schemas) content(forms ...any) node {
	if x, is := forms[0].(raw); is && x.mediaType != "" {
		return node{x.mediaType: node{}}
	}
	if !isJSON(forms[0]) {
		return nil
	}
	var each []node
	for _, form := range forms {
		each = append(each, s.of(reflect.TypeOf(form)))
	}
	if len(each) > 1 {
		return node{"application/json": node{"schema": node{"anyOf": each}}}
	}
	return node{"application/json": node{"schema": each[0]}}
}

func (s schemas) of(t reflect.Type) node {
	switch {
	case t.Kind() == reflect.Pointer:
		return s.of(t.Elem())
	case t == reflect.TypeFor[time.Time]():
		return node{"type": "string", "format": "date-time"}
	case t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return node{"type": "string"}
	case t == reflect.TypeFor[[]byte]():
		return node{"type": "string", "contentEncoding": "base64"}
	case itemOf(t) != nil:
		items := node{"type": "array", "items": s.of(itemOf(t))}
		return node{"type": "object", "properties": node{"items": items, "next": node{"type": "string"}}}
	}
	switch t.Kind() {
	case reflect.Slice, reflect.Array:
		return node{"type": "array", "items": s.of(t.Elem())}
	case reflect.Map:
		return node{"type": "object", "additionalProperties": s.of(t.Elem())}
	case reflect.Bool:
		return node{"type": "boolean"}
	case reflect.String:
		return node{"type": "string"}
	case reflect.Float64, reflect.Float32:
		return node{"type": "number"}
	case reflect.Interface:
		return node{}
	case reflect.Struct:
		name, first := s.names.of(t)
		if name == "" {
			return s.object(t)
		}
		if first {
			s.all[name] = s.object(t)
		}
		return node{"$ref": "#/components/schemas/" + name}
	}
	return node{"type": "integer"}
}

// object describes a struct. No member is required, since the same schema serves answers and requests, which
// may leave out most members.
func (s schemas) object(t reflect.Type) node {
	properties := node{}
	for _, m := range membersOfType(t) {
		properties[m.name] = s.of(m.field.Type)
	}
	return node{"type": "object", "additionalProperties": false, "properties": properties}
}
