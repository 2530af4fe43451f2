package peer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

// At the first press one button is paused, as the console does it, and the other gives way to a third.
const movingButtons = `<!doctype html><style>[data-still] { pointer-events: none } button { display: block }</style>
<button data-testid="paused">paused</button><button data-testid="moved">moved</button>
<script>
	var clicked = []
	const [paused, moved] = document.querySelectorAll('button')
	document.body.onclick = (e) => { if (e.target.matches('button')) clicked.push(e.target.textContent) }
	paused.addEventListener('pointerdown', () => {
		paused.dataset.still = ''
		addEventListener('pointerup', () => setTimeout(() => delete paused.dataset.still, 500), { once: true })
	}, { once: true })
	moved.addEventListener('pointerdown', () => moved.insertAdjacentHTML('beforebegin', '<button>other</button>'), { once: true })
</script>`

func TestAClickLandsOnceOnAButtonThatMovesUnderIt(t *testing.T) {
	needs.Browser(t)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, movingButtons)
	}))
	defer server.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	b, err := StartChromium(ctx, ChromiumConfig{Dir: t.TempDir(), Trust: server.Certificate()})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if err := errors.Join(b.Open(ctx, server.URL), b.Click(ctx, "paused"), b.Click(ctx, "moved")); err != nil {
		t.Fatal(err)
	}
	if got, err := Eval[string](ctx, b, `clicked.join()`); got != "paused,moved" {
		t.Errorf("clicked %q (%v), want each of the two buttons once", got, err)
	}
}
