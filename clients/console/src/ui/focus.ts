import { Listeners } from './listeners'

const AREA_SELECTOR = 'article, section, aside, [role=dialog], main'

/**
 * Focuses an element. For a button that ends or deletes something it focuses the area around it, since the
 * next Enter isn't meant for that button.
 */
export function focusSafely(element: HTMLElement): void {
  const to = element.matches('.danger') ? element.parentElement?.closest<HTMLElement>(AREA_SELECTOR) : element
  if (!to) return
  if (to.tabIndex < 0) to.tabIndex = -1 // only elements with a tab index take the focus
  to.focus({ preventScroll: true })
}

/** A dialog that opens later than this after the user's last command wasn't asked for. */
const ASKED_WITHIN_MS = 3000
let commandedAt = -Infinity
/** Whether the user has typed since their last command. */
let hasTyped = false
/** The element that the page has focused, until the user types or clicks. */
let offered: EventTarget | undefined

/**
 * Focuses an element of a dialog or tool that has just appeared, if the user asked for it. Something that
 * appears by itself leaves the focus where it is.
 */
export function offerFocus(to: HTMLElement | null | undefined): void {
  if (performance.now() - commandedAt <= ASKED_WITHIN_MS) giveFocus(to)
}

/** Focuses an element that the user has asked for, however long it took to appear, unless they have typed since. */
export function giveFocus(to: HTMLElement | null | undefined): void {
  if (!to || hasTyped) return
  to.focus()
  if (to.ownerDocument.activeElement === to) offered = to
}

/** Whether the page has focused this element, and the user hasn't used it yet. The talk key works there. */
export const isOffered = (target: EventTarget | null): boolean => target === offered

/** Follows the user's commands for offerFocus. Returns a function that stops it. */
export function followCommands(host: Window = window): () => void {
  const listeners = new Listeners({ capture: true })
  const command = () => { commandedAt = performance.now(); hasTyped = false }
  listeners.add(host, 'click', command)
  listeners.add(host, 'change', command)
  listeners.add(host, 'keydown', (e) => {
    if (e.altKey || e.ctrlKey || e.metaKey || e.key === 'Enter' || e.key === '?') command()
  })
  listeners.add(host, 'input', () => { hasTyped = true })
  for (const type of ['input', 'compositionstart', 'pointerdown', 'focusin'] as const) {
    listeners.add(host, type, () => { offered = undefined })
  }
  return () => listeners.remove()
}

/** When the focused element disappears, the area around it gets the focus, for users of the keyboard. */
export function keepFocus(root: HTMLElement): () => void {
  let ancestors: HTMLElement[] = []
  const rememberAncestors = (e: FocusEvent) => {
    ancestors = []
    for (let at = e.target as HTMLElement | null; at && at !== root; at = at.parentElement) ancestors.push(at)
  }
  const restoreFocus = () => {
    if (!ancestors[0] || ancestors[0].isConnected) return // the focused element hasn't disappeared
    if (document.activeElement && document.activeElement !== document.body) return // another has the focus
    const area = ancestors.find((e) => e.isConnected && e.matches(AREA_SELECTOR))
    ancestors = []
    if (area) focusSafely(area)
  }
  const watcher = new MutationObserver(restoreFocus)
  watcher.observe(root, { childList: true, subtree: true })
  root.addEventListener('focusin', rememberAncestors)
  return () => { watcher.disconnect(); root.removeEventListener('focusin', rememberAncestors) }
}
