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
// and some have no working phone.
const (
	shelters     = 40
	unresponsive = 4
	unreachable  = 4
	signing      = shelters - unreachable - unresponsive // the first so many shelters sign
	signWithin   = 20 * time.Second
)

// shelterGroup is the group of the shelters.
func shelterGroup() fusion.Number { return harness.Local(900) }

// setUpShelters creates the group of the shelters, and logs in the person who will warn them.
func (m *wavesDrill) setUpShelters(ctx context.Context) (err error) {
	admin := m.site.Nodes[0].Admin()
	if m.chief, err = harness.AddSession(ctx, m.site.Nodes[0].Server, admin, "chief", harness.Local(899),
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

// eventHandler handles the events of a phone. A shelter's phone signs for the warning.
func (m *wavesDrill) eventHandler(i int, w *mobile) sdk.Handler {
	if i >= signing {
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

// sign signs for the warning, once a person has had time to read it and the phone has a network.
func (m *wavesDrill) sign(w *mobile, id fusion.ID, i int) {
	wait := signWithin * time.Duration(i) / shelters // each shelter takes a little longer than the last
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

// warn orders the shelters to move to high ground, and checks after a minute what is known of each.
func (m *wavesDrill) warn(ctx context.Context) error {
	chief := m.site.Nodes[1].API().With(m.chief) // not at the node whose battery will be empty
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
	var silent, want []string
	for _, e := range r.Called {
		switch {
		case e.State == state.RollSilent:
			silent = append(silent, e.Unit.String())
		case e.State != state.RollAnswered || e.How == "" || e.At == 0:
			unknown++
		}
	}
	for i := signing; i < shelters; i++ {
		want = append(want, shelter(i).String())
	}
	slices.Sort(silent)
	m.drill.Check("what is known of each shelter after a minute",
		"40 on the list, each confirmed with how and when, or to be looked for",
		fmt.Sprintf("%d on the list, %d unknown, after %.0f s", len(r.Called), unknown, time.Since(began).Seconds()), len(r.Called) == shelters && unknown == 0)
	m.drill.Check("who is to be looked for", fmt.Sprint(want), fmt.Sprint(silent), slices.Equal(silent, want))
	return nil
}
