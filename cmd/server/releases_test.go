package server

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// typeLongText pastes 4000 characters into the open thread.
const typeLongText = `(() => { const box = document.querySelector('[data-testid="message-input"]'); if (!box) return false
	box.value = '雨'.repeat(4000); return box.dispatchEvent(new Event('input')) })()`

func clickWhenShown(t *testing.T, b *peer.Chromium, ids ...string) {
	t.Helper()
	for _, id := range ids {
		awaitText(t, b, `[data-testid="`+id+`"]`, "")
		if err := b.Click(t.Context(), id); err != nil {
			t.Fatal(err)
		}
	}
}

// checkOlderSiteHints sends a long text and a warning to site 7, whose release is unknown, and checks that the
// county's console warns about it.
func (r *realSite) checkOlderSiteHints(t *testing.T, county *siteNode) *peer.Chromium {
	b := r.browse(t, county)
	if b == nil {
		t.Fatal("no browser")
	}
	const hint = `[data-testid="older-sites"]`
	clickWhenShown(t, b, "nav-messages", "thread-10001")
	if err := b.Until(t.Context(), typeLongText); err != nil {
		t.Fatal(err)
	}
	awaitText(t, b, hint, "县站7 可能是旧版本，看不到这么长的消息")
	clickWhenShown(t, b, "message-send", "nav-warnings", "warning-new")
	awaitText(t, b, hint, "特急消息")
	draft := map[string]string{"hazard": "11B03", "colour": "red"}
	if err := county.Session.Load().Call(t.Context(), http.MethodPost, "/warnings", draft, nil); err != nil {
		t.Fatal(err)
	}
	clickWhenShown(t, b, "nav-health")
	awaitText(t, b, `[data-testid="site-7-release"]`, "版本不明")
	awaitText(t, b, `[data-testid="site-7-unshown"]`, "长消息 1 条、预警 1 条")
	return b
}

func TestASiteOfUnknownReleaseIsNamedBeforeSendingAndIsNotGreen(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	county, town := r.StartFirstNode(), newOtherSite(r, "7", "").Nodes[0]
	r.Command(county, "site", "place", "331124")
	r.Command(town, "site", "place", "331124100", "under", "1")
	r.Command(county, "site", "admit", r.Command(town, "site", "card"))
	r.Command(county, "site", "adopt", "7")
	r.Command(county, "site", "share", "0001", "7")
	r.Until(time.Minute, "the county to tell its release", func() bool { return r.sites(county)[0].Waiting >= 3 })
	b := r.checkOlderSiteHints(t, county)
	if list := r.Command(county, "site", "list"); !strings.Contains(list, "1 long texts, 0 reports, 1 warnings") {
		t.Error(list)
	}

	// Once the township enrols the county, the link comes up, and the county learns that its release is current.
	r.Command(town, "site", "admit", r.Command(county, "site", "card"))
	awaitText(t, b, `[data-testid="site-7"] .good`, "全部送达")
	if x := r.sites(county)[0]; x.ClusterVersion != state.ClusterVersion || x.Release == "" {
		t.Errorf("%+v", x)
	}
}
