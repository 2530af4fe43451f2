package tak_test

import (
	"crypto/tls"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports"
)

func TestOnlyTheSitesCertificatesConnect(t *testing.T) {
	r := newRig(t)
	p := r.pack(wire.TAKRequest{Unit: alice})
	other := must(tak.New(r.ctx, tak.Settings{Listen: "127.0.0.1:0"},
		tak.Deps{Authority: must(tak.NewAuthority([]byte("another site's"))), Now: time.Now}))
	defer other.Close()
	forged := tlsOf(wire.TAKPackage{ZIP: must(other.Package(p.ID, "别处"))}).Certificates[0]
	for _, certificate := range []tls.Certificate{{}, forged} {
		a := r.dial(&tls.Config{RootCAs: tlsOf(p).RootCAs,
			GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &certificate, nil }})
		a.awaitEnd()
		a.neverGot("event")
	}
	r.until("both are counted", func() bool { return r.gateway.State().Bad["app_refused"] == 2 })
	if r.desk.Call(r.ctx, "POST", "/tak/devices", wire.TAKRequest{Unit: alice, Name: "x"}, nil) == nil {
		t.Error("a dispatcher has made a package")
	}
}

func TestARevocationHoldsAtAnotherNode(t *testing.T) {
	r := newRig(t)
	other := newNode(t, apitest.Options{Beside: r.House})
	p := r.pack(wire.TAKRequest{Unit: alice})
	a := other.join(p)
	group := a.await(`callsign="一组"`)
	r.ok(r.admin.Call(r.ctx, "DELETE", "/tak/devices/"+p.ID.String(), nil, nil))
	a.awaitEnd()
	a.awaitRemoval(group)
	a.await("此数据包已停用")
	again := other.dial(tlsOf(p))
	again.awaitEnd()
	again.neverGot("event")
}

func TestADeviceEndsWithItsUser(t *testing.T) {
	r := newRig(t)
	a := r.appOf(bob)
	r.Do(command.UserDelete, state.NameKey{Name: "bob"})
	a.awaitEnd()
	if left := look(r, (*state.View).TAKDevices); len(left) != 0 {
		t.Fatalf("%+v", left)
	}
}

func TestAFalseIdentityIsRefusedAndShown(t *testing.T) {
	r := newRig(t)
	a := r.appOf(alice)
	a.locate("guantong-12002", 31)
	a.locate("ANDROID-2", 31)
	a.send("GeoChat.2", cot.Chat, nil, cot.Tag("link", "uid", "guantong-12002"),
		cot.Tag("__chat", "id", "guantong-11001"), cot.Tag("remarks").WithText("我是 bob"))
	a.chat("guantong-11001", "我是 alice")
	r.message("我是 alice")
	a.await("以别人的名义")
	st := r.gateway.State()
	if st.Bad[tak.FalseIdentity] != 3 || st.Fault != transports.FaultDoubled || st.Facts[1].Value != "alice TAK" {
		t.Errorf("%+v", st)
	}
	moved := func(f state.Fix) bool { return f.Unit != alice || f.Lat == 31 }
	if len(r.messages()) != 1 || slices.ContainsFunc(look(r, (*state.View).Fixes), moved) {
		t.Error("something false was recorded")
	}
}

func TestNoFloodOrGarbageStopsAnAlert(t *testing.T) {
	r := newRig(t)
	a := r.appOf(alice)
	a.send("ANDROID-1-ping", cot.Ping, nil)
	a.await(cot.Pong, "takPong")
	must(a.conn.Write([]byte("<event <</event><event>" + strings.Repeat("x", cot.MaxSize) + "</event>")))
	for range 2000 {
		a.locate("ANDROID-1", 30.3)
	}
	a.alert()
	a.await("求救已发出")
	st := r.gateway.State()
	if st.Bad[tak.OverLimit] == 0 || st.Bad["app_malformed"] != 1 || st.Bad["event_too_large"] != 1 ||
		st.Fault != transports.FaultOverloaded {
		t.Errorf("%+v", st)
	}
}

func TestADeviceCannotFillTheMap(t *testing.T) {
	r := newRig(t)
	p := r.pack(wire.TAKRequest{Unit: alice})
	a := r.join(p)
	for i := range state.MaxTAKDrawings {
		r.Do(command.TAKDraw, state.TAKDrawing{Device: p.ID, UID: fmt.Sprint(i),
			Shape: state.AnnotationShape{Kind: "point", Points: []state.AnnotationPoint{{Lat: 30, Lon: 120}}}})
	}
	a.send("more", cot.Spot, &cot.Point{Lat: 30, Lon: 120}, cot.Tag("contact", "callsign", "多余"))
	a.await("“多余”没有标到地图上")
	r.Do(command.AnnotationDelete, state.IDKey{ID: look(r, (*state.View).Annotations)[0].ID})
	a.send("more", cot.Spot, &cot.Point{Lat: 30, Lon: 120}, cot.Tag("contact", "callsign", "多余"))
	a.await("“多余”已标到")
}
