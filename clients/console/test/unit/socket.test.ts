// @vitest-environment node
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import WS from 'ws'
import type { Incoming } from '../../src/wire/socket'
import { Nodes } from '../../src/wire/nodes'
import { Socket } from '../../src/wire/socket'
import { Mock } from '../mock/server'

describe('the socket against a server', () => {
  let mock: Mock
  let socket: Socket
  let nodes: Nodes
  let after = -1
  const received: Incoming[] = []
  const downReasons: string[] = []
  let ups = 0

  beforeEach(async () => {
    mock = new Mock()
    const url = await mock.listen()
    const res = await fetch(url + '/api/v1/login', { method: 'POST', body: JSON.stringify({ user: 'admin', password: 'secret' }) })
    const cookie = res.headers.get('set-cookie')!.split(';')[0]
    vi.stubGlobal('WebSocket', class extends WS { constructor(u: string) { super(u, { headers: { cookie, origin: url } }) } })
    received.length = downReasons.length = ups = 0
    after = -1
    await new Promise((up) => {
      socket = new Socket({
        hello: () => ({ after, client: 'test' }), message: (m) => received.push(m), up: () => up(++ups),
        down: (r) => downReasons.push(r),
      }, nodes = new Nodes(url))
      socket.start()
    })
  })
  afterEach(async () => { socket.stop(); vi.unstubAllGlobals(); await mock.close() })
  const events = () => received.filter((m) => m.t === 'event').map((m) => m.seq)

  it('says hello first and matches answers to requests', async () => {
    expect(mock.live.received[0]).toMatchObject({ t: 'hello', after: -1 })
    const reply = await socket.ask('join', { talk: '10001' })
    expect(reply).toMatchObject({ t: 'joined', talk: '10001' })
    await expect(socket.ask('nonsense')).rejects.toMatchObject({ fault: 'bad_request', reason: 'unknown_type' })
  })
  it('can send only an offer before the welcome', async () => {
    const order: string[] = []
    let answer: Promise<Incoming> | undefined
    const sdp = 'm=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=mid:0\r\na=rtpmap:111 opus/48000/2\r\n'
    const greeted = () => { order.push('greeted', `join ${socket.tell('join', { talk: '10001' })}`); answer = socket.ask('offer', { sdp }) }
    socket.stop()
    socket = new Socket({
      hello: () => ({ after, client: 'test' }), message: (m) => order.push(m.t), greeted, up: () => order.push('up'), down: () => undefined,
    }, new Nodes(mock.url))
    socket.start()
    await vi.waitFor(() => expect(answer).toBeDefined())
    expect(await answer).toMatchObject({ t: 'answer' })
    expect(order.slice(0, 4)).toEqual(['greeted', 'join false', 'welcome', 'up'])
  })
  it('answers pings, but not each of them', async () => {
    await vi.waitFor(() => expect(mock.live.received.filter((m) => m.t === 'pong').length).toBeGreaterThanOrEqual(2), 4000)
  })
  it('reconnects after a close, and gets missed events once', async () => {
    mock.commit('group', 1, { number: 1 })
    await vi.waitFor(() => expect(events()).toEqual([101]))
    after = 101
    mock.live.dropAll()
    mock.commit('group', 2, { number: 2 })
    await vi.waitFor(() => expect(ups).toBe(2), 3000)
    await vi.waitFor(() => expect(events()).toEqual([101, 102]))
    expect(downReasons).toEqual(['closed'])
  })
  it('declares a silent server dead, and reconnects', async () => {
    await vi.waitFor(() => expect(mock.live.received.some((m) => m.t === 'pong')).toBe(true))
    mock.live.beats = false
    await vi.waitFor(() => expect(downReasons).toEqual(['heartbeat']), 5000)
    mock.live.beats = true
    await vi.waitFor(() => expect(ups).toBe(2), 3000)
  })
  it('returns from a node that the browser blocks', async () => {
    const [RealWebSocket, home] = [globalThis.WebSocket, socket.origin]
    vi.stubGlobal('WebSocket', class { constructor(u: string) {
      if (!u.startsWith(home.replace('http', 'ws'))) throw new Error('NS_ERROR_CONTENT_BLOCKED')
      return new RealWebSocket(u)
    } })
    nodes.token = 'x'
    nodes.learn([{ node: 'node-1', url: home }, { node: 'node-2', url: 'http://127.0.0.1:1' }])
    mock.live.dropAll()
    await vi.waitFor(() => expect(ups).toBe(2), 5000)
    expect(downReasons).toEqual(['closed', 'blocked'])
  })
  it("opens no more WebSockets while the node doesn't answer", async () => {
    const [RealWebSocket, realFetch] = [globalThis.WebSocket, globalThis.fetch]
    let [opened, fetches] = [0, 0]
    vi.stubGlobal('WebSocket', class { constructor() { opened++; throw new Error('refused') } })
    vi.stubGlobal('fetch', () => { fetches++; return Promise.reject(new TypeError('refused')) })
    mock.live.dropAll()
    await vi.waitFor(() => expect(fetches).toBe(3), 5000)
    expect(opened).toBe(1)
    vi.stubGlobal('WebSocket', RealWebSocket)
    vi.stubGlobal('fetch', realFetch)
    await vi.waitFor(() => expect(ups).toBe(2), 5000)
  })
  it('rejects requests without a link', async () => {
    socket.stop()
    expect(socket.tell('release', { talks: [] })).toBe(false)
    await expect(socket.ask('join', { talk: '1' })).rejects.toMatchObject({ fault: 'cut_off' })
  })
})
