package locations_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestTheLargestBatchExtendsTracksOnlyInItsAudience(t *testing.T) {
	p := smallProvince(t)
	var news state.FixNews
	for i := range state.MaxFixes {
		x := p.claim(township, township)
		x.Fix.Unit += fusion.Number(i)
		x.Fix.Exercise = strings.Repeat("x", state.MaxName)
		news.Fixes = append(news.Fixes, x)
	}
	for site, want := range map[fusion.Site]int{top: state.MaxFixes, county: 0} {
		p.Sites[site].Do(command.FixesTake, news)
		points, err := p.Sites[site].State().TrackPoints(state.TrackSpan{Limit: state.MaxLimit})
		if len(points) != want || err != nil {
			t.Errorf("site %d has %d points, want %d: %v", site, len(points), want, err)
		}
	}
}
