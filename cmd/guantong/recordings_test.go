package main

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk/conference"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/recorder"
	"github.com/guantong-net/guantong/fusion/video/remote"
)

// A conference has a shared screen, a camera that the chair shows, and a source of another site.
func TestWhatAConferenceSeesIsRecorded(t *testing.T) {
	sw := video.New(video.Deps{})
	s := &server{conferences: conference.New(conference.Config{}, conference.Deps{Now: time.Now}), remoteVideo: remote.New(remote.Config{Switch: sw})}
	screen, dam, away := video.Info{ID: fusion.ID{1}, Groups: []fusion.Number{19001}}, video.Info{ID: fusion.ID{2}}, video.Info{ID: fusion.ID{3}, Groups: []fusion.Number{19001}, Site: 2}
	seen := func(want ...bool) {
		t.Helper()
		for i, info := range []video.Info{screen, dam, away} {
			if got := s.inConference(info); got != want[i] {
				t.Errorf("source %d is recorded: %t", i+1, got)
			}
		}
	}
	seen(false, false, false)
	held := state.Conference{ID: fusion.ID{9}, Group: 19001}
	s.conferences.Follow(held)
	seen(true, false, false)
	held.Sources = []fusion.ID{dam.ID}
	s.conferences.Follow(held)
	seen(true, true, false)
	held.End = 1
	s.conferences.Follow(held)
	seen(false, false, false)
}

// Pictures of another site would otherwise use the satellite day and night.
func TestAllMeansThisNodesOwn(t *testing.T) {
	dam := video.Info{Name: "大坝", Kind: video.Fixed, Folder: "水库/东"}
	for _, c := range []struct {
		always    string
		own, away bool
	}{{"*", true, false}, {"大坝", true, true}, {string(video.Fixed), true, false}, {"水库", true, false}, {"水", false, false}} {
		r := recorder.Settings{Always: []string{c.always}}
		if own, away := r.Records(dam, true), r.Records(dam, false); own != c.own || away != c.away {
			t.Errorf("%q: own %t, away %t", c.always, own, away)
		}
	}
}
