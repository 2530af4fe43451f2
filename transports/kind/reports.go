package kind

import (
	"encoding/json"
	"sync"

	"github.com/guantong-net/guantong/fusion/nodes/gossip"
)

// ReportExchange passes delivery reports between the nodes. An operator gives a report to any one of them, but only
// the node that sent the text can match it. A kind makes one as its Shared.
type ReportExchange[R any] struct {
	topic    gossip.Topic
	gateways sync.Map // func([]R) by name
}

type sharedReports[R any] struct {
	Gateway string `json:"gateway"`
	Reports []R    `json:"reports"`
}

// NewReportExchange opens a kind's topic. R must encode as JSON.
func NewReportExchange[R any](open gossip.Open, topic string) *ReportExchange[R] {
	r := &ReportExchange[R]{}
	r.topic = open(topic, r)
	return r
}

// Add gives a gateway the other nodes' reports, until another one takes its name.
func (r *ReportExchange[R]) Add(gateway string, take func([]R)) { r.gateways.Store(gateway, take) }

// Sharer returns the function that passes reports to the gateway of this name at the other nodes. It doesn't wait.
func (r *ReportExchange[R]) Sharer(gateway string) func([]R) {
	return func(list []R) {
		message, _ := json.Marshal(sharedReports[R]{gateway, list}) // see NewReportExchange
		r.topic.Broadcast(message)
	}
}

// Hear implements gossip.Handler.
func (r *ReportExchange[R]) Hear(_ string, message []byte) {
	var shared sharedReports[R]
	if json.Unmarshal(message, &shared) != nil {
		return
	}
	if take, found := r.gateways.Load(shared.Gateway); found {
		take.(func([]R))(shared.Reports)
	}
}

// Up implements gossip.Handler.
func (*ReportExchange[R]) Up(string) {}

// Down implements gossip.Handler.
func (*ReportExchange[R]) Down(string) {}
