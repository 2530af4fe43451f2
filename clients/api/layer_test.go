package api_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

const village = `{"type":"FeatureCollection","features":[{"type":"Feature","properties":{"name":"岩坦镇"},"geometry":{"type":"Point","coordinates":[120.7301,28.4003]}}]}`

func fileOf(t *testing.T, c *sdk.Client, hash string) string {
	t.Helper()
	f := must[io.ReadCloser](t)(c.File(t.Context(), hash, 0))
	defer func() { _ = f.Close() }()
	return string(must[[]byte](t)(io.ReadAll(f)))
}

func TestAMapIsReadAndThenBecomesALayer(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave, alice := login(t, h, "dave"), login(t, h, "alice")
	// Projected coordinates in metres can't be read without a central meridian.
	metres := strings.Replace(village, "120.7301,28.4003", "571547.9372,3143020.8948", 1)
	gbk := must[[]byte](t)(simplifiedchinese.GBK.NewEncoder().Bytes([]byte(metres)))
	_, err := dave.ReadMap(t.Context(), bytes.NewReader(gbk), nil)
	wantReason(t, err, "layer_meridian")
	// A file that was sent with an ID can be read again without another upload.
	file := sdk.NewID().String()
	_, err = dave.ReadMap(t.Context(), bytes.NewReader(gbk), url.Values{"file": {file}})
	wantReason(t, err, "layer_meridian")
	_, err = dave.ReadMap(t.Context(), http.NoBody, url.Values{"file": {sdk.NewID().String()}})
	wantReason(t, err, "layer_gone")
	city := must[wire.LayerFile](t)(dave.ReadMap(t.Context(), http.NoBody, url.Values{"file": {file}, "meridian": {"120°30′"}}))
	if city.Points != 1 || city.Projection != "CGCS2000 120.5°" {
		t.Errorf("%+v", city)
	}
	m := must[wire.LayerFile](t)(dave.ReadMap(t.Context(), http.NoBody, url.Values{"file": {file}, "meridian": {"120"}}))
	if m.Points != 1 || m.Named != 1 || m.Some[0] != "岩坦镇" || m.Near.Name != "温州" || !m.Metres {
		t.Errorf("%+v", m)
	}
	l := must[state.Layer](t)(dave.AddLayer(t.Context(), sdk.NewID(), wire.LayerRequest{Name: "乡镇", Hash: m.Hash}))
	if l.Hash != m.Hash || l.Size != m.Size {
		t.Errorf("AddLayer converted the map a second time: %+v", l)
	}
	if text := fileOf(t, alice, l.Hash); !strings.Contains(text, "岩坦镇") || !strings.Contains(text, "[120.7301,28.4003]") {
		t.Errorf("consoles get %s", text)
	}
	_, err = alice.ReadMap(t.Context(), strings.NewReader(village), nil)
	wantReason(t, err, "right_missing")
}

func TestAnUploadedMapStaysAsItIsIfConsolesCanReadIt(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	dave := login(t, h, "dave")
	for text, same := range map[string]bool{village: true, "\ufeff" + village: false, strings.Replace(village, `"name"`, `"XZQMC"`, 1): false} {
		a := must[state.Attachment](t)(dave.Upload(t.Context(), "a.geojson", "application/geo+json", strings.NewReader(text)))
		l := must[state.Layer](t)(dave.AddLayer(t.Context(), sdk.NewID(), wire.LayerRequest{Name: "乡镇", Hash: a.Hash}))
		if (l.Hash == a.Hash) != same || !strings.Contains(fileOf(t, dave, l.Hash), `"name":"岩坦镇"`) {
			t.Errorf("%.60q: kept %t", text, l.Hash == a.Hash)
		}
	}
	a := must[state.Attachment](t)(dave.Upload(t.Context(), "a.jpg", "image/jpeg", strings.NewReader("\xff\xd8\xff")))
	_, err := dave.AddLayer(t.Context(), sdk.NewID(), wire.LayerRequest{Name: "x", Hash: a.Hash})
	wantReason(t, err, "layer_format")
}

// A file whose announced size is too large is refused before it is sent.
func TestATooLargeMapIsRefusedAtOnce(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	r, err := http.NewRequestWithContext(t.Context(), "POST", h.URL+"/api/v1/layers/file", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+login(t, h, "dave").Token())
	r.Header.Set("Expect", "100-continue")
	r.ContentLength, r.Body = 64<<20+1, io.NopCloser(io.LimitReader(zeros{}, 64<<20+1))
	res, err := h.Client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	answer := must[[]byte](t)(io.ReadAll(res.Body))
	_ = res.Body.Close()
	if res.StatusCode != http.StatusBadRequest || !strings.Contains(string(answer), "layer_too_large") {
		t.Errorf("%s: %s", res.Status, answer)
	}
}

func TestAMapThatBreaksOffIsNoFaultOfTheServer(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/api/v1/layers/file", iotest.ErrReader(io.ErrUnexpectedEOF))
	r.Header.Set("Authorization", "Bearer "+login(t, h, "dave").Token())
	w := httptest.NewRecorder()
	h.API.Handler().ServeHTTP(w, r)
	if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), "broken_off") {
		t.Errorf("%d: %s", w.Code, w.Body)
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }
