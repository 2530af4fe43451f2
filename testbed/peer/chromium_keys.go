package peer

import (
	"context"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// SpaceDown presses the space bar and holds it. Repeat sends the event that a held key repeats.
func (b *Chromium) SpaceDown(ctx context.Context, repeat bool) error {
	return b.space(ctx, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyDown, Text: " ", AutoRepeat: &repeat})
}

// SpaceUp releases the space bar.
func (b *Chromium) SpaceUp(ctx context.Context) error {
	return b.space(ctx, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyUp})
}

func (b *Chromium) space(ctx context.Context, p input.DispatchKeyEventParams) error {
	p.Key, p.Code, p.WindowsVirtualKeyCode = " ", "Space", ' '
	return b.do(ctx, "space bar", func(ctx context.Context, t *chromedp.Target) (chromedp.Void, error) {
		_, err := cdp.Call(ctx, t, input.DispatchKeyEvent, p)
		return chromedp.Void{}, err
	})
}
