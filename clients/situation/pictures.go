package situation

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

// maxPictures is how many live pictures a screen shows.
const maxPictures = 2

// The ranks of sources, the most relevant first.
const (
	ofRealAlert = iota
	ofExerciseAlert
	inTheField
	inAnotherSitesField
	fixedCamera
	neverShown
)

func (g *collector) pictures() error {
	open, err := g.view.OpenAlerts()
	g.out.Pictures = choosePictures(g.Sources, append(open, g.Alerts...))
	return err
}

// choosePictures returns the most relevant sources. Those of one rank keep their order.
func choosePictures(sources []video.Info, alerts []state.Alert) (chosen []wire.SituationPicture) {
	alertRanks := make(map[fusion.Number]int)
	for _, a := range alerts {
		if a.Exercise == "" {
			alertRanks[a.Unit] = ofRealAlert
		} else if _, ranked := alertRanks[a.Unit]; !ranked {
			alertRanks[a.Unit] = ofExerciseAlert
		}
	}
	rank := func(x video.Info) int { return rankOf(x, alertRanks) }
	sources = slices.DeleteFunc(slices.Clone(sources), func(x video.Info) bool { return rank(x) == neverShown })
	slices.SortStableFunc(sources, func(a, b video.Info) int { return cmp.Compare(rank(a), rank(b)) })
	for _, x := range sources[:min(len(sources), maxPictures)] {
		chosen = append(chosen, wire.SituationPicture{ID: x.ID, Name: x.Name})
	}
	return chosen
}

func rankOf(x video.Info, alertRanks map[fusion.Number]int) int {
	atDesk := x.Kind == video.Screen || x.Kind == video.Call || (x.Kind == video.Console && x.Powers&video.Roams == 0)
	isReplay, ofOtherSite := x.Powers&video.Plays != 0, x.Site != 0
	rank, hasAlert := alertRanks[x.Unit]
	switch {
	case !x.Online || atDesk || isReplay:
		return neverShown
	case hasAlert && x.Unit != 0:
		return rank
	case x.Kind == video.Fixed && ofOtherSite: // it would load the link to that site day and night
		return neverShown
	case x.Kind == video.Fixed:
		return fixedCamera
	case ofOtherSite:
		return inAnotherSitesField
	}
	return inTheField
}
