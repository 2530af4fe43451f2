package api

import (
	"bytes"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/clients/wire"
)

// The files openapi_*_test.go write openapi.yaml: its operations, their names and tags, the schemas, and the
// descriptions that come from Go comments.

func TestGeneratedOpenAPIDescribesTheRoutes(t *testing.T) {
	compareGenerated(t, "openapi.yaml", describeRoutes(t, declared().routes))
}

func TestAHandlerWithAnotherReplyChangesTheDescription(t *testing.T) {
	describe := func(h handler) []byte {
		return describeRoutes(t, []route{{pattern: "GET /me", handler: h, summary: "A thing."}})
	}
	me := describe(answer(func(*http.Request) (wire.Me, error) { return wire.Me{}, nil }))
	upload := describe(answer(func(*http.Request) (wire.Upload, error) { return wire.Upload{}, nil }))
	if ref := []byte("schemas/Upload'"); bytes.Contains(me, ref) || !bytes.Contains(upload, ref) {
		t.Errorf("the description doesn't follow the handler's type:\n%s", upload)
	}
}

// node is an object of the OpenAPI document.
type node = map[string]any

const introduction = `The HTTP API of a Guantong site. The manual's section "integrate" has a quick start and the
conventions. clients/wire/PROTOCOL.md describes the WebSocket, whose objects are among the schemas here.

Send an API key or a session's token as the bearer token.

A later release may add operations, fields of answers, and values. So the values of a field that answers have
are listed in its description and in x-extensible-enum, and a client must accept others. A strict enum is
used only in requests and for the fault of a refusal, whose values are fixed.

"required" names the fields that every answer has. A list, map or object that isn't required may be null.
Schemas that requests use require nothing: a field that is left out counts as empty or gets its default, and
the refusal says what is missing. A request with an unknown field is refused.
`

func describeRoutes(t *testing.T, routes []route) []byte {
	t.Helper()
	types, paths, named := newSchemas(t, routes), map[string]node{}, map[string]string{}
	for _, rt := range routes {
		method, path := rt.address()
		if rt.summary == "" {
			t.Errorf("%s has no summary", rt.pattern)
		}
		if other := named[operationID(rt)]; other != "" {
			t.Errorf("%s and %s have one name: add the newer one to operationIDs", other, rt.pattern)
		}
		named[operationID(rt)] = rt.pattern
		if paths[path] == nil {
			paths[path] = node{}
		}
		paths[path][strings.ToLower(method)] = types.operation(rt)
	}
	types.addEvents()
	for _, x := range socketObjects() {
		types.of(reflect.TypeOf(x))
	}
	return encodeDocument(t, tagsOf(routes), paths, types.all)
}

func encodeDocument(t *testing.T, tags []tag, paths map[string]node, schemas node) []byte {
	t.Helper()
	document := struct {
		OpenAPI    string
		Info       node
		Servers    []node
		Tags       []tag
		Paths      map[string]node
		Components node
	}{
		OpenAPI: "3.1.0",
		Info: node{"title": "Guantong 贯通", "version": "1", "description": introduction,
			"license": node{"name": "Apache-2.0", "identifier": "Apache-2.0"}},
		Servers: []node{{"url": "/", "description": "The node that serves this file, or any other node of its site."}},
		Tags:    tags,
		Paths:   paths,
		Components: node{"schemas": schemas, "securitySchemes": node{
			"bearer": node{"type": "http", "scheme": "bearer", "description": "An API key, or a session's token."},
			"cookie": node{"type": "apiKey", "in": "cookie", "name": cookieName, "description": "A page's session."},
		}},
	}
	out := bytes.NewBufferString("# " + generatedBy + "\n")
	e := yaml.NewEncoder(out)
	e.SetIndent(2)
	if err := e.Encode(document); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}
