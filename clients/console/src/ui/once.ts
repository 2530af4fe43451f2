import { include, perform } from '../wire/act'
import { Listeners } from './listeners'
import { PAUSED_ATTRIBUTE, STILL_MS } from './still'

// One press does one thing. DESIGN.md explains how.

/** Controls on which every press counts: talk keys, calls for help, and keys that are pressed in a row. */
const ALWAYS = '[data-hold], [data-always]'
const TALK_KEY = '[data-hold]:not([data-hold=emergency])'
const HELP_KEY = '[data-always=help]'
/** A finger that stays down for this long isn't tapping. */
export const HOLD_MS = 300
/** A second tap within this distance was aimed at the same thing. */
const SAME_SPOT_PX = 16

/** A page in a window of its own has other classes, so `instanceof` would fail. */
const within = (target: EventTarget | null, selector: string) => (target as Element | null)?.closest?.(selector)

/** `disabled` would take the focus away, and belongs to the template. */
function showBusy(control: Element): () => void {
  const buttons = control.matches('form')
    ? [...control.elements].filter((x) => (x as HTMLButtonElement).type === 'submit')
    : [control]
  const marked = buttons.filter((b) => !b.matches(ALWAYS))
  for (const b of marked) b.setAttribute('aria-disabled', 'true')
  return () => { for (const b of marked) b.removeAttribute('aria-disabled') }
}

const busy = new WeakSet<Element>()

/** Makes a control ignore presses until its act has ended. `build/once.ts` wraps every button and form in this. */
export function once(handler?: (e: Event) => unknown): (e: Event) => unknown {
  return (e) => {
    const control = e.currentTarget as Element
    if (control.closest(ALWAYS)) return handler?.(e)
    if (busy.has(control)) {
      e.preventDefault()
      e.stopPropagation()
      return undefined
    }
    const end = perform(control, () => handler?.(e))
    if (!end) return undefined
    busy.add(control)
    const showIdle = showBusy(control)
    return end.finally(() => { busy.delete(control); showIdle() })
  }
}

/** `emit` drops what its handler returns, so the button that has emitted would seem to be done. */
export const partOfAct = (handler?: (...args: unknown[]) => unknown) =>
  (...args: unknown[]): unknown => include(handler?.(...args))

/** A finger seldom hits a spot twice, so all of the button that is under it pauses, also one that comes later. */
function pauseUnder(host: Window, tap: MouseEvent): void {
  const paused = new Set<Element>()
  let frame = 0
  const look = () => {
    const button = within(host.document.elementFromPoint(tap.clientX, tap.clientY), 'button, a, summary, label')
    if (button && !button.closest(ALWAYS)) paused.add(button)
    for (const b of paused) b.toggleAttribute(PAUSED_ATTRIBUTE, true)
    frame = host.requestAnimationFrame(look)
  }
  look()
  host.setTimeout(() => {
    host.cancelAnimationFrame(frame)
    for (const b of paused) b.removeAttribute(PAUSED_ATTRIBUTE)
  }, STILL_MS)
}

/** Passes a press on to a talk key only once it has proved to be a hold. */
function awaitHold(host: Window, key: Element, press: PointerEvent): void {
  press.preventDefault()
  press.stopImmediatePropagation()
  const { pointerId, pointerType, button } = press
  const listeners = new Listeners({ capture: true })
  const timer = host.setTimeout(() => {
    listeners.remove()
    if (key.isConnected) key.dispatchEvent(new PointerEvent('pointerdown', { pointerId, pointerType, button }))
  }, HOLD_MS)
  const end = (e: PointerEvent) => {
    if (e.pointerId !== pointerId || (e.type === 'pointerleave' && e.target !== key)) return
    host.clearTimeout(timer)
    listeners.remove()
  }
  for (const type of ['pointerup', 'pointercancel', 'pointerleave'] as const) listeners.add(host, type, end)
}

const covers = (r: DOMRect, e: MouseEvent) =>
  e.clientX >= r.left && e.clientX <= r.right && e.clientY >= r.top && e.clientY <= r.bottom

/** Drops the second half of a double click, tap or Enter, whatever has taken the first half's place. */
export function dropSecondPresses(host: Window): () => void {
  let first: MouseEvent | undefined
  /** The last button that has taken a press, and where it was. */
  let pressed: { button: Element; place: DOMRect; by: Event } | undefined
  let firstEnter: KeyboardEvent | undefined
  let byFinger = false
  const follows = (e: Event, earlier: Event) => e.timeStamp - earlier.timeStamp < STILL_MS
  // The system counts a mouse's clicks, but Safari doesn't count taps.
  const isDouble = (e: MouseEvent, earlier: MouseEvent) => follows(e, earlier)
    && (byFinger ? Math.hypot(e.clientX - earlier.clientX, e.clientY - earlier.clientY) < SAME_SPOT_PX : e.detail > 1)

  const listeners = new Listeners({ capture: true })
  listeners.add(host, 'pointerdown', (e) => {
    if (!e.bubbles) return // `awaitHold` has passed it on
    byFinger = e.pointerType !== 'mouse'
    // A talk key acts before there is a click, and may lie where the first tap's button was.
    const key = within(e.target, TALK_KEY)
    if (key && pressed && follows(e, pressed.by) && covers(pressed.place, e)) awaitHold(host, key, e)
  })
  listeners.add(host, 'input', () => { firstEnter = undefined })
  listeners.add(host, 'click', (e) => {
    const help = within(e.target, HELP_KEY)
    if (!e.detail || (!help && within(e.target, ALWAYS))) return // the keyboard's and scripts' clicks have no count
    // A call for help is dropped only if the same key has just made it.
    if (help ? help === pressed?.button && follows(e, pressed.by) : first && isDouble(e, first)) {
      e.preventDefault()
      e.stopImmediatePropagation()
      return
    }
    const button = within(e.target, 'button')
    first = button && !help ? e : undefined
    pressed = button ? { button, place: button.getBoundingClientRect(), by: e } : undefined
    if (first && byFinger) pauseUnder(host, e)
  })
  listeners.add(host, 'keydown', (e) => {
    const onControl = within(e.target, 'button, input') && !within(e.target, ALWAYS)
    if (e.key !== 'Enter' || e.isComposing || !onControl) firstEnter = undefined
    // Listeners still get the key, since a headset's talk key may send Enter.
    else if (e.repeat || (firstEnter && follows(e, firstEnter))) e.preventDefault()
    else firstEnter = e
  })
  return () => listeners.remove()
}
