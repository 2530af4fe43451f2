package servers

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// openedPage is a console in a browser that was opened in a certain way.
type openedPage struct {
	how       string
	host      string // of its URL
	early     bool   // opened before the other nodes joined
	untrusted bool   // opened past a certificate warning, since the site's CA isn't installed
	page      *peer.Page
}

// consoleHost is the consoles' name in console.names. It exists in no DNS: the browsers are told its address.
const consoleHost = "console.county.example"

func pagesOpened() []*openedPage {
	return []*openedPage{
		{how: "early", host: "127.0.0.1", early: true},
		{how: "announced", host: "127.0.0.1"},
		{how: "named", host: consoleHost},
		{how: "localhost", host: "localhost"},
		{how: "untrusted", host: "127.0.0.1", untrusted: true},
	}
}

// testPageFailover opens consoles in browsers in every way that people use, and kills their node. The pages
// are tried one after the other: each dispatcher has a computer, but here all browsers would compete for one
// processor.
func (t *deathDrill) testPageFailover(ctx context.Context) error {
	s, err := t.drill.StartSite(ctx, site.Config{Nodes: 1, Names: []string{consoleHost}, Dir: "pages"})
	if err != nil {
		return err
	}
	home := s.Nodes[0]
	listener, err1 := harness.AddUser(ctx, home.Server, home.Admin(), "listener", harness.Local(121), fusion.Dispatcher)
	talker, err2 := harness.AddUser(ctx, home.Server, home.Admin(), "talker", harness.Local(122), fusion.Dispatcher)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	for _, p := range pagesOpened() {
		if err := t.tryPage(ctx, s, p, listener, talker); err != nil {
			return fmt.Errorf("the page opened by %s: %w", p.how, err)
		}
	}
	return nil
}

// tryPage opens a page at the first node, kills that node, and starts it again.
func (t *deathDrill) tryPage(ctx context.Context, s *site.Site, p *openedPage, listenerAccount,
	talkerAccount peer.Account) error {
	home := s.Nodes[0]
	if err := t.openPage(ctx, p, home, listenerAccount); err != nil {
		return err
	}
	defer func() { p.page.Close() }()
	if len(s.Nodes) == 1 { // only for the first page, which is opened before the other nodes join
		if err := s.Grow(ctx, 2); err != nil {
			return err
		}
	}
	if err := t.checkFailoverNotice(ctx, p); err != nil {
		return err
	}
	if err := t.killPageNode(ctx, s, p, talkerAccount); err != nil {
		return err
	}
	if err := home.Up(ctx); err != nil {
		return err
	}
	return s.Even(ctx, maxLag) // waits until all nodes have caught up
}

// openPage opens a browser whose console listens to the first group.
func (t *deathDrill) openPage(ctx context.Context, p *openedPage, n *site.Node, a peer.Account) error {
	c := peer.ChromiumConfig{
		Dir:        filepath.Join(t.drill.Dir, "page-"+p.how),
		Microphone: speech.Sound{Rate: 48000, Samples: make([]float64, 480)},
		Authority:  filepath.Join(n.Data(), "keys", "ca.pem"),
		Resolve:    "MAP " + consoleHost + " 127.0.0.1",
		Deaf:       true, // the page's sound isn't recorded, which saves CPU time
	}
	if p.untrusted {
		c.Authority, c.Trust = "", n.Trust
	}
	b, err := peer.StartChromium(t.drill.Life, c)
	if err != nil {
		return err
	}
	p.page = b.Page
	_, port, err := net.SplitHostPort(n.HTTP)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	if err := harness.EnterConsole(ctx, p.page, "https://"+net.JoinHostPort(p.host, port)+"/", a); err != nil {
		t.drill.Screenshot("page-"+p.how, p.page)
		return err
	}
	group := harness.Local(1).String()
	return harness.InTurnWith(ctx, p.page, harness.Appears("group-"+group+"-listen"),
		harness.Click("group-"+group+"-listen"), harness.AttributeIs("group-"+group, "data-joined", true))
}

// checkFailoverNotice waits until the page has tested whether it could move to another node, and checks that
// its notice is right.
func (t *deathDrill) checkFailoverNotice(ctx context.Context, p *openedPage) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	if p.untrusted {
		err := p.page.Until(ctx, `document.querySelector('[data-notice="alone_trust"] button')`)
		t.drill.Check("the page opened past a certificate warning says beforehand that it can't go on",
			"a notice with the remedy", fmt.Sprint(err), err == nil)
		return nil
	}
	knows := `JSON.parse(localStorage.getItem('guantong.nodes') ?? '[]').length > 1`
	if p.early { // its browser reaches later nodes only through a frame
		knows += ` && document.querySelector('iframe[src$="/reach.html"]')`
	}
	if err := p.page.Until(ctx, knows); err != nil {
		return fmt.Errorf("it doesn't learn of the other nodes: %w", err)
	}
	notice, err := peer.Eval[string](ctx, p.page, `document.querySelector('[data-notice^="alone"]')?.textContent ?? ''`)
	if err == nil {
		t.drill.Check("the page opened by "+p.how+" says nothing", "no notice", strings.TrimSpace(notice), notice == "")
	}
	return err
}

// listenAfter is the least time that the page is observed after its node's death.
const listenAfter = 3 * time.Second

// killPageNode kills the page's node while a console at another node talks.
func (t *deathDrill) killPageNode(ctx context.Context, s *site.Site, p *openedPage, talkerAccount peer.Account) error {
	talker, err := t.drill.OpenConsoleAt(ctx, s.Nodes[1], harness.Local(1), talkerAccount)
	if err != nil {
		return err
	}
	defer talker.Close()
	if _, _, err := talker.Ask(ctx, sdk.Press{}, 3*time.Second, talk.Granted); err != nil {
		return err
	}
	stopTalking := t.keepTalking(ctx, talker)
	defer stopTalking()
	// TimeSilence starts to measure the longest silence. The second call starts anew once speech is playing.
	if err := errors.Join(p.page.TimeSilence(ctx), p.awaitSpeech(ctx), p.page.TimeSilence(ctx)); err != nil {
		return fmt.Errorf("before the node dies: %w", err)
	}
	s.Nodes[0].Kill()
	harness.Sleep(ctx, listenAfter)
	if !p.untrusted {
		if err := p.awaitSpeech(ctx); err != nil {
			return err
		}
	}
	silence, err := p.page.Silence(ctx)
	if err != nil {
		return err
	}
	silence = max(0, silence-harness.FrameTime.Seconds()*1000) // in ms, less the normal time between packets
	if p.untrusted {
		t.drill.Check("the page opened past a certificate warning was right", "silence", fmt.Sprintf("%.0f ms", silence),
			silence > 1000)
		return nil
	}
	t.drill.Figure("gap_ms_page_"+p.how, silence)
	t.gaps.own = append(t.gaps.own, silence)
	return nil
}

// keepTalking sends speech until the returned function is called.
func (t *deathDrill) keepTalking(ctx context.Context, c *harness.Console) (end func()) {
	ctx, cancel := context.WithCancel(ctx)
	var talking sync.WaitGroup
	talking.Go(func() { c.Speak(t.frames, math.MaxInt, func(int) bool { return ctx.Err() != nil }) })
	return func() { cancel(); talking.Wait() }
}

// awaitSpeech waits until the page plays speech.
func (p *openedPage) awaitSpeech(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	if err := p.page.Until(ctx, `window.__drill.hears()`); err != nil {
		return fmt.Errorf("it hears nothing: %w", err)
	}
	return nil
}
