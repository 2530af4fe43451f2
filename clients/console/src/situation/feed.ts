import { ref, shallowRef } from 'vue'
import { deadline } from '../wire/deadline'
import { WireError, send } from '../wire/http'
import { nodes } from '../wire/nodes'
import { now, setServerTime } from '../ui/time'
import type { Situation } from '../wire/types'

const EVERY_MS = 2000
/** A node that hasn't answered by then is left for the next one. */
const TIMEOUT_MS = 4000
/** How long a screen without a valid link waits before it tries again. */
const DARK_MS = 5000
/** The minimum time between reloads, which bring a new version or return to the page's own node. */
const RENEW_MS = 10 * 60000
/** Smaller differences of the clock aren't corrected: network delays vary, and the seconds would jump. */
const SKEW_MS = 2000
const KEPT = 'guantong.situation'

/**
 * The link's secret. It is removed from the address, where everybody in the room could read it, and kept in
 * this browser, so that the screen works again after a restart.
 */
export function secretOf(address: Location, store: Pick<Storage, 'getItem' | 'setItem'>): string {
  const given = address.hash.slice(1)
  try {
    if (!given) return store.getItem(KEPT) ?? ''
    store.setItem(KEPT, given)
    history.replaceState(null, '', address.pathname)
  } catch { /* without storage the address has to keep the secret */ }
  return given
}

/** Follows the situation while the page lives, at whichever node answers. */
export function follow(secret: string, reload: () => void = () => location.reload()) {
  const news = shallowRef<Situation>()
  /** When the last news arrived, on a clock that isn't affected by corrections of the time. */
  const heard = ref(performance.now())
  /** Why the link is no longer valid. */
  const dark = ref('')
  /** The page's version, and the nodes that its content policy allows. */
  let loaded = ''
  let renewed = performance.now()
  let timer = 0
  nodes.token = secret

  async function ask(): Promise<number> {
    const asked = nodes.at
    try {
      const s = await (await send('GET', '/situation', undefined, {}, TIMEOUT_MS)).json() as Situation
      if (Math.abs(s.time - now.value) > SKEW_MS) setServerTime(s.time)
      nodes.learn(s.nodes)
      news.value = s
      heard.value = performance.now()
      dark.value = ''
      const current = [s.version, ...s.nodes.map((n) => n.url).sort()].join(' ')
      loaded ||= current
      await renew(current !== loaded)
    } catch (err) {
      const reason = err instanceof WireError ? err.reason : ''
      if (reason === 'behind') nodes.leave(asked)
      if (!reason.startsWith('link_')) return EVERY_MS
      dark.value = reason
      news.value = undefined
      return DARK_MS
    }
    return EVERY_MS
  }
  /** Reloads the page if that helps, but only if its own node answers. */
  async function renew(newer: boolean): Promise<void> {
    if ((!newer && !nodes.away) || performance.now() - renewed < RENEW_MS) return
    renewed = performance.now()
    const there = await fetch(location.pathname, { cache: 'no-store', signal: deadline(TIMEOUT_MS) }).then((r) => r.ok, () => false)
    if (there) reload()
  }
  const loop = async () => { const wait = await ask(); if (timer >= 0) timer = window.setTimeout(() => void loop(), wait) }
  if (secret) void loop()
  else dark.value = 'link_missing'
  return { news, heard, dark, stop: () => { clearTimeout(timer); timer = -1 } }
}
