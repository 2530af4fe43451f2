package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// ReachTest is a test call or a test text to one person. It is no notice, so nothing about it counts for a warning.
type ReachTest struct {
	ID      fusion.ID     `json:"id"`
	Unit    fusion.Number `json:"unit"`              // the person's number
	Means   Medium        `json:"means"`             // a call or a text
	Node    string        `json:"node"`              // makes the test
	By      string        `json:"by"`                // the user who asked for it
	At      Millis        `json:"at"`                // when it was asked for
	Began   Millis        `json:"began,omitempty"`   // when the node began it
	Outcome AttemptEnd    `json:"outcome,omitempty"` // empty: it waits, or is under way
	Arrived bool          `json:"arrived,omitempty"` // the network has reported the text's delivery
	Via     string        `json:"via,omitempty"`     // the gateway or the trunk
	Reason  string        `json:"reason,omitempty"`  // the code of a failure
	Detail  string        `json:"detail,omitempty"`  // explains Reason
}

// ReachRequest asks for tests. A person whose test by that means is still open gets no second one.
type ReachRequest struct {
	Units []fusion.Number `json:"units"`
	Means Medium          `json:"means"`
	Node  string          `json:"node"`
}

// ReachStop ends all open tests.
type ReachStop struct {
	Reason string `json:"reason"`
}

// ReachTests lists a person's tests, the latest first.
func (v *View) ReachTests(unit fusion.Number) ([]ReachTest, error) {
	tests, _, err := kv.Find[[]ReachTest](v.r, ReachTestsKey(unit))
	return tests, err
}

// NextReachTest returns the first open test by a medium, or the zero ReachTest.
func (v *View) NextReachTest(m Medium) (ReachTest, error) {
	return kv.Ask(v.r, func(r kv.Source) (next ReachTest) {
		for _, k := range kv.Keys(r, ReachQueueKey(m), 1) {
			tests, _ := kv.Get[[]ReachTest](r, ReachTestsKey(k.LastNumber()))
			for _, t := range tests {
				SetIf(&next, t, t.Means == m && t.Outcome == "")
			}
		}
		return next
	})
}

func ReachTestsKey(unit fusion.Number) kv.Key { return table.Reach.Named("t").Number(unit) }

// ReachQueueKey is the prefix of the open tests by a medium: unit → ID of its test.
func ReachQueueKey(m Medium) kv.Key { return table.Reach.Named("q").Text(string(m)) }
