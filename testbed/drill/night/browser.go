package night

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

//go:embed browser.js
var browserScript string

// browser is a person's page in Chromium. The functions that it calls are in browser.js.
type browser struct {
	*peer.Chromium
	night   *night
	person  *person
	url     string
	ready   string       // an expression that is true once the page is in use
	busy    sync.Mutex   // held while the person does something
	loading sync.RWMutex // keeps calls and reloads apart: Chromium may never answer an interrupted call
	closed  atomic.Bool
}

func (n *night) openPages() error {
	var both errgroup.Group
	both.Go(n.openConsole)
	both.Go(n.openPhone)
	err := both.Wait()
	for _, b := range []*browser{n.console.browser, n.phone.browser} {
		if b.Chromium != nil {
			n.atEnd(b.close)
		}
	}
	if err == nil {
		n.Say("the console and the phone page of %s are open in Chromium", n.browserSite().name)
	}
	return err
}

// start opens a browser whose connections to the site go through the person's simulated network.
func (b *browser) start(c peer.ChromiumConfig) (err error) {
	var rules []string
	for _, node := range b.person.place.initialNodes {
		relay, err := b.person.network.relay(b.night.ctx, node.HTTP)
		if err != nil {
			return err
		}
		rules = append(rules, "MAP "+node.HTTP+" "+relay) // Chromium dials the relay instead of the node
		c.TrustAlso = append(c.TrustAlso, node.Trust)
	}
	c.Dir, c.Resolve = filepath.Join(b.night.Dir, b.person.user()), strings.Join(rules, ",")
	c.Script = browserScript
	c.Deaf = true // recording the page's sound would take most of the CPU time
	// The microphone gets a second of silence.
	c.Microphone = speech.Sound{Rate: 48000, Samples: make([]float64, 48000)}
	// The browser must outlive a failure, so that close can take a screenshot.
	b.Chromium, err = peer.StartChromium(context.WithoutCancel(b.night.ctx), c)
	return err
}

// close leaves a picture of the page in the night's folder.
func (b *browser) close() {
	if b.closed.Swap(true) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), witnessLag)
	defer cancel()
	if png, err := b.Screenshot(ctx); err == nil {
		_ = os.WriteFile(filepath.Join(b.night.Dir, b.person.user()+".png"), png, 0o600) // only a help for debugging
	}
	b.Close()
}

func (b *browser) reload() error {
	b.busy.Lock()
	defer b.busy.Unlock()
	b.loading.Lock()
	defer b.loading.Unlock()
	ctx, cancel := context.WithTimeout(b.night.ctx, setUpLimit)
	defer cancel()
	if err := b.Open(ctx, b.url); err != nil {
		return err
	}
	return b.Until(ctx, b.ready)
}

// call runs a function of browser.js.
func call[T any](b *browser, function string, args ...any) (T, error) {
	b.loading.RLock()
	defer b.loading.RUnlock()
	ctx, cancel := context.WithTimeout(b.night.ctx, minute)
	defer cancel()
	// The append makes no arguments [] instead of null.
	list, _ := json.Marshal(append([]any{}, args...)) // they are strings and numbers
	return peer.Eval[T](ctx, b.Page, fmt.Sprintf("window.night.%s(...%s)", function, list))
}

// callBool runs a function of browser.js that returns a boolean. An error counts as false.
func (b *browser) callBool(function string, args ...any) bool {
	yes, err := call[bool](b, function, args...)
	return yes && err == nil
}
