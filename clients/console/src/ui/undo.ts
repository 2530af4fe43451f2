import { shallowReactive } from 'vue'
import { i18n } from '../i18n'
import { beforeLogOut } from '../session/leaving'
import { WireError, post, postAtExit } from '../wire/http'
import { newID } from '../wire/id'
import { ask } from './ask'
import { explain } from './fault'
import { dismiss, toast } from './toast'

// The record takes no evidence back, so a click that changes it is held for a moment, and can be undone meanwhile.
// It waits on the disk until the server has answered, and keeps its ID, so it counts once.

export const UNDO_MS = 5000
const RETRY_MS = 5000
/** The record dates a click by its arrival, so an older one from an earlier page is sent only when its user says so. */
export const STALE_MS = 10 * 60_000

/** `about` names what the click changes, and `words` tell the user what it does. */
export interface Click { about: string; words: string; path: string; body: object }
interface Held extends Click {
  id: string; due: number; stale?: boolean; toast?: number; timer?: ReturnType<typeof setTimeout>
}

const held = shallowReactive(new Map<string, Held>())
/** The held clicks that have failed or are stale. */
export const unsent = shallowReactive(new Set<Held>())
const current = () => [...held.values()].filter((x) => !x.stale)
let prefix = ''

export const isHeld = (about: string): boolean => held.has(about)

export function postWithUndo(click: Click): void {
  if (isHeld(click.about)) return
  const x: Held = { ...click, id: newID(), due: Date.now() + UNDO_MS }
  try { localStorage.setItem(prefix + x.id, JSON.stringify(x)) } catch { /* a full disk refuses no click */ }
  held.set(x.about, x)
  x.timer = setTimeout(() => void deliver(x), UNDO_MS)
  x.toast = toast(x.words, 'info', UNDO_MS, () => forget(x))
}

function endUndo(x: Held): void {
  clearTimeout(x.timer)
  dismiss(x.toast ?? 0)
}

function forget(x: Held): void {
  endUndo(x)
  localStorage.removeItem(prefix + x.id)
  held.delete(x.about)
  unsent.delete(x)
}

async function deliver(x: Held): Promise<void> {
  endUndo(x)
  x.stale = false
  const failure = await post(x.path, x.body, x.id).then(() => undefined, (err: unknown) => err)
  if (held.get(x.about) !== x) return // its user has left
  if (failure instanceof WireError && (failure.transient || failure.status === 401)) {
    unsent.add(x)
    clearTimeout(x.timer) // another attempt may have failed meanwhile
    x.timer = setTimeout(() => void deliver(x), RETRY_MS)
    return
  }
  if (failure) toast(i18n.global.t('ui.not_recorded', { what: x.words, why: explain(failure) }), 'error')
  forget(x)
}

/** Sends all held clicks now, as before a log-out. */
export const sendHeld = (): Promise<unknown> => Promise.all(current().map(deliver))
export const sendUnsent = (): Promise<unknown> => Promise.all([...unsent].map(deliver))
export const discardUnsent = (): void => { unsent.forEach(forget) }

/** Sends the held clicks, and asks whether to log out if some stay unrecorded. */
export async function mayLogOut(): Promise<boolean> {
  await sendHeld()
  const what = [...unsent].map((x) => x.words).join('、')
  return !what || ask(i18n.global.t('ui.leave_unrecorded', { what }), i18n.global.t('ui.logout'), true)
}

function sendAtExit(): void {
  for (const x of current()) {
    dismiss(x.toast ?? 0)
    postAtExit(x.path, x.body, x.id)
  }
}

/** Holds a user's clicks, and sends those that an earlier page has left, until the returned function is called. */
export function holdClicksOf(user: string): () => void {
  prefix = `guantong.held.${user}/`
  for (const key of Object.keys(localStorage).filter((k) => k.startsWith(prefix))) {
    const x = JSON.parse(localStorage.getItem(key)!) as Held
    held.set(x.about, x)
    x.stale = Date.now() - x.due > STALE_MS
    if (x.stale) { unsent.add(x); continue }
    // Another open page may still undo it.
    const wait = Math.min(x.due - Date.now(), UNDO_MS)
    x.timer = setTimeout(() => { if (localStorage.getItem(key)) void deliver(x); else forget(x) }, wait)
  }
  window.addEventListener('pagehide', sendAtExit)
  beforeLogOut.add(sendHeld)
  return () => {
    beforeLogOut.delete(sendHeld)
    window.removeEventListener('pagehide', sendAtExit)
    held.forEach(endUndo)
    held.clear()
    unsent.clear()
  }
}
