package kind_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/transports/kind"
)

// toOther is a topic whose broadcasts reach one other node.
type toOther struct {
	gossip.Topic
	other gossip.Handler
}

func (t toOther) Broadcast(message []byte) { t.other.Hear("n1", message) }

func TestReportsReachOnlyTheGatewayOfTheSameNameAtAnotherNode(t *testing.T) {
	other := kind.NewReportExchange[string](gossip.Alone, "reports")
	here := kind.NewReportExchange[string](func(string, gossip.Handler) gossip.Topic { return toOther{other: other} }, "reports")
	var got []string
	other.Add("line", func(list []string) { got = append(got, list...) })
	here.Sharer("line")([]string{"7", "8"})
	here.Sharer("another line")([]string{"9"})
	if other.Hear("n1", []byte("{")); !slices.Equal(got, []string{"7", "8"}) {
		t.Error(got)
	}
}
