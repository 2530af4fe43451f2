import type { NodeInfo } from './types'

const STORAGE_KEY = 'guantong.nodes'
/** The number of nodes to remember. */
const MAX_NODES = 8
/** The time that the heartbeat may need to declare a node dead. */
const VERDICT_MS = 1200

interface Store { getItem(key: string): string | null; setItem(key: string, value: string): void }

/**
 * Knows the site's nodes, and which one this page uses. When a node dies, the page stays loaded and continues
 * at the next one, across origins, with its session's token. It leaves a node only if that doesn't answer.
 */
export class Nodes {
  /** The origin of the current node. */
  at: string
  /** The session's token, in memory only. Cookies are sent only to the page's own node. */
  token = ''
  /** The site's incarnation. Within one, events have the same numbers at every node. */
  incarnation = 0
  /** The node of the open WebSocket. Only its heartbeat can declare this node dead, not a failed request. */
  anchor = ''
  /** Don't use the cookie: a phone's page may share a browser, and so the cookie, with somebody's console. */
  cookieless = false
  /** The other nodes that this page was able to reach when it last tried. */
  answering: string[] = []
  private list: NodeInfo[] = []
  /** The list as a node last reported it. Unlike `list`, it has no nodes from earlier reports. */
  private lastReported: NodeInfo[] = []
  /** For each origin, the controller that aborts its requests when the node is given up. */
  private aborters = new Map<string, AbortController>()

  constructor(readonly home: string, private store?: Store) {
    this.at = home
    try { this.learn(JSON.parse(store?.getItem(STORAGE_KEY) ?? '[]') as NodeInfo[]) } catch { /* not our data */ }
  }

  /** Whether the page uses another node than the one that it was loaded from. */
  get away(): boolean { return this.at !== this.home }
  /** Whether only the token identifies the session. Then a page must fetch pictures and recordings to show them. */
  get byToken(): boolean { return this.away || this.cookieless }
  /** The prefix of request paths: empty at the page's own node. */
  get prefix(): string { return this.away ? this.at : '' }
  get origins(): string[] { return [...new Set([this.at, ...this.list.map((n) => n.url), this.home])] }
  get others(): number { return this.origins.length - 1 }

  /** Whether the site has only one node. This page may know it by another address than the node reports. */
  get alone(): boolean { return this.lastReported.length === 1 && !!this.lastReported[0].node }

  /** Takes a node's list of the site's nodes. Nodes known earlier stay at the end, in case it is outdated. */
  learn(list: NodeInfo[] | undefined): void {
    // Only bare origins count, such as https://10.0.0.2:8443.
    const valid = (Array.isArray(list) ? list : []).filter((n) => typeof n?.url === 'string' && /^https?:\/\/[^/\s]+$/.test(n.url))
    if (!valid.length) return
    this.lastReported = valid
    this.list = [...valid, ...this.list.filter((n) => !valid.some((g) => g.url === n.url))].slice(0, MAX_NODES)
    try { this.store?.setItem(STORAGE_KEY, JSON.stringify(this.list)) } catch { /* no room: the list is reported again */ }
  }

  /**
   * The other nodes at which this page could continue. The current node is also excluded by its name, `node`,
   * because it can have several addresses.
   */
  besides(node: string): NodeInfo[] {
    return this.lastReported.filter((n) => n.url !== this.at && n.url !== this.home && !n.down && (!n.node || n.node !== node))
  }

  /** The node's name, as far as it is known. */
  name(origin = this.at): string { return this.list.find((n) => n.url === origin)?.node ?? new URL(origin).host }

  /** Gives up a node that didn't answer, and uses the next one. Pending requests fail at once. */
  leave(origin: string): boolean {
    if (origin !== this.at || this.others === 0) return false
    const ring = [...new Set([this.home, ...this.list.map((n) => n.url)])].sort()
    this.at = ring[(ring.indexOf(origin) + 1) % ring.length]!
    this.aborters.get(origin)?.abort()
    this.aborters.delete(origin)
    return true
  }

  /** Continues at another node that has answered this page. Pending requests go on where they are. */
  moveTo(origin: string): boolean {
    if (origin === this.at || !this.token || (origin !== this.home && !this.answering.includes(origin))) return false
    this.at = origin
    return true
  }

  /** Handles an unanswered request. With an open WebSocket, the heartbeat decides about the node. */
  async unanswered(origin: string): Promise<void> {
    if (this.anchor !== origin) { this.leave(origin); return }
    const lost = this.lost(origin)
    if (!lost.aborted) await new Promise<void>((done) => {
      const t = setTimeout(done, VERDICT_MS)
      lost.addEventListener('abort', () => { clearTimeout(t); done() })
    })
  }

  /** Aborts when a node is given up. */
  lost(origin: string): AbortSignal {
    let c = this.aborters.get(origin)
    if (!c) {
      c = new AbortController()
      this.aborters.set(origin, c)
    }
    return c.signal
  }

  /** The WebSocket's address. Always with the token, since the cookie may predate an extended log-in. */
  socket(path: string): { url: string; protocols: string[] } {
    return { url: this.at.replace(/^http/, 'ws') + path, protocols: this.token ? ['guantong', `bearer.${this.token}`] : [] }
  }

  /** The headers that a request to the node needs. */
  headers(): Record<string, string> { return this.token ? { Authorization: `Bearer ${this.token}` } : {} }
}

const browserStorage = (): Store | undefined => {
  try { return typeof localStorage === 'undefined' ? undefined : localStorage } catch { return undefined }
}
export const nodes = new Nodes(typeof location === 'undefined' ? 'http://localhost' : location.origin, browserStorage())
