package peer

import (
	"context"
	"fmt"
)

// untilStill is a promise that resolves when the page has drawn an element and accepts clicks on it. The
// console sets data-still or aria-disabled while it ignores clicks. The mark must be absent in two frames in a
// row: in an element's first frame, this callback runs before the page sets it.
const untilStill = `new Promise(done => {
	const next = f => document.hidden ? setTimeout(f, 20) : requestAnimationFrame(f)
	let wasReady = false
	const look = () => {
		const e = document.querySelector(%q), ready = e && !e.closest('[data-still], [aria-disabled=true]')
		ready && wasReady ? done(true) : next(look)
		wasReady = ready
	}
	next(() => next(look))
})`

// watchForMiss sets window.__missed, and keeps the next click from the page, if the element has moved or
// been paused since we aimed at it. A talk key acts before the click, so it is never missed.
const watchForMiss = `(() => {
	window.__aim?.abort()
	window.__aim = new AbortController()
	window.__missed = false
	addEventListener('click', click => {
		const e = document.querySelector(%q)
		if (!click.isTrusted || !e || e.contains(click.target) || e.matches('[data-hold]')) return
		const r = e.getBoundingClientRect(), { clientX: x, clientY: y } = click
		if (!e.closest('[data-still]') && x >= r.left && x <= r.right && y >= r.top && y <= r.bottom) return
		window.__missed = true
		click.stopImmediatePropagation()
		click.preventDefault()
	}, { capture: true, once: true, signal: window.__aim.signal })
	return true
})()`

// Click clicks the element with this data-testid, once it stands still. The console ignores a click on a
// button that moves while the mouse is on its way, so Click then aims again, as a user does.
func (p *Page) Click(ctx context.Context, id string) error {
	for {
		if err := p.aimAt(ctx, id); err != nil {
			return err
		}
		if err := p.driver.click(ctx, id); err != nil {
			return err
		}
		// A click that has landed may have closed the page, or opened another.
		if missed, _ := Eval[bool](ctx, p, `window.__aim?.abort(), !!window.__missed`); !missed {
			return nil
		}
	}
}

// aimAt waits until an element can be clicked, and watches the next click.
func (p *Page) aimAt(ctx context.Context, id string) error {
	if _, err := Eval[bool](ctx, p, fmt.Sprintf(untilStill, selector(id))); err != nil {
		return err
	}
	// A page's tab is hidden until its section is opened in the rail.
	const closedSection = `(e => e && !e.offsetWidth && e.dataset.section || '')(document.querySelector(%q))`
	section, err := Eval[string](ctx, p, fmt.Sprintf(closedSection, selector(id)))
	if err == nil && section != "" {
		err = p.Click(ctx, "rail-"+section)
	}
	if err != nil {
		return err
	}
	_, err = Eval[bool](ctx, p, fmt.Sprintf(watchForMiss, selector(id)))
	return err
}
