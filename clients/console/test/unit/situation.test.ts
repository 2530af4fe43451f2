import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createPinia, setActivePinia } from 'pinia'
import { createApp, nextTick } from 'vue'
import { i18n } from '../../src/i18n'
import { arrange } from '../../src/situation/board'
import { follow, secretOf } from '../../src/situation/feed'
import { fit } from '../../src/situation/room'
import SituationScreen from '../../src/situation/SituationScreen.vue'
import { cellOf, linkCell, pageOf } from '../../src/situation/table'
import type { QueuePart, Situation, SituationItem, SituationMatter } from '../../src/wire/types'
import { detail, since, title } from '../../src/situation/words'
import { now } from '../../src/ui/time'
import { nodes } from '../../src/wire/nodes'
import { sheet } from '../mock/situation'

const noon = Date.parse('2026-08-12T04:00:00Z') // 12:00 in Beijing
const situation = (items: SituationItem[], more: Partial<Situation> = {}): Situation => {
  const counts: Situation['counts'] = {}
  for (const x of items) counts[x.kind] = (counts[x.kind] ?? 0) + 1
  return { site: '江州市', node: 'a', version: '1', time: noon, nodes: [], items, counts, ...queued([]), ...more }
}
const matter = (id: string, more: Partial<QueuePart> = {}): SituationMatter =>
  ({ id, lead: { kind: 'sos', object: 'alert', key: id, who: id, since: noon - 65e3, stage: 0, ...more } })
const queued = (items: SituationMatter[], lives = 0, total = items.length) => ({ queue: { items, lives, total } })
const alert = (id: string): SituationItem => ({ kind: 'alert', id, state: 'raised', who: id, since: noon - 65e3 })

let respond: (url: string) => Response | Promise<Response>
let requests: { url: string; bearer: string | null }[]
const fault = (status: number, reason: string) => new Response(JSON.stringify({ error: { fault: 'not_allowed', reason } }), { status })
const ok = (s: Situation) => new Response(JSON.stringify(s))
beforeEach(() => {
  vi.useFakeTimers()
  setActivePinia(createPinia())
  requests = []
  nodes.at = nodes.home
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    requests.push({ url, bearer: new Headers(init.headers).get('Authorization') })
    return await respond(url)
  })
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals(); nodes.token = ''; nodes.at = nodes.home; localStorage.clear() })

it("keeps the server's order, is red only for untaken lives, and counts the rows that don't fit", () => {
  const board = arrange(situation([alert('new')], queued([
    matter('new'), matter('taken', { taken_by: '郑庆丰' }), matter('4', { kind: 'dark_site', object: 'site' }),
  ], 1, 61)))
  expect(board.urgent.rows.map((m) => [m.id, m.tone])).toEqual([['new', 'life'], ['taken', 'taken'], ['4', 'waiting']])
  expect(board.urgent.rows[1].line).toBe('郑庆丰 已接手')
  expect([board.level, board.away.total]).toEqual(['bad', 0])
  expect(fit(board.urgent, 3)).toEqual({ shown: board.urgent.rows.slice(0, 2), more: 59 })
  expect(fit({ rows: [1, 2, 3], total: 3 }, 3)).toEqual({ shown: [1, 2, 3], more: 0 })
})

it('says as the desk does that a matter has ended elsewhere, and who handles a report below', () => {
  const { rows } = arrange(situation([], queued([
    { ...matter('over', { taken_by: '古市镇 周敏' }), ended_by: '古市镇 周敏' },
    { ...matter('r', { kind: 'casualties', object: 'report', who: '' }), below: [{ by: '古市镇 周敏' }] },
  ]))).urgent
  expect(rows.map((m) => [m.tone, m.line])).toEqual([['waiting', '古市镇 周敏 已结束'], ['life', '古市镇 周敏 处置中']])
})

it('shows an order or an incident once: in its row of the queue, or else beside it', () => {
  const board = arrange(situation([
    { kind: 'order', id: 'o', state: 'waiting', count: 2, of: 9, figures: { moved: 35 } },
    { kind: 'incident', id: 'slide', who: '滑坡', figures: { dead: 1 } }, { kind: 'incident', id: 'fire', who: '起火' },
  ], queued([
    matter('r', { kind: 'casualties', object: 'report', incident: 'slide', who: '后山村', words: '滑坡' }),
    matter('o', { kind: 'order', object: 'order', who: '', words: '立即转移' }),
  ])))
  expect(board.urgent.rows.map((m) => `${m.title} / ${m.line}`))
    .toEqual(['伤亡报告 · 滑坡 / 后山村 · 死亡 1', '撤离令 / 立即转移 · 9 人中 2 人未确认 · 转移 35'])
  expect([board.incidents.rows.map((x) => x.text), board.incidents.total, board.away.total]).toEqual([['起火'], 1, 0])
})

it('keeps an incident in sight when the queue has no room for its deadline', () => {
  const s = situation([{ kind: 'incident', id: 'slide', who: '滑坡', figures: { dead: 1 } }], queued([
    matter('a'), matter('b'), matter('slide', { kind: 'deadline', object: 'incident', incident: 'slide' }),
  ]))
  expect([3, 2].map((urgent) => arrange(s, { urgent, names: 3 }).incidents.total)).toEqual([0, 1])
})

it('words each link as the desk does, and tells of a broken one only once', () => {
  const night = sheet(3)
  expect(night.table.rows.map((row) => linkCell(row, night))).toEqual([
    { text: '仅文字 · 北斗', tone: 'late' }, { text: expect.stringMatching(/^中断 \d+/) as string, tone: 'late' },
    { text: '视频可通', tone: 'quiet' }, { text: '上级：视频可通', tone: 'quiet' },
  ])
  expect(linkCell({ ...night.table.rows[2], cut_below: 2, delayed: true }, night))
    .toEqual({ text: '视频可通 · 下级 2 处中断', tone: 'late' })
  const broken = [1, 3, 99].map((n): SituationItem => ({ kind: 'link', id: `${n}/a/internet/`, who: `站${n}` }))
  expect(arrange(situation(broken, night)).away.rows.map((x) => x.id)).toEqual(['link99/a/internet/'])
})

it('never shows an unknown figure as 0, and marks a late one', () => {
  const figures = {
    moved: { count: 86, at: noon - 38 * 60e3, late: true }, to_move: { count: 120, at_least: true },
    dead: { count: 0, at: noon - 3 * 3600e3 }, calls: { count: 2, at: noon - 60e3 },
  }
  const row = { figures, untaken: 1 }
  expect(cellOf(row, 'moved', noon)).toEqual({ text: '86', of: '/≥120', age: '38分前*', tone: 'late' })
  expect(cellOf(row, 'moved', noon, true).age).toBe('11:22*')
  expect(cellOf(row, 'dead', noon)).toMatchObject({ text: '0', age: '3小时前' })
  expect([row, { figures }].map((x) => cellOf(x, 'calls', noon).tone)).toEqual(['life', undefined])
  expect([row, { figures, delayed: true }].map((x) => cellOf(x, 'trapped', noon).text)).toEqual(['–', '?'])
})

it("says on the screen and on paper that a table is an exercise's", async () => {
  localStorage.setItem('guantong.situation', 'secret')
  document.body.innerHTML = '<div id="app"></div>'
  const night = sheet(3)
  respond = () => ok(situation([], { ...night, exercise: '防台', table: { ...night.table, exercise: '防台' } }))
  const app = createApp(SituationScreen).use(i18n)
  app.mount('#app')
  await vi.advanceTimersByTimeAsync(100)
  const textOf = (selector: string) => document.querySelector(selector)?.textContent
  expect(textOf('[data-testid=total-moved]')).toBe('≥1400')
  expect(textOf('[data-testid=table] th')).toContain('演练')
  expect(textOf('[data-testid=table-sheet] h1')).toContain('演练')
  app.unmount()
})

it('shows every row of a long table in its turn, and the worst always', () => {
  expect([0, 1, 2].map((turn) => pageOf([1, 2, 3, 4, 5], 4, turn).rows)).toEqual([[1, 2, 3, 4], [1, 5], [1, 2, 3, 4]])
  expect(pageOf([1, 2], 4, 7)).toEqual({ rows: [1, 2], page: 1, pages: 1 })
})

it('is calm while somebody talks, but not while anything is broken or in hand', () => {
  const levelOf = (items: SituationItem[], more = {}) => arrange(situation(items, more)).level
  expect(levelOf([{ kind: 'talk', id: 'b' }, { kind: 'person', id: '10001' }])).toBe('good')
  expect(levelOf([{ kind: 'node', id: 'b', state: 'unreachable' }])).toBe('warn')
  expect(levelOf([{ kind: 'incident', id: 'i', state: '1' }])).toBe('warn')
  expect(levelOf([], queued([matter('taken', { taken_by: '郑庆丰' })]))).toBe('warn')
})

it('describes items in plain words, with Beijing time', () => {
  expect(title({ kind: 'site', id: '3', state: 'lost', who: '白沙镇' })).toBe('白沙镇 失联')
  expect(title({ kind: 'node', id: 'b', state: 'unreachable', who: 'b' })).toBe('节点 b 联系不上')
  expect(title({ kind: 'trouble', id: 'b/x', state: 'on_battery', where: 'b' })).toBe('节点 b：市电中断，电池供电')
  expect(title({ kind: 'gateway', id: 'g', state: 'faulty', who: '车载台', what: 'something new' })).toBe('网关 车载台：故障')
  expect([since(noon - 3600e3, noon), since(noon - 86400e3, noon)]).toEqual(['11:00 起', '08-11 12:00 起'])
})

it('removes the secret from the address and keeps it for a restart', () => {
  history.replaceState(null, '', '/situation.html#abc')
  expect(secretOf(location, localStorage)).toBe('abc')
  expect(location.href).not.toContain('abc')
  expect(secretOf(location, localStorage)).toBe('abc')
})

it('shows the state, reports when it has stopped, and goes dark when the link is revoked', async () => {
  localStorage.setItem('guantong.situation', 'secret')
  document.body.innerHTML = '<div id="app"></div>'
  const advance = async (ms: number) => { await vi.advanceTimersByTimeAsync(ms); now.value += ms; await nextTick() }
  const at = (id: string) => document.querySelector(`[data-testid="${id}"]`)
  respond = () => ok(situation([], queued([matter('张伟')], 1)))
  const app = createApp(SituationScreen).use(i18n)
  app.mount('#app')
  await vi.advanceTimersByTimeAsync(100)
  expect(requests[0]).toEqual({ url: '/api/v1/situation', bearer: 'Bearer secret' })
  expect(at('urgent')?.textContent).toContain('求救 · 张伟')
  expect(at('verdict')?.textContent).toContain('待处置 1 件，1 件危急无人接手')
  respond = () => Promise.reject(new TypeError('gone'))
  await advance(5000)
  expect(at('frozen')).toBeNull()
  await advance(6000)
  expect(at('frozen')?.textContent).toContain('12:00:00')
  expect(at('urgent')?.textContent).toContain('张伟') // the last known state stays in sight
  respond = () => ok(situation([]))
  await advance(2500)
  expect([at('frozen'), at('verdict')?.textContent]).toEqual([null, '一切正常'])
  respond = () => fault(403, 'link_revoked')
  await vi.advanceTimersByTimeAsync(2500)
  expect(at('dark')?.textContent).toContain('此链接已被撤销')
  expect(document.body.textContent).not.toContain('江州市')
  app.unmount()
  const n = requests.length
  await vi.advanceTimersByTimeAsync(20000)
  expect(requests.length).toBe(n)
})

it('corrects a wrong clock, but not by network delays', async () => {
  let offsetMs = 0
  let serverTime = 0
  respond = () => ok(situation([], { time: serverTime = now.value + offsetMs }))
  const feed = follow('secret')
  for (offsetMs of [913, -913]) {
    await vi.advanceTimersByTimeAsync(2100)
    expect(now.value).not.toBe(serverTime)
  }
  offsetMs = 60e3
  await vi.advanceTimersByTimeAsync(2100)
  expect(now.value).toBeGreaterThanOrEqual(serverTime)
  feed.stop()
})

it('continues at another node, and reloads itself when possible', async () => {
  const other = 'https://b.example:8443'
  const reload = vi.fn()
  respond = () => ok(situation([], { nodes: [{ node: 'a', url: nodes.home }, { node: 'b', url: other }] }))
  const feed = follow('secret', reload)
  await vi.advanceTimersByTimeAsync(100)
  respond = (url) => (url.startsWith(other) ? ok(situation([alert('b')])) : Promise.reject(new TypeError('gone')))
  await vi.advanceTimersByTimeAsync(2500)
  expect(feed.news.value?.items[0]?.id).toBe('b')
  expect(requests.at(-1)).toEqual({ url: `${other}/api/v1/situation`, bearer: 'Bearer secret' })
  await vi.advanceTimersByTimeAsync(11 * 60e3)
  expect(reload).not.toHaveBeenCalled() // its own node doesn't answer
  respond = (url) => (url.startsWith(other) ? ok(situation([])) : new Response('page'))
  await vi.advanceTimersByTimeAsync(11 * 60e3)
  expect(reload).toHaveBeenCalledTimes(1)
  // The screen returns to its own node when the other one falls behind.
  respond = (url) => (url.startsWith(other) ? fault(503, 'behind') : ok(situation([alert('a')])))
  await vi.advanceTimersByTimeAsync(4500)
  expect(feed.news.value?.items[0]?.id).toBe('a')
  feed.stop()
  await nextTick()
})

it('does not say that all is well while a warning has missed people', () => {
  const warning: SituationItem = { kind: 'warning', id: 'w', what: '台风红色预警', count: 8, to_call: 10, overdue: 3 }
  expect([title(warning), detail(warning)]).toEqual(['台风红色预警', '3 人超时未确认 · 10 人待叫应 · 8 个接收方未送达'])
  expect(arrange(situation([warning]))).toMatchObject({ level: 'warn', away: { total: 1 } })
})

it("tells an exercise's rows from real ones", () => {
  const s = situation([], { exercise: '防台', ...queued([matter('real'), matter('played', { exercise: '防台' })]) })
  expect(arrange(s).urgent.rows.map((m) => m.exercise ?? m.marks?.[0].text)).toEqual(['非演练', '防台'])
})

it('reloads itself soon after a node was added', async () => {
  const [reload, list] = [vi.fn(), [{ node: 'a', url: nodes.home }]]
  respond = () => ok(situation([], { nodes: list }))
  const feed = follow('secret', reload)
  await vi.advanceTimersByTimeAsync(20e3)
  list.push({ node: 'b', url: 'https://b.example:8443' })
  await vi.advanceTimersByTimeAsync(3000)
  expect(reload).toHaveBeenCalledTimes(1)
  feed.stop()
})
