package capout

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports/httpgate"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// fakeWarnings implements Warnings. A warning with the identifier "signed" arrived with a signature.
type fakeWarnings struct {
	items   []Item
	failure error
}

func (s *fakeWarnings) Current() ([]Item, error) { return s.items, s.failure }

func (s *fakeWarnings) Signed(_ context.Context, w warning.Warning) ([]byte, error) {
	if w.ID.Identifier != "signed" {
		return nil, nil
	}
	file, _, err := capxml.Write(w)
	return bytes.Replace(file, []byte("</alert>"), []byte(signature+"</alert>"), 1), err
}

const signature = "<Signature>x</Signature>"

func TestPostedCAPKeepsItsSignatureUnlessItIsMarked(t *testing.T) {
	receiver := outside.NewReceiver()
	defer receiver.Close()
	p := must(NewPoster(PosterSettings{Peer: httpgate.Peer{Name: "cap", URL: receiver.URL}}, Deps{Warnings: &fakeWarnings{}, Log: leaks.New(t).Log()}))
	defer p.Client.Close()
	signed := outside.Rainstorm("signed", time.Now())
	for i, w := range []warning.Warning{signed, outside.Rainstorm("a", time.Now()), notify.Marked(signed)} {
		must(p.Publish(t.Context(), notify.Publication{Warning: w}))
		if got := must(capxml.Read(receiver.Got()[i].Body))[0].Warning; !got.Repeats(w) || got.Original.Signed != (i == 0) {
			t.Errorf("%s", got.Original.Data)
		}
	}
}

func TestTheFeedListsOnlyWhatItsReaderMaySee(t *testing.T) {
	var items []Item
	for i, name := range []string{"signed", "restricted", "our exercise", "another exercise"} {
		w := outside.Rainstorm(name, time.Now().Add(-time.Duration(i)*time.Minute))
		items = append(items, Item{ID: fusion.ID{byte(i + 1)}, Warning: w})
		if strings.HasSuffix(name, "exercise") {
			items[i].Exercise = name
		}
	}
	items[1].Warning.Scope = warning.Restricted
	record, server := &fakeWarnings{items: items}, leaks.New(t)
	f := must(NewFeed(FeedSettings{Name: "城运", TokenFile: must(outside.TokenFile(t.TempDir()))}, Deps{
		Site: "县", Warnings: record, Log: server.Log(),
		Admits: func(_, exercise string) bool { return exercise == "our exercise" },
	}))
	server.Run(f.Run)
	get := func(address, token, tag string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, address, nil)
		r.Header = http.Header{"Authorization": {"Bearer " + token}, "If-None-Match": {tag}}
		f.ServeHTTP(w, r)
		return w
	}
	const feedPath = "/gateways/城运"
	var feed atomXML
	list := get(feedPath, outside.Token, "")
	if err := xml.Unmarshal(list.Body.Bytes(), &feed); err != nil || len(feed.Entries) != 2 || feed.Entries[1].Title != "演练：暴雨红色预警" {
		t.Fatalf("%s: %v", list.Body, err)
	}
	if file := get(feed.Entries[0].Link.To, outside.Token, "").Body.String(); !strings.Contains(file, signature) {
		t.Errorf("the signed warning: %s", file)
	}
	if w := must(capxml.Read(get(feed.Entries[1].Link.To, outside.Token, "").Body.Bytes()))[0].Warning; w.Status != warning.Exercise {
		t.Errorf("the exercise is %s", w.Status)
	}
	for want, w := range map[int]*httptest.ResponseRecorder{
		304: get(feedPath, outside.Token, list.Header().Get("ETag")), 401: get(feedPath, "", ""), 404: get(feedPath+"/"+items[1].ID.String()+".xml", outside.Token, ""),
	} {
		if w.Code != want {
			t.Errorf("got %d, want %d", w.Code, want)
		}
	}
	if record.failure = errors.New("the disk has failed"); get(feedPath, outside.Token, "").Code != http.StatusServiceUnavailable {
		t.Error("a failure to read the record wasn't answered with status 503")
	}
}

func TestACancellationRefersToTheWarningWhoseUpdateWasMissed(t *testing.T) {
	first, update := outside.Rainstorm("a", time.Now()), outside.Rainstorm("b", time.Now())
	x := notify.Publication{Warning: outside.Following(update, warning.Cancel), AlsoReplaces: []warning.ID{first.ID}}
	got := must(capxml.Read(must(new(Poster).fileFor(t.Context(), x))))[0].Warning
	if len(got.Refers) != 2 || got.Refers[0].Identifier != "b" || got.Refers[1].Identifier != "a" {
		t.Errorf("%+v", got.Refers)
	}
}
