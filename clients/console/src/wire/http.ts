import { change } from './act'
import { deadline } from './deadline'
import { nodes } from './nodes'
import { reach } from './reach'
import type { SocketRequests } from './requests'
import type { List, Phrase } from './types'

/** A refusal by the server, or a failure to reach it (fault cut_off, reason unreachable). */
export class WireError extends Error {
  /** The refusal in both languages, if the server has worded it. */
  said?: Phrase
  /** Set if this was a press's change, and no answer came. `safe`: pressing again can't do anything twice. */
  repeat?: 'safe' | 'unsafe'
  constructor(readonly fault: string, readonly reason: string, readonly detail = '', readonly status = 0, readonly retryAfter = 0) {
    super(`${fault}: ${reason}${detail ? ': ' + detail : ''}`)
  }
  /** Whether the same request may succeed later without any change. */
  get transient(): boolean {
    return this.fault === 'busy' || this.fault === 'cut_off' || (this.fault === 'broken' && this.status !== 500)
  }
  /** Whether the server may have done what was asked, without our hearing of it. */
  get unanswered(): boolean {
    return ['unreachable', 'no_answer', 'http_502', 'http_504'].includes(this.reason) && this.transient
  }
}

export const base = '/api/v1'

let onLoggedOut: () => void = () => undefined
/** Sets the handler for a session that the server no longer knows. */
export function whenLoggedOut(f: () => void): void { onLoggedOut = f }

let overSocket: SocketRequests | undefined
/** Lets JSON requests try a WebSocket first, or ends that. */
export function preferSocket(requests: SocketRequests | undefined): void { overSocket = requests }

async function errorOf(res: Response): Promise<WireError> {
  const retry = Number(res.headers.get('Retry-After') ?? 0)
  try {
    const body = (await res.json()) as { error?: { fault?: string; reason?: string; detail?: string; said?: Phrase } }
    if (body.error) {
      const { fault, reason, detail, said } = body.error
      return Object.assign(new WireError(fault ?? 'broken', reason ?? 'internal', detail, res.status, retry), { said })
    }
  } catch { /* not our error format: a proxy has answered */ }
  return new WireError(res.status === 503 ? 'cut_off' : 'broken', `http_${res.status}`, '', res.status, retry)
}

/**
 * Makes one request to the current node, and aborts it if that node is given up. reach() is the window or frame
 * whose Content-Security-Policy allows the site's nodes.
 */
async function call(
  method: string, path: string, body: BodyInit | undefined, headers: Record<string, string>, timeoutMs: number, keepalive = false,
): Promise<Response> {
  const signal = deadline(timeoutMs, nodes.lost(nodes.at))
  return await reach().fetch(nodes.prefix + base + path, {
    method, body, headers: { ...headers, ...nodes.headers() }, credentials: nodes.byToken ? 'omit' : 'same-origin', cache: 'no-store', signal,
    keepalive,
  })
}

/** Whether an unanswered request may be repeated. Changes carry an ID, so the server makes them only once. */
const canRetry = (method: string, path: string, headers: Record<string, string>) =>
  method === 'GET' || 'Idempotency-Key' in headers || path === '/login'

/** Sends a request, at the next node if one doesn't answer. Throws a WireError. */
export async function send(method: string, path: string, body?: BodyInit, headers: Record<string, string> = {}, timeoutMs = 15000): Promise<Response> {
  let res: Response | undefined
  for (let nodesLeft = nodes.others + 1; !res; nodesLeft--) {
    const origin = nodes.at
    try { res = await call(method, path, body, headers, timeoutMs) } catch {
      if (nodesLeft > 1) await nodes.unanswered(origin)
      if (nodesLeft <= 1 || !canRetry(method, path, headers)) throw new WireError('cut_off', 'unreachable')
    }
  }
  if (res.ok) return res
  const err = await errorOf(res)
  if (err.status === 401 && err.reason === 'login' && path !== '/login') onLoggedOut()
  throw err
}

/** Removes the control characters in text copied from Word and terminals. The server refuses them. */
const stripControls = (_: string, value: unknown) =>
  // Line breaks become \n. Then all control characters except \n and \t are dropped.
  (typeof value === 'string' ? value.replace(/\r\n?|[\v\f]/g, '\n').replace(/[^\P{Cc}\n\t]/gu, '') : value)

/** A caller gives a key only if it stores that, as an outbox does. */
function json<T>(method: string, path: string, body?: unknown, key?: string): Promise<T> {
  const sent = body === undefined ? undefined : JSON.stringify(body, stripControls)
  if (method === 'GET' || key) return exchange<T>(method, path, sent, key)
  return change(`${method} ${path} ${sent}`, (id) => exchange<T>(method, path, sent, id), {
    makesAnew: method === 'POST',
    mayRecur: (err) => !(err instanceof WireError) || err.transient, // a refusal uses its key up
    failed(err, mayRepeat) {
      if (err instanceof WireError && err.unanswered && path !== '/login') err.repeat = mayRepeat ? 'safe' : 'unsafe'
    },
  })
}

async function exchange<T>(method: string, path: string, sent?: string, key?: string): Promise<T> {
  const headers: Record<string, string> = {}
  if (sent !== undefined) headers['Content-Type'] = 'application/json'
  if (key) headers['Idempotency-Key'] = key
  const byHTTP = () => send(method, path, sent, headers)
  const res = await (overSocket?.send({ method, path, body: sent, request: key }, byHTTP) ?? byHTTP())
  if (!res.ok) throw await errorOf(res)
  const text = await res.text().catch(() => { throw new WireError('cut_off', 'unreachable') })
  return (text ? JSON.parse(text) : undefined) as T
}

export const get = <T>(path: string): Promise<T> => json<T>('GET', path)
export const post = <T>(path: string, body: unknown = {}, key?: string): Promise<T> => json<T>('POST', path, body, key)
export const put = <T>(path: string, body: unknown, key?: string): Promise<T> => json<T>('PUT', path, body, key)
export const patch = <T>(path: string, body: unknown): Promise<T> => json<T>('PATCH', path, body)
export const del = <T>(path: string, body?: unknown): Promise<T> => json<T>('DELETE', path, body)

/** Sends a change from a page that is closing. Nobody learns whether it arrives. */
export function postAtExit(path: string, body: unknown, key: string): void {
  const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': key }
  call('POST', path, JSON.stringify(body, stripControls), headers, 15000, true).catch(() => undefined)
}

/**
 * The address of a picture, recording or file for an element. At another node the file is fetched first,
 * because elements can't send the token. The caller has to release the address.
 */
export async function source(path: string): Promise<string> {
  if (!nodes.byToken) return base + path
  return URL.createObjectURL(await (await send('GET', path, undefined, {}, 120000)).blob())
}

/** Frees an address of `source`. The browser would keep the file in memory while the page lives. */
export function release(url: string | undefined): void { if (url?.startsWith('blob:')) URL.revokeObjectURL(url) }

/** Follows a link to a file. At another node the file is fetched and passed to the browser. */
export async function follow(event: Event, path: string, name: string): Promise<void> {
  if (!nodes.byToken) return
  event.preventDefault()
  save(await source(path), name)
}

/** Saves the file at an address, and frees the address if the file is in memory. */
export function save(url: string, name: string): void {
  const a = document.createElement('a')
  a.href = url
  a.download = name
  a.click()
  setTimeout(() => release(url), 60000)
}

/** Builds a query string from the values that are set. */
export function query(q: Record<string, string | number | boolean | undefined>): string {
  const p = new URLSearchParams()
  for (const [k, v] of Object.entries(q)) if (v !== undefined && v !== '') p.set(k, String(v))
  const s = p.toString()
  return s ? '?' + s : ''
}

/** Reads a list to its end. A caller that shows only the beginning says after how many items it may stop. */
export async function all<T>(path: string, max = Infinity): Promise<T[]> {
  const out: T[] = []
  let next: string | undefined
  do {
    const sep = path.includes('?') ? '&' : '?'
    const page = await get<List<T> | T[]>(next ? `${path}${sep}cursor=${encodeURIComponent(next)}` : path)
    if (Array.isArray(page)) return page
    out.push(...(page.items ?? []))
    next = page.next
  } while (next && out.length < max)
  return out
}
