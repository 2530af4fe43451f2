package sites

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// warningDrill is a province that warns a county of three nodes.
type warningDrill struct {
	drill    *harness.Drill
	people   int
	wait     time.Duration
	county   *site.Site
	province *site.Site
	trust    *tls.Config // of the county
	exchange *telephones.Exchange
	reports  *http.Client // the gateway's, for delivery reports
	platform *outside.Platform
	radio    *harness.AnalogueRadio

	atCounty, atProvince *sdk.Client // dispatchers
	desk                 *peer.API   // the county's dispatcher again
	life                 context.Context
	background           sync.WaitGroup
	id                   fusion.ID // of the warning
	issued               time.Time

	mu       sync.Mutex
	rand     *rand.Rand
	citizens []*citizen
	byMobile map[string]*citizen

	textsBy         map[string]int // operator
	fireBrigadeRang time.Time
}

// radioGroup is the county's talk group with a radio.
func radioGroup() fusion.Number { return harness.Local(11) }

// The SMS operators. The first runs out of money half-way.
const smsGateway, spareGateway = "短信平台", "备用短信"

// RunWarning lets a red warning go from a province to each person of a county, while a node there dies.
func RunWarning(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	w := &warningDrill{drill: d, byMobile: make(map[string]*citizen), textsBy: make(map[string]int)}
	fs.IntVar(&w.people, "people", 2000, "in the county's 20 townships; all but some 250 have only a mobile number")
	fs.DurationVar(&w.wait, "wait", 5*time.Minute, "after which the people are counted")
	return func(ctx context.Context) error {
		w.rand = rand.New(rand.NewPCG(d.Seed, 19))
		return harness.InTurn(ctx, w.start, w.enterPeople, w.importRoster, w.connectPeople, w.warn,
			w.shareLines, w.killLeader, w.count)
	}
}

// start starts the outside systems and both sites.
func (w *warningDrill) start(ctx context.Context) (err error) {
	d, dir := w.drill, filepath.Join(w.drill.Dir, "outside")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	token, err := outside.TokenFile(dir)
	if err != nil {
		return err
	}
	if w.platform, err = outside.NewPlatform(dir); err != nil {
		return err
	}
	var operators []string
	for _, name := range []string{smsGateway, spareGateway} {
		sms := outside.NewSMSGateway(func(t outside.Text) string { return w.carryText(name, t) })
		d.AtEnd(sms.Close)
		operators = append(operators, sms.Settings(name, token))
	}
	w.exchange, err = telephones.NewExchange(netip.MustParseAddr("127.9.9.9"), trunkLines, outsideRinging, w.dialled)
	if err != nil {
		return err
	}
	d.AtEnd(w.platform.Close, w.exchange.Close)
	if w.radio, err = harness.NewAnalogueRadio(d.Life, dir, 0); err != nil {
		return err
	}
	d.AtEnd(w.radio.Process.Kill)
	// Under is the parent site. More is configuration for all nodes, First for the first node only.
	county := federation.Place{Number: 1, Name: "松阳县", Nodes: 3, Code: "331124", Under: 2,
		Telephone: fmt.Sprintf("  trunks: [{name: pstn, hosts: [%q], max_calls: %d}]\n", w.exchange.Address(), trunkLines),
		More: fmt.Sprintf("warnings: {lines: 16, announce: [%d]}\nwarnings_out:\n  sms_gateways: [%s]\n  broadcast: [%s]\n",
			radioGroup(), strings.Join(operators, ", "), w.platform.Settings("应急广播")),
		First: fmt.Sprintf("analogue:\n  - {name: radio, groups: [%d], record: [\"file:%s\"], play: [\"file:%s\"], key: \"rig:%s\", squelch: level}\n",
			radioGroup(), w.radio.From, w.radio.To, w.radio.Rigctld)}
	binary, err := d.Binary(ctx)
	if err != nil {
		return err
	}
	all, err := federation.Start(ctx, d.Life,
		federation.Config{Binary: binary, Dir: filepath.Join(d.Dir, "sites"), Seed: d.Seed,
			Places: []federation.Place{{Number: 2, Name: "浙江省", Nodes: 1, Code: "330000"}, county},
			Ties:   []federation.Tie{{Name: harness.TieName, From: 1, To: 2, Bearer: "internet"}}})
	d.CloseAtEnd(all)
	if err != nil {
		return err
	}
	w.county, w.province = all.Sites[1], all.Sites[2]
	d.KeepLogs("county", w.county)
	d.KeepLogs("province", w.province)
	life, stop := context.WithCancel(d.Life)
	w.life = life
	d.AtEnd(w.background.Wait, stop)
	if w.trust, err = w.county.Trust(); err != nil {
		return err
	}
	w.reports = &http.Client{Transport: &http.Transport{TLSClientConfig: w.trust, MaxIdleConnsPerHost: 64, MaxConnsPerHost: 64}}
	if w.atCounty, err = dispatcherAt(ctx, w.county, harness.Local(9001)); err != nil {
		return err
	}
	w.desk = w.county.Nodes[2].Server.API().With(w.atCounty.Token())
	w.atProvince, err = dispatcherAt(ctx, w.province, fusion.NewNumber(2, 9001))
	return err
}

// dispatcherAt logs a new dispatcher in at a site's last node. The dispatcher lives elsewhere, and so isn't warned.
func dispatcherAt(ctx context.Context, s *site.Site, unit fusion.Number) (*sdk.Client, error) {
	account, err := harness.AddUser(ctx, s.Nodes[0].Server, s.Nodes[0].Admin(), "duty", unit, fusion.Dispatcher)
	if err != nil {
		return nil, err
	}
	// Give all units so far, including those that a new site comes with, a division outside the warned area.
	units, err := harness.FirstPage[state.Unit](ctx, s.Nodes[0].Admin(), "/units")
	for i := 0; i < len(units) && err == nil; i++ {
		err = s.Nodes[0].Admin().Call(ctx, http.MethodPut, "/contacts/"+units[i].Number.String(),
			state.Contact{Division: "331124299000"}, nil)
	}
	if err != nil {
		return nil, err
	}
	return harness.LogInByClient(ctx, s.Nodes[len(s.Nodes)-1].Server, account)
}

// warn issues the warning at the province.
func (w *warningDrill) warn(ctx context.Context) error {
	if err := w.drill.Soon(ctx, "the province has a link to the county", time.Minute, func() (bool, error) {
		sites, err := federation.States(ctx, w.province.Nodes[0])
		return len(sites) == 1 && sites[0].State == "reachable", err
	}); err != nil {
		return err
	}
	w.mu.Lock()
	w.id, w.issued = sdk.NewID(), time.Now()
	w.mu.Unlock()
	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Place: "松阳县"}
	for township := range townships { // the dispatchers live in another one
		draft.Divisions = append(draft.Divisions, fmt.Sprint(331124101+township))
	}
	_, err := w.atProvince.Warn(ctx, w.id, draft)
	w.drill.Say("the province has issued a red warning")
	return err
}

// killLeader kills the county's leader while it calls people, once the radio has had its announcement.
func (w *warningDrill) killLeader(ctx context.Context) error {
	var n wire.NoticeInfo
	if err := w.drill.Soon(ctx, "the announcement is over while calls are under way", 2*time.Minute, func() (bool, error) {
		n, _ = w.atCounty.Notice(ctx, w.id) // the county may not have it yet
		announced := slices.ContainsFunc(n.Outlets, func(o state.NoticeOutlet) bool { return o.Means == state.ByRadio && o.Outcome == state.AttemptSent })
		return announced && n.Tally.Calling > 0, nil
	}); err != nil {
		return err
	}
	leader := w.county.Leader()
	if leader == nil {
		return errors.New("the county has no leader")
	}
	leader.Kill()
	w.drill.Say("%s is killed during %d calls; something was sent to %d of %d people", leader.ID, n.Tally.Calling,
		n.Tally.Sent, n.Tally.Listed)
	return nil
}
