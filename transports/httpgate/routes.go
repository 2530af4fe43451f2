package httpgate

import (
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// Prefix begins the paths at which other systems reach gateways. The gateway's name follows it.
const Prefix = "/gateways/"

// Routes are the gateways that take requests, by name.
type Routes map[string]http.Handler

// Beside serves the gateways, and leaves all other paths to another handler.
func (routes Routes) Beside(other http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rest, ours := strings.CutPrefix(r.URL.Path, Prefix)
		name, _, _ := strings.Cut(rest, "/")
		switch gateway := routes[name]; {
		case !ours:
			other.ServeHTTP(w, r)
		case gateway == nil:
			Refuse(w, fusion.E(fusion.NotFound, "gateway_unknown", "this node has no gateway of that name that takes requests"))
		default:
			gateway.ServeHTTP(w, r)
		}
	})
}
