import { defineStore } from 'pinia'
import { computed, watch } from 'vue'
import { useLink } from '../session/link'
import { Again } from '../wire/again'
import { WireError, all, get } from '../wire/http'
import type { Event, ID, NamedMatter, QueueKind, StoredMatter } from '../wire/types'
import { useAccount } from './account'
import { useFeed } from './feed'

const RETRY_MS = 2000
const RISKS_LIFE: QueueKind[] = ['sos', 'plea', 'casualties', 'zone', 'support']

/** A matter is over for its caller as soon as somebody ends it, even if their own duty room has yet to read that. */
const forCaller = <M extends StoredMatter>(m: M): M =>
  (m.ended_by ? { ...m, state: 'ended', ended: m.results?.at(-1)?.at } : m)

/** What the phone shows of a matter. Each word of the caller changes the rest, which isn't worth a request. */
const shownOf = (m?: StoredMatter): string =>
  JSON.stringify(m && [forCaller(m).state, m.taken_by, m.safe, m.results, m.far_names,
    m.parts.filter((p) => RISKS_LIFE.includes(p.kind))])

/** The name of the dispatcher who answers for a matter now. The site's own alarm about unread words doesn't change it. */
export function takerOf(m?: NamedMatter): string | undefined {
  const sounding = m?.parts.filter((p) => p.object === 'alert' && !p.over && !p.taken_by) ?? []
  const isTaken = m?.state === 'taken' || (m?.state === 'waiting' && sounding.every((p) => p.carrier))
  return isTaken && m.taken_by ? m.names[m.taken_by] : undefined
}

/** Returns undefined if the site has no such thing, as a node of the last release has no matters. */
const unlessMissing = <T>(request: Promise<T>): Promise<T | undefined> => request.catch((err: unknown) => {
  if (err instanceof WireError && err.fault === 'not_found') return undefined
  throw err
})

/**
 * The matters about this user's calls for help. An event only makes the phone read them again: it lacks the names, and
 * until an upgrade is confirmed only alerts and statuses have events.
 */
export const useMatters = defineStore('own-matters', () => {
  const [feed, account, link] = [useFeed(), useAccount(), useLink()]
  /** The latest first. */
  const list = computed(() => [...feed.matters.values()].sort((a, b) => b.opened - a.opened))
  const withPart = (id?: ID) => list.value.find((m) => m.parts.some((p) => p.id === id))
  const support = computed(() => list.value.find((m) => m.parts.some((p) => p.kind === 'support')))

  /** Matters and alerts that have changed. They may have ended, and then the list of open ones lacks them. */
  const changed = new Set<ID>()
  const retry = new Again(() => void refresh())
  let [busy, due] = [false, false]

  async function read(ids: ID[]): Promise<void> {
    const unit = account.unit
    const found = await unlessMissing(all<NamedMatter>('/me/matters')) ?? []
    const wereOpen = list.value.filter((m) => m.state !== 'ended').map((m) => m.id)
    for (const id of [...wereOpen, ...ids]) {
      if (found.some((m) => m.id === id || m.parts.some((p) => p.id === id))) continue
      const m = await unlessMissing(get<NamedMatter>(`/matters/${id}`))
      if (m) found.push(m)
    }
    if (unit !== account.unit) return // the phone was revoked or enrolled anew meanwhile
    for (const id of wereOpen) if (!found.some((m) => m.id === id)) feed.matters.delete(id)
    for (const m of found) feed.matters.set(m.id, forCaller(m))
    feed.saveSoon()
  }
  /** One reading at a time, so that an older answer never replaces a newer one. */
  async function refresh(id?: ID): Promise<void> {
    if (id) changed.add(id)
    due = true
    if (busy || !link.up) return
    const ids = [...changed]
    changed.clear()
    ;[busy, due] = [true, false]
    try { await read(ids) } catch {
      for (const x of ids) changed.add(x)
      retry.after(RETRY_MS)
      return
    } finally { busy = false }
    retry.done()
    if (due) await refresh()
  }

  function follow(ev: Event): void {
    if (ev.type === 'alert' && ev.data?.unit === account.unit) void refresh(ev.data.id)
    if (ev.type === 'person_status' && ev.data?.handled_by) void refresh()
    if (ev.type !== 'matter' || ev.data?.unit !== account.unit || !RISKS_LIFE.includes(ev.data.kind)) return
    if (busy || shownOf(ev.data) !== shownOf(feed.matters.get(ev.data.id))) void refresh(ev.data.id)
  }
  feed.watch(follow)
  // Thousands of phones may connect at once, so only those of callers ask.
  const isCaller = () => list.value.some((m) => m.state !== 'ended')
    || [...feed.alerts.values()].some((a) => a.unit === account.unit && a.state !== 'cleared')
    || feed.statuses.get(account.unit)?.activity === 'needs_support'
  watch(() => link.up && isCaller(), (asks) => { if (asks) void refresh() }, { immediate: true })

  return { withPart, support }
})
