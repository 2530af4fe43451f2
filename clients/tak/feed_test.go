package tak_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// otherNode implements api.Others.
type otherNode struct{ *rig }

func (otherNode) Names() []string      { return []string{"other"} }
func (otherNode) Has(fusion.ID) string { return "" }

func (n otherNode) Ask(_ string, r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	n.API.ForNodes().ServeHTTP(w, r)
	return w.Result(), nil
}

func TestAFeedIsALayerAtEveryNodeAndNothingElse(t *testing.T) {
	r := newRig(t)
	far := newNode(t, apitest.Options{Beside: r.House, Others: otherNode{r}})
	targets := func() (reply wire.FeedTargets) {
		r.ok(far.desk.Call(r.ctx, "GET", "/tak/targets", nil, &reply))
		return reply
	}
	r.mark("渡口", 30)
	p := r.pack(wire.TAKRequest{Feed: true, Name: "ADS-B"})
	feed := r.dial(tlsOf(p))
	feed.alert()
	feed.chat("guantong-duty", "你好")
	feed.send("ICAO-1", "a-n-A-C-H", &cot.Point{Lat: 30, Lon: 120, Height: new(600.0)},
		cot.Tag("contact", "callsign", "B-7312\n"), cot.Tag("track", "course", "90"))
	r.until("the helicopter is shown", func() bool { return len(targets().Items) == 1 })
	if x := targets().Items[0]; x.Name != "B-7312" || *x.Height != 600 || *x.Course != 90 || x.Stale-x.At != 60000 {
		t.Errorf("%+v", x)
	}
	if r.logIn("alice").Call(r.ctx, "GET", "/tak/targets", nil, nil) == nil {
		t.Error("a member sees the feed")
	}
	r.ok(r.admin.Call(r.ctx, "DELETE", "/tak/devices/"+p.ID.String(), nil, nil))
	if left := targets(); len(left.Items)+len(left.Feeds) != 0 {
		t.Errorf("%+v", left)
	}
	feed.awaitEnd()
	feed.neverGot("event")
	if len(r.messages())+len(look(r, (*state.View).OpenAlerts)) != 0 {
		t.Error("the feed has written into the record")
	}
}
