import { ref, shallowRef } from 'vue'
import { deadline } from '../wire/deadline'
import { WireError, send } from '../wire/http'
import { nodes } from '../wire/nodes'
import { now, setServerTime } from '../ui/time'
import type { Situation } from '../wire/types'

// Polls the data of the situation screen, which has no login. Its "link" is a URL with a secret that grants
// access, not a network connection.

const POLL_MS = 2000
/** A node that hasn't answered by then is left for the next one. */
const TIMEOUT_MS = 4000
/** How long a screen without a valid link waits before it tries again. */
const INVALID_LINK_RETRY_MS = 5000
/** The minimum time between reloads, which bring a new version or return to the page's own node. */
const MIN_RELOAD_MS = 10 * 60000
/**
 * A new node causes an earlier reload, because the page's content policy allows that node only afterwards.
 */
const NEW_NODE_RELOAD_MS = 15000
/** Smaller differences of the clock aren't corrected: network delays vary, and the seconds would jump. */
const SKEW_MS = 2000
const STORAGE_KEY = 'guantong.situation'

/**
 * The link's secret. It is removed from the address, where everybody in the room could read it, and kept in
 * this browser, so that the screen works again after a restart.
 */
export function secretOf(address: Location, store: Pick<Storage, 'getItem' | 'setItem'>): string {
  const given = address.hash.slice(1)
  try {
    if (!given) return store.getItem(STORAGE_KEY) ?? ''
    store.setItem(STORAGE_KEY, given)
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
  /** The page's version and the URLs of the nodes that its content policy allows, joined by spaces. */
  let versionAndNodesAtLoad = ''
  let reloadTriedAt = performance.now()
  /** -1 once stopped. */
  let timer = 0
  nodes.token = secret

  /** Fetches the situation once, and returns the delay until the next poll. */
  async function poll(): Promise<number> {
    const polledNode = nodes.at
    try {
      const s = await (await send('GET', '/situation', undefined, {}, TIMEOUT_MS)).json() as Situation
      if (Math.abs(s.time - now.value) > SKEW_MS) setServerTime(s.time)
      nodes.learn(s.nodes)
      news.value = s
      heard.value = performance.now()
      dark.value = ''
      const versionAndNodes = [s.version, ...s.nodes.map((n) => n.url).sort()].join(' ')
      versionAndNodesAtLoad ||= versionAndNodes
      const nodeAdded = s.nodes.some((n) => !versionAndNodesAtLoad.split(' ').includes(n.url))
      await reloadIfNeeded(versionAndNodes !== versionAndNodesAtLoad, nodeAdded ? NEW_NODE_RELOAD_MS : MIN_RELOAD_MS)
    } catch (err) {
      const reason = err instanceof WireError ? err.reason : ''
      if (reason === 'behind') nodes.leave(polledNode) // this node's record lags, so try the next one
      const linkInvalid = reason.startsWith('link_')
      if (!linkInvalid) return POLL_MS
      dark.value = reason
      news.value = undefined
      return INVALID_LINK_RETRY_MS
    }
    return POLL_MS
  }
  /** Reloads the page if it is outdated or uses another node, but only if its own node answers. */
  async function reloadIfNeeded(outdated: boolean, interval: number): Promise<void> {
    if ((!outdated && !nodes.away) || performance.now() - reloadTriedAt < interval) return
    reloadTriedAt = performance.now()
    const reachable = await fetch(location.pathname, { cache: 'no-store', signal: deadline(TIMEOUT_MS) }).then((r) => r.ok, () => false)
    if (reachable) reload()
  }
  const loop = async () => {
    const wait = await poll()
    if (timer >= 0) timer = window.setTimeout(() => void loop(), wait)
  }
  if (secret) void loop()
  else dark.value = 'link_missing'
  return { news, heard, dark, stop: () => { clearTimeout(timer); timer = -1 } }
}
