import { Listeners } from './listeners'

/** How long a button ignores clicks after it has moved under the pointer. */
export const STILL_MS = 500
/** The distance from the pointer within which a button could be hit by mistake. */
const NEAR_PX = 150
/** Smaller movements don't matter. */
const SHIFT_PX = 12
export const PAUSED_ATTRIBUTE = 'data-still'
/** On a page that keeps moving, a button works again after this time, for at least STILL_MS. */
const MAX_PAUSE_MS = 1000

interface Spot { x: number; y: number }

/**
 * Ignores clicks on buttons that have just appeared or moved near the pointer, because such a click was meant
 * for what was there before. Talk keys (data-hold), the map's markers (data-moves) and the keyboard always
 * work. Scrolling by the user doesn't count as movement. A finger shows no pointer before it lands, so a phone
 * names `only` some buttons, which pause wherever they appear.
 */
export function keepStill(root: HTMLElement, only?: string): () => void {
  const host = root.ownerDocument.defaultView ?? window
  let lastSpots = new Map<Element, Spot | undefined>()
  const pauseButton = makePauser()
  let pointer: Spot | undefined
  let pendingScan = 0
  const scanButtons = (pauseMoved: boolean) => {
    cancelAnimationFrame(pendingScan)
    pendingScan = 0
    const currentSpots: typeof lastSpots = new Map()
    for (const b of root.querySelectorAll(only ?? 'button:not([data-hold]):not([data-moves]), summary, a[href]')) {
      const r = b.getBoundingClientRect()
      const was = lastSpots.get(b)
      // A hidden button is listed without a spot, so it doesn't count as new or moved when hovering shows it.
      currentSpots.set(b, r.width ? { x: r.left, y: r.top } : undefined)
      const visibleNearPointer = r.width > 0 && (!!only || (!!pointer && near(r, pointer)))
      if (!pauseMoved || !visibleNearPointer) continue
      const newOrMoved = !lastSpots.has(b) || (!!was && shifted(was, r))
      if (newOrMoved) pauseButton(b)
    }
    lastSpots = currentSpots
  }
  const trackPointer = (e: PointerEvent) => { pointer = { x: e.clientX, y: e.clientY } }
  const onPointerDown = (e: PointerEvent) => {
    trackPointer(e)
    if (pendingScan) scanButtons(true) // the page has changed, but that isn't drawn yet
  }
  const rescanWithoutPausing = () => scanButtons(false)
  const watcher = new MutationObserver(() => { pendingScan ||= requestAnimationFrame(() => scanButtons(true)) })
  watcher.observe(root, { childList: true, characterData: true, attributes: true, attributeFilter: ['class', 'style', 'open'], subtree: true })
  const listeners = new Listeners({ capture: true, passive: true })
  listeners.add(host, 'pointermove', trackPointer)
  listeners.add(host, 'pointerdown', onPointerDown)
  listeners.add(host, 'scroll', rescanWithoutPausing)
  listeners.add(host, 'resize', rescanWithoutPausing)
  return () => { watcher.disconnect(); listeners.remove(); cancelAnimationFrame(pendingScan) }
}

const shifted = (was: Spot, r: DOMRect) => Math.abs(was.x - r.left) > SHIFT_PX || Math.abs(was.y - r.top) > SHIFT_PX
const near = (r: DOMRect, p: Spot) => p.x > r.left - NEAR_PX && p.x < r.right + NEAR_PX && p.y > r.top - NEAR_PX && p.y < r.bottom + NEAR_PX

/** Returns a function that makes a button ignore clicks for a while, by an attribute and base.css. */
function makePauser(): (b: Element) => void {
  const lastPause = new WeakMap<Element, { from: number; until: number }>()
  return (b) => {
    const now = performance.now()
    const before = lastPause.get(b)
    // After a pause the button stays usable for STILL_MS.
    if (before && now >= before.until && now < before.until + STILL_MS) return
    // A running pause is extended, but keeps its start.
    const from = before && now < before.until ? before.from : now
    const pause = { from, until: Math.min(now + STILL_MS, from + MAX_PAUSE_MS) }
    lastPause.set(b, pause)
    b.setAttribute(PAUSED_ATTRIBUTE, '')
    setTimeout(() => { if (lastPause.get(b) === pause) b.removeAttribute(PAUSED_ATTRIBUTE) }, pause.until - now)
  }
}
