package talk_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// A gateway speaks for whoever talks on a radio net: each burst has a name of its own, at every node, and says where it came from.
func TestWhoSpeaksByAGatewayIsNamedAtEveryNode(t *testing.T) {
	for _, arbiter := range []string{"n1", "n2"} {
		bubble.Test(t, func(t *testing.T) {
			w := newTown(t, "n1", "n2", "n3")
			defer w.end()
			w.arbiter(arbiter, 1)
			bob := newLeg(10102)
			w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			s := w.nodes["n2"].join(t, groupA, newLeg(10870), talk.JoinOptions{Net: "vhf"})
			for _, name := range []string{"南山中继 · 张三 4601", "南山中继 · 4602"} {
				s.Request(talk.Request{ID: w.nodes["n2"].id(), Ordinary: true, Name: name})
				settle()
				speak(s, 5)
				settle()
				if got := bob.last(); got.Kind != talk.Taken || got.Name != name || got.Talker != 10870 {
					t.Errorf("%s: bob was told %+v", arbiter, got)
				}
				for _, n := range w.nodes {
					st, _ := n.x.State(fusion.GroupTalk(groupA))
					if st.Name != name || st.Net != "vhf" || !slices.ContainsFunc(st.Seats, func(x talk.SeatState) bool { return x.Name == "10870" }) {
						t.Errorf("%s: %s shows %+v", arbiter, n.name, st)
					}
				}
				s.Release()
				settle()
			}
		})
	}
}
