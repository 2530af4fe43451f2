package servers

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// Forty shelters are warned while the network fails. Most sign for the warning, some read it and do nothing,
// and some have no working telephone.
const (
	shelters     = 40
	unresponsive = 4
	silenced     = 4
	signWithin   = 20 * time.Second
)

// shelterGroup is the group of the shelters.
func shelterGroup() fusion.Number { return harness.Local(900) }

// invite creates the group of the shelters, and logs in the person who will warn them.
func (m *wavesDrill) invite(ctx context.Context) (err error) {
	admin := m.s.Nodes[0].Admin()
	if m.chief, err = harness.AddSession(ctx, m.s.Nodes[0].Server, admin, "chief", harness.Local(899),
		fusion.Dispatcher); err != nil {
		return err
	}
	if err := harness.AddGroup(ctx, admin, shelterGroup(), "避险点"); err != nil {
		return err
	}
	for i := range shelters {
		if err := harness.PutMember(ctx, admin,
			state.Member{Group: shelterGroup(), Unit: shelter(i), Talk: true, Priority: 3}); err != nil {
			return err
		}
	}
	return nil
}

// reader handles the events of a telephone. A shelter's telephone signs for the warning.
func (m *wavesDrill) reader(i int, w *mobile) sdk.Handler {
	if i >= shelters-silenced-unresponsive {
		return sdk.Handler{}
	}
	return sdk.Handler{Event: func(e sdk.Event) {
		var msg state.Message
		if e.Type != "message" || json.Unmarshal(e.Data, &msg) != nil || !msg.Sign {
			return
		}
		m.roaming.Go(func() { m.sign(w, msg.ID, i) })
	}}
}

// sign signs for the warning, once a person has had time to read it and the telephone has a network.
func (m *wavesDrill) sign(w *mobile, id fusion.ID, i int) {
	wait := signWithin * time.Duration(i) / shelters
	for harness.Pause(m.life, wait) == nil {
		ctx, cancel := context.WithTimeout(m.life, 5*time.Second)
		_, err := w.client.AddReceipt(ctx, id, shelter(i), state.Signed)
		cancel()
		if err == nil {
			return
		}
		wait = time.Second
	}
}

// warn gives the order, and checks after a minute what is known of each shelter.
func (m *wavesDrill) warn(ctx context.Context) error {
	chief := m.s.Nodes[1].API().With(m.chief) // not at the node whose battery will be empty
	var order state.RollCall
	began := time.Now()
	if err := chief.Call(ctx, http.MethodPost, "/orders", map[string]any{"group": shelterGroup(), "text": "洪峰将至，立即向高处转移"}, &order); err != nil {
		return err
	}
	harness.Sleep(ctx, time.Minute+2*time.Second)
	r, err := harness.RollCall(ctx, chief, order.ID)
	if err != nil {
		return err
	}
	unknown := 0
	var sought, want []string
	for _, e := range r.Called {
		switch {
		case e.State == state.RollSilent:
			sought = append(sought, e.Unit.String())
		case e.State != state.RollAnswered || e.How == "" || e.At == 0:
			unknown++
		}
	}
	for i := shelters - silenced - unresponsive; i < shelters; i++ {
		want = append(want, shelter(i).String())
	}
	slices.Sort(sought)
	m.d.Check("what is known of each shelter after a minute",
		"40 on the list, each confirmed with how and when, or to be looked for",
		fmt.Sprintf("%d on the list, %d unknown, after %.0f s", len(r.Called), unknown, time.Since(began).Seconds()), len(r.Called) == shelters && unknown == 0)
	m.d.Check("who is to be looked for", fmt.Sprint(want), fmt.Sprint(sought), slices.Equal(sought, want))
	return nil
}
