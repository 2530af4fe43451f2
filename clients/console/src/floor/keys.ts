import { isOffered } from '../ui/focus'
import { Listeners } from '../ui/listeners'

/**
 * The source of a key press. 'enter' is the Enter key on the talk button. A pedal reports its own release, so
 * it survives a loss of focus; the others don't.
 */
export type Source = 'key' | 'enter' | 'pointer' | 'pedal' | 'headset' | 'call' | 'emergency'

/** Keys that type nothing. A foot switch that sends one of them works even in a text field. */
export function isSilentKey(code: string): boolean {
  return /^(F([1-9]|1\d|2[0-4])|Pause|ScrollLock|Insert|ContextMenu|Launch\w+|Media\w+|BrowserHome)$/.test(code)
}

/** Safari before 15.4 lacks :focus-visible. There this returns false, so the key acts as the talk key. */
function focusedByKeyboard(control: HTMLElement): boolean {
  try { return control.matches(':focus-visible') } catch { return false }
}

/** Whether a key press is meant for this element: for typing, or for a control that the key works. */
export function isTyping(target: EventTarget | null): boolean {
  if (!(target instanceof HTMLElement)) return false
  if (target.isContentEditable || target.closest('[contenteditable=""],[contenteditable="true"]')) return true
  const tag = target.tagName
  if (tag === 'TEXTAREA') return true
  // After a click these controls keep the focus, but the person wants to talk.
  if (tag === 'SELECT' || (tag === 'INPUT' && ['checkbox', 'radio'].includes((target as HTMLInputElement).type))) {
    return focusedByKeyboard(target)
  }
  return tag === 'INPUT' && (target as HTMLInputElement).type !== 'range'
}

/**
 * Whether this keyup releases the key `code`. While Command is held, macOS reports no other release, so the
 * press ends with Command. Some input methods deliver a release without a code.
 */
export const lifts = (e: KeyboardEvent, code: string): boolean => e.code === code || e.key === 'Meta' || !e.code || e.code === 'Unidentified'

/** Whether another modifier key is held. The talk key may itself be a modifier, often the right Ctrl key. */
const hasModifier = (e: KeyboardEvent): boolean =>
  (e.ctrlKey && !e.code.startsWith('Control')) || (e.altKey && !e.code.startsWith('Alt')) || (e.metaKey && !e.code.startsWith('Meta'))

/** Combines several sources into one talk key: down with the first press, up with the last release. */
export class Held {
  private sources = new Set<Source>()
  /** `up` is called with `now` set if the page is about to freeze, so the release must not be delayed. */
  constructor(private down: () => void, private up: (now: boolean) => void) {}
  press(s: Source): void {
    const first = this.sources.size === 0
    this.sources.add(s)
    if (first) this.down()
  }
  release(s: Source, now = false): void {
    if (this.sources.delete(s) && this.sources.size === 0) this.up(now)
  }
  /** After a loss of focus or visibility the page won't see these releases. */
  drop(): void {
    for (const s of [...this.sources]) if (s !== 'pedal') this.release(s)
  }
  /** The page freezes and won't even see the pedal's release. */
  stop(): void { for (const s of [...this.sources]) this.release(s, true) }
  has(s: Source): boolean { return this.sources.has(s) }
}

/** Fields whose pop-up list or calendar takes over the keyboard. */
const POPUP_FIELDS = 'select, input[type^=date], input[type=time], input[type=month], input[type=week], input[type=color]'

/** Whether a dialog, or the user's own warning, lies over the page. */
const isCovered = (host: Window): boolean => !!host.document.querySelector('[role=dialog], [role=alertdialog]')

/** Returns a function that takes back the character that a key is about to type into a field. */
function prepareUndo(field: EventTarget | null): () => void {
  if (!(field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement)) return () => undefined
  const { value, selectionStart, selectionEnd } = field
  return () => {
    if (field.value === value) return
    field.value = value
    if (selectionStart !== null) field.setSelectionRange(selectionStart, selectionEnd)
    field.dispatchEvent(new Event('input', { bubbles: true }))
  }
}

/** Listens to the keyboard and to the loss of focus. Returns a function that stops it. */
export function listenKeys(held: Held, code: () => string, blocked: () => boolean, host: Window = window): () => void {
  const listeners = new Listeners({ capture: true })
  /** Set while the key is down in a field of a dialog. There a tap types, and holding the key talks. */
  let undoTyping: (() => void) | undefined
  listeners.add(host, 'keydown', (e) => {
    const undo = undoTyping
    undoTyping = undefined
    if (e.code !== code() || blocked()) return
    if (e.repeat && undo) { undo(); held.press('key') } // held, not tapped: take the character back, and talk
    if (e.repeat && held.has('key')) { e.preventDefault(); return } // the key must not type into a field that got the focus meanwhile
    held.release('key') // a new press means that the page missed the release
    if (hasModifier(e)) return
    // A field is "offered" if the page focused it and the user hasn't used it yet. There the key still talks.
    const keyTypes = isTyping(e.target) && !isSilentKey(e.code) && !isOffered(e.target)
    if (keyTypes) {
      if (!e.repeat && !e.isComposing && isCovered(host)) undoTyping = prepareUndo(e.target)
      return
    }
    e.preventDefault()
    if (!e.repeat) held.press('key')
  })
  listeners.add(host, 'keyup', (e) => {
    if (held.has('key') && e.code === code()) e.preventDefault()
    if (lifts(e, code())) held.release('key')
    if (lifts(e, 'Enter')) held.release('enter')
  })
  // After these events the release may go to an input method, a menu, another window or the lock screen.
  // During a drag, browsers report no keys at all.
  const releaseKeys = () => { held.release('key'); held.release('enter') }
  listeners.add(host, 'compositionstart', () => { if (!isSilentKey(code())) releaseKeys() })
  for (const type of ['contextmenu', 'dragstart'] as const) listeners.add(host, type, releaseKeys)
  listeners.add(host, 'mousedown', (e) => {
    if (e.target instanceof Element && e.target.closest(POPUP_FIELDS)) releaseKeys()
  })
  listeners.add(host, 'blur', () => held.drop(), { capture: false })
  listeners.add(host.document, 'visibilitychange', () => {
    if (host.document.visibilityState === 'hidden') held.drop()
  })
  for (const type of ['beforeprint', 'pagehide'] as const) listeners.add(host, type, () => held.stop())
  return () => listeners.remove()
}
