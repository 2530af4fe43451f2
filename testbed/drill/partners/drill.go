package partners

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Everything that must not cross has one of these in it.
const (
	secret = "机密"
	mobile = "13912345678"
	login  = "login"
)

const arrivalLimit, withdrawalLimit = 5000, 2000 // ms

type drill struct {
	*harness.Drill
	home, guest *side
	tap         *tap
	invitation  partnerlink.Invitation // as the home site gave it
	account     *peer.API              // of a volunteers' team
	accountID   fusion.ID

	scope       state.DisclosureScope
	disclosures []fusion.ID
	forbidden   [][]byte // IDs and speech that must not cross
	arrivals    []float64
	withdrawals []float64
}

// Run runs the drill.
func Run(ctx context.Context, h *harness.Drill) (err error) {
	d := &drill{Drill: h}
	if d.home, err = startSide(ctx, h, "home", 3, "前线救援组"); err != nil {
		return err
	}
	if d.guest, err = startSide(ctx, h, "guest", 1, "宁国增援队"); err != nil {
		return err
	}
	err = harness.InTurn(ctx, d.plant, d.connect, d.disclose, d.joinGroups, d.misbehave, d.look, d.cutLink, d.killLeader,
		d.withdraw, d.expire)
	if err != nil {
		return err
	}
	d.search()
	return nil
}

// within waits for a text to have all of some words, and returns how many ms that took.
func within(ctx context.Context, limit time.Duration, text func() string, words ...string) (float64, error) {
	var last string
	took, ok, err := harness.PollFor(ctx, limit, 120*time.Millisecond, func() (bool, error) {
		last = text()
		for _, word := range words {
			if !strings.Contains(last, word) {
				return false, nil
			}
		}
		return true, nil
	})
	if err == nil && !ok {
		err = fmt.Errorf("after %v there is no %q in %.600s", limit, words, last)
	}
	return float64(took.Milliseconds()), err
}

// arrives measures how long words take to reach a place.
func (d *drill) arrives(ctx context.Context, text func() string, words ...string) error {
	ms, err := within(ctx, 20*time.Second, text, words...)
	d.arrivals = append(d.arrivals, ms)
	return err
}

func (d *drill) atGuest(ctx context.Context) func() string {
	return func() string { return d.guest.received(ctx) }
}

// atAccount also keeps the replies for the search.
func (d *drill) atAccount(ctx context.Context) func() string {
	return func() string {
		reply := read(ctx, d.account, "/partner/picture")
		if strings.HasPrefix(reply, "{") {
			d.tap.keep([]byte(reply))
		}
		return reply
	}
}

func (d *drill) connect(ctx context.Context) (err error) {
	var invited, accepted, team wire.PartnerReply
	request := wire.PartnerRequest{Name: "安徽宁国", Kind: state.PartnerSite}
	if err := d.home.call(ctx, http.MethodPost, "/partners", request, &invited); err != nil {
		return err
	}
	if d.invitation, err = partnerlink.ParseInvitation(invited.Invitation); err != nil {
		return err
	}
	var tapped partnerlink.Invitation
	if d.tap, tapped, err = openTap(d.invitation); err != nil {
		return err
	}
	d.AtEnd(d.tap.close)
	request.Name, request.Invitation = "浙江临安", tapped.String()
	err = errors.Join(d.guest.call(ctx, http.MethodPost, "/partners", request, &accepted),
		d.home.call(ctx, http.MethodPost, "/partners", wire.PartnerRequest{Name: "公羊救援队", Kind: state.PartnerAccount}, &team))
	if err != nil {
		return err
	}
	d.home.partner, d.guest.partner = invited.Partner.ID, accepted.Partner.ID
	d.account, d.accountID = d.home.node.API().With(team.Secret), team.Partner.ID
	ms, err := within(ctx, 20*time.Second, d.atGuest(ctx), `"until":0`)
	d.Figure("link_ms", ms)
	return err
}

// search looks for what wasn't disclosed. It must also find what was, or it would prove nothing.
func (d *drill) search() {
	all := d.tap.all()
	numbers := regexp.MustCompile(`[":,\[](11501|11502|1250[1-5])[",\]}]`)
	var leaks []string
	for _, found := range numbers.FindAll(all, -1) {
		leaks = append(leaks, string(found))
	}
	for _, x := range append(d.forbidden, []byte(secret), []byte(mobile), []byte(login)) {
		if i := bytes.Index(all, x); i >= 0 {
			leaks = append(leaks, fmt.Sprintf("%q", all[i:min(len(all), i+len(x)+20)]))
		}
	}
	d.Check("nothing undisclosed crosses", "none", harness.OrNone(leaks), len(leaks) == 0)
	found := bytes.Contains(all, []byte("王队长")) && bytes.Contains(all, []byte("宁国增援队"))
	d.Check("the tap reads both directions", "true", fmt.Sprint(found), found)
	d.AtMost("leaked", float64(len(leaks)), 0)
	d.Figure("octets_searched", float64(len(all)))
	d.AtMost("disclosed_ms_max", slowest(d.arrivals), arrivalLimit)
	d.AtMost("withdrawn_ms_max", slowest(d.withdrawals), withdrawalLimit)
}

func slowest(ms []float64) (most float64) {
	for _, x := range ms {
		most = max(most, x)
	}
	return most
}
