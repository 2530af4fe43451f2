package sites

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	townships        = 20
	pagesEach        = 9    // villagers of a township who have the phone page
	wardensEach      = 2    // on duty in a township, with only a landline
	refusedShare     = 0.1  // share of the texts that the operator's gateway refuses
	switchedOffShare = 0.02 // of the mobile telephones
	textDelay        = 300 * time.Millisecond
	keyDelay         = 3 * time.Second // a person confirms a call with the key 1 after so long
	firstCitizen     = 2000            // local number of citizens[0]
)

// citizen is a person of the county, with what really reached them.
type citizen struct {
	name, duty, mobile string
	township           int
	unit               fusion.Number // 0: only in the address book
	page               bool          // has a smartphone with the phone page
	confirmsOnPage     bool
	telephone          telephoneKind
	shift              shift
	deputy             *citizen
	account            peer.Account // of the extension
	mobileOff          bool         // the mobile telephone is switched off
	landline           bool         // mobile is a landline's number, which gets no texts

	// The drill's mutex guards these.
	shown, texted, heard time.Time // when the warning first came by page, by SMS and by telephone
	confirmed            time.Time
	texts                int
	rang                 []time.Time
}

// telephoneKind says what extension a citizen has.
type telephoneKind int

const (
	noTelephone telephoneKind = iota
	answering
	realTelephone // baresip; it answers too
	unanswered
	inGroup // it stays in the radio's talk group
)

// populate makes the people of each township: its head, its duty office, and villagers.
func (w *warningDrill) populate() {
	const withUnit, addressBookOnly = true, false
	add := func(c citizen, numbered bool) *citizen {
		c.name = fmt.Sprint("居民", len(w.citizens))
		if numbered {
			c.unit = harness.Local(uint16(firstCitizen + len(w.citizens)))
		}
		isDeputy := c.duty == "" && c.telephone != noTelephone && c.telephone != inGroup
		if c.telephone == noTelephone || isDeputy {
			c.mobile = fmt.Sprintf("139%08d", len(w.citizens))
			if c.landline {
				c.mobile = fmt.Sprintf("0578%07d", 8000000+len(w.citizens))
			}
			w.byMobile[c.mobile] = &c
		}
		w.citizens = append(w.citizens, &c)
		return &c
	}
	for t := range townships {
		head := add(citizen{township: t, duty: "镇长", page: true, confirmsOnPage: t%2 == 0, telephone: answering},
			withUnit)
		if t%10 == 1 { // one head in ten doesn't answer, so that the deputy is called
			head.telephone = unanswered
			head.deputy = add(citizen{township: t, telephone: answering}, withUnit)
		}
		office := add(citizen{township: t, duty: "值班员", telephone: answering}, withUnit)
		if t >= townships-2 {
			office.telephone = realTelephone
		}
		if t%4 == 0 {
			add(citizen{township: t, telephone: inGroup}, withUnit)
		}
		for range wardensEach {
			add(citizen{township: t, shift: todaysShift, landline: true}, addressBookOnly)
		}
		add(citizen{township: t, shift: nextShift}, addressBookOnly)
		for range pagesEach {
			add(citizen{township: t, page: true}, withUnit)
		}
	}
	for len(w.citizens) < w.people {
		add(citizen{township: len(w.citizens) % townships, mobileOff: w.rand.Float64() < switchedOffShare}, addressBookOnly)
	}
}

func (c *citizen) user() string { return "p" + c.unit.String() }

// row returns the citizen's line in the list that the county imports. The columns are number, name, kind,
// duty, mobile number, division code, user name, extension and talk group.
func (c *citizen) row() string {
	var number, user, extension, group string
	if c.unit != 0 {
		number = c.unit.String()
	}
	if c.page {
		user = c.user()
	}
	if c.telephone != noTelephone {
		extension = fmt.Sprint(c.unit.Local())
	}
	if c.telephone == inGroup {
		group = radioGroup().String()
	}
	return strings.Join([]string{number, c.name, "人员", c.duty, c.mobile, fmt.Sprint(331124101 + c.township), user, extension, group}, ",")
}

// admin returns a client of the county's administrator.
func (w *warningDrill) admin() *sdk.Client {
	c := sdk.New("https://"+w.county.Nodes[0].HTTP, sdk.Options{TLS: w.trust})
	c.SetToken(w.county.Nodes[0].Admin().Token())
	return c
}

// enterPeople imports the address book, as the county's administrator would.
func (w *warningDrill) enterPeople(ctx context.Context) error {
	w.populate()
	if err := harness.AddGroup(ctx, w.county.Nodes[0].Admin(), radioGroup(), "防汛"); err != nil {
		return err
	}
	if err := harness.AddGroup(ctx, w.county.Nodes[0].Admin(), rescueGroup(), "救援队"); err != nil {
		return err
	}
	list := bytes.NewBufferString("号码,姓名,类型,职务,手机,区划代码,登录名,分机,通话组\n")
	for _, c := range w.citizens {
		fmt.Fprintln(list, c.row())
	}
	for i := range uint16(rescuers) {
		fmt.Fprintf(list, "%s,队员%d,人员,,%s%[2]d,330102,,,%[4]s\n", harness.Local(firstRescuer+i), i, rescuerPrefix, rescueGroup())
	}
	admin := w.admin()
	job, err := harness.Import(ctx, admin, "people.csv", list)
	if err != nil {
		return err
	}
	w.drill.Say("%d people are in the address book", job.Done)
	sheets, err := admin.AccountSheets(ctx, job.ID)
	for _, s := range sheets {
		w.citizens[s.Number.Local()-firstCitizen].account = peer.Account{User: s.Username, Password: s.Secret}
	}
	return err
}

// connectPeople opens the pages and registers the telephones.
func (w *warningDrill) connectPeople(ctx context.Context) (err error) {
	// Telephones register at followers, since the drill kills the leader.
	admin, followers := w.admin(), w.county.Others(w.county.Leader())
	var pages []*sdk.Roamer
	for i, c := range w.citizens {
		if c.deputy != nil && err == nil {
			err = w.nameDeputy(ctx, c)
		}
		if c.telephone != noTelephone && err == nil {
			err = w.connectTelephone(ctx, c, followers[i%len(followers)].SIP)
		}
		if c.page && err == nil {
			var page *sdk.Roamer
			page, err = w.openPage(ctx, admin, c, w.county.Nodes[i%len(w.county.Nodes)].HTTP)
			pages = append(pages, page)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return w.drill.Soon(ctx, fmt.Sprintf("%d pages are connected", len(pages)), time.Minute, func() (bool, error) {
		for _, p := range pages {
			if p.Session() == nil {
				return false, nil
			}
		}
		return true, nil
	})
}

func (w *warningDrill) nameDeputy(ctx context.Context, c *citizen) error {
	admin := w.county.Nodes[0].Admin()
	all, err := peer.List[state.Contact](ctx, admin, "/contacts")
	for _, x := range all {
		if x.Unit == c.unit {
			x.Deputy = c.deputy.unit
			return admin.Call(ctx, http.MethodPut, "/contacts/"+c.unit.String(), x, nil)
		}
	}
	return errors.Join(err, errors.New("the person isn't in the address book"))
}

// openPage enrols a phone, whose page reports a warning as delivered.
func (w *warningDrill) openPage(ctx context.Context, admin *sdk.Client, c *citizen, node string) (*sdk.Roamer, error) {
	invitation, err := admin.InvitePhones(ctx, sdk.NewID(), wire.PhoneInvitationRequest{User: c.user()})
	if err != nil {
		return nil, err
	}
	client := sdk.New("https://"+node, sdk.Options{TLS: w.trust, Pace: 5 * time.Second})
	phone, err := client.EnrolPhone(ctx, sdk.NewID(), wire.PhoneRequest{Code: invitation.Code, Name: "手机"})
	if err == nil {
		_, err = client.LoginPhone(ctx, phone)
	}
	if err != nil {
		return nil, err
	}
	page := client.Roam(sdk.RoamConfig{After: newEventsOnly, Handler: sdk.Handler{Event: func(e sdk.Event) {
		var n wire.OwnNotice
		if e.Type == "own_notice" && json.Unmarshal(e.Data, &n) == nil && w.stampOnce(&c.shown) {
			w.background.Go(func() { w.answerOnPage(client, c, n.ID) })
		}
	}}})
	w.background.Go(func() { _ = page.Run(w.life) }) // connectPeople notices a page that can't connect
	return page, nil
}

// stampOnce sets *at to now, and reports whether it did. It doesn't if *at is set or no warning is issued
// yet.
func (w *warningDrill) stampOnce(at *time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !at.IsZero() || w.issued.IsZero() {
		return false
	}
	*at = time.Now()
	return true
}

func (w *warningDrill) answerOnPage(client *sdk.Client, c *citizen, id fusion.ID) {
	sendReceipt := func(step state.FindingKind) { // tries every second until it succeeds
		for client.NoticeReceipt(w.life, id, step) != nil && harness.Pause(w.life, time.Second) == nil {
		}
	}
	sendReceipt(state.FoundDelivered)
	if c.confirmsOnPage {
		harness.Sleep(w.life, time.Duration(c.township)*2*time.Second) // spreads the confirmations over time
		w.stampOnce(&c.confirmed)
		sendReceipt(state.FoundConfirmed)
	}
}

func (w *warningDrill) connectTelephone(ctx context.Context, c *citizen, server string) error {
	if c.telephone == realTelephone {
		return w.connectBaresip(ctx, c, server)
	}
	config := telephones.Config{Local: harness.LocalTo(server, int(c.unit.Local())), User: c.account.User,
		Password: c.account.Password, Rings: time.Second}
	number := "" // to call at once; empty: it only registers
	config.Hear = func(pcm []int16) {
		if harness.IsAudible(pcm) {
			w.stampOnce(&c.heard)
		}
	}
	switch c.telephone {
	case unanswered:
		config.Rings = telephones.Never
	case inGroup:
		number = radioGroup().String()
	}
	phone, err := telephones.Connect(ctx, server, number, config)
	if err != nil {
		return err
	}
	w.drill.AtEnd(phone.Close)
	w.background.Go(func() {
		for {
			select {
			case <-w.life.Done():
				return
			case <-phone.Rang:
				w.onRing(c, func() error { return phone.Key(w.life, '1') })
			}
		}
	})
	return nil
}

func (w *warningDrill) connectBaresip(ctx context.Context, c *citizen, server string) error {
	b, err := w.drill.NewBeeper(ctx, &peer.Server{SIP: server}, filepath.Join("telephones", c.user()), 0, c.unit, c.account)
	if err != nil {
		return err
	}
	w.background.Go(func() {
		// baresip records each call in a file of its own.
		for calls := 1; ; calls++ {
			called := func() (bool, error) { return len(b.Phone.Heard()) >= calls, nil }
			if harness.Poll(w.life, 200*time.Millisecond, called) != nil {
				return
			}
			w.stampOnce(&c.heard)
			w.onRing(c, func() error { return b.Phone.Press("1", 150*time.Millisecond) })
		}
	})
	return nil
}

// onRing notes a call, and has the person press the key a little later.
func (w *warningDrill) onRing(c *citizen, press func() error) {
	w.mu.Lock()
	c.rang = append(c.rang, time.Now())
	w.mu.Unlock()
	w.background.Go(func() {
		if c.telephone != unanswered && harness.Pause(w.life, keyDelay) == nil {
			w.stampOnce(&c.confirmed)
			_ = press() // the call's node may be dead; the record shows what counted
		}
	})
}

// carryText plays an SMS operator, and returns its answer to a text. The delivery report goes to every node,
// because only the node that sent the text accepts it.
func (w *warningDrill) carryText(operator string, t outside.Text) string {
	time.Sleep(textDelay * 2000 / time.Duration(max(w.people, 2000))) // faster beyond 2,000 people
	w.mu.Lock()
	defer w.mu.Unlock()
	if operator == smsGateway && w.textsBy[operator] >= len(w.byMobile)/2 {
		return "余额不足"
	}
	c := w.byMobile[t.To]
	if c == nil || w.rand.Float64() < refusedShare {
		return "refused"
	}
	if w.textsBy[operator]++; !c.mobileOff {
		c.texts++
		if c.texted.IsZero() {
			c.texted = time.Now()
		}
	}
	w.background.Go(func() {
		for _, n := range w.county.Nodes {
			_ = outside.Callback{Client: w.reports, URL: "https://" + n.HTTP + "/gateways/" + operator}.Report(w.life, t, !c.mobileOff) // a node may be dead
		}
	})
	return "ok"
}
