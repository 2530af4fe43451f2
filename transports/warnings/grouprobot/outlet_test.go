package grouprobot

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
)

func TestAGroupReadsAWarningAndItsEnd(t *testing.T) {
	g, w := newGroup(t, "wecom", "预警"), outside.Rainstorm("rain", time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC))
	bare := outside.Following(w, warning.Cancel)
	bare.Parts = nil
	ending := outside.Following(w, warning.Update)
	ending.Parts[0].Period.Expires = ending.ID.Sent
	var earlier []string
	for _, c := range []struct {
		message warning.Warning
		want    string
	}{
		{w, "【预警】暴雨红色预警\n请立即转移。\n区域：全县\n有效期至：7月1日11:00\n发布单位：县气象台\n发布时间：7月1日08:00"},
		{bare, "【预警解除】已解除：全县暴雨红色预警（县气象台）\n发布时间：7月1日08:01"},
		{outside.Following(w, warning.Cancel), "【预警解除】已解除：暴雨红色预警\n区域：全县\n发布单位：县气象台\n发布时间：7月1日08:01"},
		{ending, "【预警到期】已到期：暴雨红色预警\n请继续留意最新预警。\n发布时间：7月1日08:01"},
	} {
		p := notify.Publication{ID: fusion.ID{}.Derive(c.want), Warning: c.message, Earlier: earlier}
		var err error
		if earlier, err = g.Publish(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		if got := <-g.texts; got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestALongWarningGoesOnWhereItWasInterrupted(t *testing.T) {
	g := newGroup(t, "wecom", "防汛")
	p := notify.Publication{Warning: outside.Rainstorm("rain", time.Now()), Exercise: "汛前"}
	p.Warning.Parts[0].Texts[0].Description = strings.Repeat("请立即转移。", 250)
	g.answers <- `{"errcode":0}`
	g.answers <- `{"errcode":45009}`
	_, first := g.Publish(t.Context(), p)
	_, second := g.Publish(t.Context(), p)
	if fusion.FaultOf(first) != fusion.Busy || second != nil || len(g.texts) != 4 {
		t.Fatal(first, second, len(g.texts))
	}
	var sentences [4]int
	for _, n := range []int{1, 2, 2, 3} {
		text, head := <-g.texts, fmt.Sprintf("【演练】【预警】（%d/3）", n)
		if !strings.HasPrefix(text, head) || !strings.HasSuffix(text, "防汛") || len(text) > 2048 {
			t.Errorf("%d octets: %s", len(text), text)
		}
		sentences[n] = strings.Count(text, "请立即转移。")
	}
	if sentences[1]+sentences[2]+sentences[3] != 250 {
		t.Errorf("whole sentences: %v", sentences)
	}
	list := g.messages("【预警】", strings.Repeat("@", 48<<10))
	if last := list[len(list)-1]; len(list) != maxMessages || len(last) > 2048 || !strings.Contains(last, cutNote) {
		t.Errorf("%d messages, the last: %s", len(list), last)
	}
}
