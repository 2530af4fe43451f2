import { BEAT_MS, Heartbeat, LOOK_MS, Lapses, afterListening, isVisible } from './heartbeat'
import { WireError, base, preferSocket } from './http'
import type { Nodes } from './nodes'
import { nodes as siteNodes } from './nodes'
import { answers as answersByHTTP, reach } from './reach'
import { SocketRequests } from './requests'

/** A message from the server. t: its type. re: the ID of the request that it answers. */
/** A node ends a connection so when its events begin anew, as when its quorum returns. */
const EVENTS_LOST = 'events_lost'

export interface Incoming { t: string; re?: number; error?: { fault: string; reason: string; detail?: string }; [k: string]: unknown }
type Handler = (msg: Incoming) => void
interface Waiting { resolve: (m: Incoming) => void; reject: (e: Error) => void; cancel: () => void }

export interface Hooks {
  hello(): Record<string, unknown>
  /** Further query parameters for the next connection, each after an `&`. */
  options?(): string
  /** Whether the next attempt may be put off for the sake of others. */
  canWait?(): boolean
  message: Handler
  /** The hello is sent, and the welcome hasn't arrived yet. */
  greeted?(): void
  up(): void
  down(reason: string): void
}

const BACKOFF = [0, 100, 250, 500, 1000, 2000]
const REQUEST_MS = 5000
/** The minimum time between answers to pings. */
const MIN_PONG_GAP_MS = 1500
/** An attempt without a welcome by then is given up. */
const WELCOME_MS = 4000
/** The same, if there is another node to try. */
const FAILOVER_WELCOME_MS = 1500
/** The limit for slow links. */
const MAX_WELCOME_MS = 8000

/** The wait before attempt n. The random part keeps consoles from returning all at once. */
export function backoff(attempt: number, random = Math.random()): number {
  const step = BACKOFF[Math.min(attempt, BACKOFF.length - 1)]
  return step * (0.75 + random / 2)
}

/**
 * The timeout of a connection attempt. It doubles after each round in which no node has answered, because four
 * round trips over a satellite take longer than FAILOVER_WELCOME_MS. `others` counts the other nodes.
 */
export function patience(attempt: number, others: number): number {
  return Math.min((others ? FAILOVER_WELCOME_MS : WELCOME_MS) * 2 ** Math.floor(attempt / (others + 1)), MAX_WELCOME_MS)
}

/**
 * The WebSocket of a session. It says hello, checks the heartbeat, matches answers to requests, and
 * reconnects until stop(). It is up from the server's welcome on.
 */
export class Socket {
  private ws?: WebSocket
  private waiting = new Map<number, Waiting>()
  private nextID = 1
  private attempt = 0
  private heartbeatTimer?: ReturnType<typeof setInterval>
  private retry?: ReturnType<typeof setTimeout>
  private cancelGivingUp?: () => void
  /** The time over which the node has asked a crowd to scatter its attempts, and whether ours is waiting so. */
  private spreadMs = 0
  private yielding = false
  private running = false
  private welcomed = false
  private lastPongAt = -Infinity
  /** The pending check whether a node answers by HTTP. */
  private pendingProbe?: object
  private beat?: Heartbeat
  private lapses = new Lapses()
  /** The ping interval requested with `pace`, or 0. */
  private requestedPingMs = 0
  /** The same when the hello was sent. It may change before the welcome. */
  private helloPingMs = 0

  /** The current node, or the one being tried. */
  origin = ''

  constructor(private hooks: Hooks, private nodes: Nodes = siteNodes) {}

  start(): void { this.running = true; this.attempt = 0; this.connect() }

  stop(): void {
    this.running = false
    this.pendingProbe = undefined
    clearTimeout(this.retry)
    this.drop('stopped')
  }

  /** The user needs the link now, so this phone no longer waits for the crowd. */
  stopYielding(): void {
    if (this.welcomed) return
    if (this.yielding) this.hurry()
    this.spreadMs = 0
    this.yielding = false
  }

  /** Tries again at once, because the network is said to be back. */
  hurry(): void {
    if (!this.running || this.ws) return
    clearTimeout(this.retry)
    this.pendingProbe = undefined
    this.attempt = 0
    this.connect()
  }

  /**
   * Asks the server to ping only so often, in ms; 0 is the usual pace. An idle phone saves its battery, but
   * notices a dead link later.
   */
  pace(ms: number): void {
    if (ms === this.requestedPingMs) return
    this.requestedPingMs = ms
    this.sendPace()
  }
  private sendPace(): void {
    if (this.tell('pace', { ms: this.requestedPingMs || BEAT_MS })) this.beat?.follow(this.requestedPingMs, performance.now())
  }

  /**
   * Sends without waiting for an answer. Returns false without a link. An SDP offer may directly follow the
   * hello, so that speech is back sooner.
   */
  tell(t: string, fields: Record<string, unknown> = {}): boolean {
    const tooEarly = !this.welcomed && t !== 'offer'
    if (tooEarly || this.ws?.readyState !== WebSocket.OPEN) return false
    this.ws.send(JSON.stringify({ t, ...fields }))
    return true
  }

  ask(t: string, fields: Record<string, unknown> = {}, ms = REQUEST_MS): Promise<Incoming> {
    const id = this.nextID++
    return new Promise((resolve, reject) => {
      if (!this.tell(t, { ...fields, id })) { reject(new WireError('cut_off', 'unreachable')); return }
      this.waiting.set(id, { resolve, reject, cancel: this.failAfter(id, ms) })
    })
  }

  private failAfter(id: number, ms: number): () => void {
    return afterListening(ms, () => {
      this.waiting.get(id)?.reject(new WireError('cut_off', 'no_answer'))
      this.waiting.delete(id)
    })
  }

  private awaitWelcome(ws: WebSocket, ms: number): void {
    this.cancelGivingUp?.()
    this.cancelGivingUp = afterListening(ms, () => { if (!this.welcomed && this.ws === ws) this.drop('no_welcome') })
  }

  /** A busy node has queued this connection. A new one would start at the end of the queue. */
  private awaitTurn(ws: WebSocket, ms: number, beat: Heartbeat): void {
    this.awaitWelcome(ws, ms)
    beat.hear(performance.now() + ms)
    for (const [id, w] of this.waiting) {
      w.cancel()
      w.cancel = this.failAfter(id, ms + REQUEST_MS)
    }
  }

  /**
   * Firefox delays WebSockets by up to a minute to an address where several have failed. After a round of
   * failures, none is opened before the node has answered by HTTP.
   */
  private async reconnect(): Promise<void> {
    const probe = {} // its identity shows whether this attempt was stopped or replaced meanwhile
    this.pendingProbe = probe
    this.origin = this.nodes.at
    // In a crowd that check would double the node's TLS handshakes.
    const firstRound = this.attempt <= this.nodes.others + (this.yielding ? 3 : 1)
    const worthTrying = firstRound || await answersByHTTP(this.origin, patience(this.attempt, this.nodes.others))
    if (this.pendingProbe !== probe) return
    if (worthTrying) this.connect()
    else this.tryNext('no_answer')
  }

  private connect(): void {
    // gather: the server combines thousands of locations into one message a second.
    const to = this.nodes.socket(`${base}/ws?gather=1${this.hooks.options?.() ?? ''}`)
    this.origin = this.nodes.at
    let ws: WebSocket
    // reach() is the window or frame whose content policy allows the site's nodes.
    // Firefox throws if the content policy doesn't name the node; other browsers close the WebSocket.
    try {
      ws = new (reach().WebSocket)(to.url, to.protocols)
    } catch {
      this.retry = setTimeout(() => this.tryNext('blocked'))
      return
    }
    this.ws = ws
    this.welcomed = false
    this.lastPongAt = -Infinity
    const beat = this.beat = new Heartbeat(performance.now())
    // If the site has one node, it gets the full time: its other address may not be reachable from here.
    const others = this.nodes.alone && !this.nodes.away ? 0 : this.nodes.others
    this.awaitWelcome(ws, patience(this.attempt, others))
    ws.onopen = () => {
      beat.hear(performance.now())
      this.helloPingMs = this.requestedPingMs
      ws.send(JSON.stringify({ t: 'hello', pace: this.requestedPingMs || undefined, ...this.hooks.hello() }))
      this.heartbeatTimer = setInterval(() => this.checkHeartbeat(beat), LOOK_MS)
      this.hooks.greeted?.()
    }
    ws.onmessage = (e: MessageEvent<string>) => {
      if (this.ws !== ws) return
      beat.hear(performance.now())
      this.receive(ws, e.data, beat)
    }
    ws.onclose = () => { if (this.ws === ws) this.drop('closed') }
  }

  /** Drops the connection if the heartbeat has stopped. */
  private checkHeartbeat(beat: Heartbeat): void {
    const now = performance.now()
    if (!beat.dead(now, this.lapses.grace(now), isVisible())) return
    this.lapses.add(now)
    this.drop('heartbeat')
  }

  private receive(ws: WebSocket, text: string, beat: Heartbeat): void {
    let msg: Incoming
    try { msg = JSON.parse(text) as Incoming } catch { return }
    // A ping's `next` announces the time until the next ping.
    if (msg.t === 'ping') {
      beat.promise(msg.next)
      this.pong(ws)
      if (typeof msg.spread === 'number') this.spreadMs = msg.spread
      if (msg.seq !== undefined) this.hooks.message(msg)
      if (typeof msg.move === 'string' && this.hooks.canWait?.() && this.nodes.moveTo(msg.move)) this.drop('moved')
      return
    }
    if (msg.t === 'bye' && msg.reason === EVENTS_LOST) { this.drop(EVENTS_LOST); return }
    if (msg.t === 'wait') { this.awaitTurn(ws, Number(msg.ms), beat); return }
    if (msg.t === 'welcome') {
      this.welcomed = true
      this.spreadMs = 0
      this.attempt = 0
      this.nodes.anchor = this.origin // from now on a failed HTTP request can't make the page leave this node
      if (this.requestedPingMs || this.helloPingMs) this.sendPace()
      if (msg.requests) preferSocket(new SocketRequests((t, fields, ms) => this.ask(t, fields, ms)))
      this.hooks.message(msg)
      this.hooks.up()
      return
    }
    if (msg.re !== undefined && this.settle(msg)) return
    this.hooks.message(msg)
  }

  /** The server only needs an answer now and then, so not every ping is answered. */
  private pong(ws: WebSocket): void {
    const now = performance.now()
    if (now - this.lastPongAt < MIN_PONG_GAP_MS) return
    this.lastPongAt = now
    ws.send('{"t":"pong"}')
  }

  /** Completes the request that this message answers. Returns false if none waits for it. */
  private settle(msg: Incoming): boolean {
    const w = this.waiting.get(msg.re!)
    if (!w) return false
    this.waiting.delete(msg.re!)
    w.cancel()
    if (msg.t === 'error') w.reject(new WireError(msg.error?.fault ?? 'broken', msg.error?.reason ?? 'internal', msg.error?.detail))
    else w.resolve(msg)
    return true
  }

  private drop(reason: string): void {
    const ws = this.ws
    if (!ws) return
    this.ws = undefined
    preferSocket(undefined)
    this.welcomed = false
    clearInterval(this.heartbeatTimer)
    this.cancelGivingUp?.()
    ws.onclose = null
    ws.close()
    for (const w of this.waiting.values()) { w.cancel(); w.reject(new WireError('cut_off', 'unreachable')) }
    this.waiting.clear()
    this.tryNext(reason)
  }

  /** Tries the next node, or the same one after a pause. */
  private tryNext(reason: string): void {
    if (this.nodes.anchor === this.origin) this.nodes.anchor = ''
    // leave() switches to the next node. That needs the token, since the cookie is valid only at the page's
    // own node.
    const nodeIsWell = reason === EVENTS_LOST
    const switchedNode = this.running && !nodeIsWell && this.nodes.token !== '' && this.nodes.leave(this.origin)
    // Each other node is tried at once. There is a pause only if none has answered.
    const usual = switchedNode && this.attempt < this.nodes.others ? 0 : backoff(Math.max(0, this.attempt - this.nodes.others))
    this.yielding = this.attempt > 0 && this.spreadMs > 0 && !!this.hooks.canWait?.()
    const pause = this.yielding ? usual + Math.random() * this.spreadMs : usual
    this.attempt++
    const immediately = this.running && pause === 0
    if (immediately) void this.reconnect() // before the page spends time on drawing the lost link
    this.hooks.down(reason)
    if (this.running && !immediately) this.retry = setTimeout(() => void this.reconnect(), pause)
  }
}
