import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it, vi } from 'vitest'
import { useCalls } from '../../src/calls/store'
import { currentName } from '../../src/frame/menu'
import { parts, showHealth } from '../../src/health/address'
import ProblemList from '../../src/health/ProblemList.vue'
import { linkOf, linksOf } from '../../src/links/link'
import LinksPanel from '../../src/links/LinksPanel.vue'
import { useDarkSiteRow } from '../../src/links/dark_row'
import { usePeople } from '../../src/people/store'
import { useQueue } from '../../src/queue/store'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { useSites } from '../../src/sites/store'
import { useStatusMatters } from '../../src/status/matters'
import { useStatus } from '../../src/status/store'
import { now } from '../../src/ui/time'
import type { SiteLink, SiteState } from '../../src/wire/types'
import { at, rowsOf, show } from './page'
import { view } from '../../src/ui/view'

const fibre = { bearer: 'internet', ready: true, frames: true, rate: 1e7, drain_ms: 0 } as SiteLink
const broken = { ...fibre, ready: false, down: 1 }
const card = { bearer: 'beidou', ready: true, thin: true, rate: 10 } as SiteLink
const site = (n: number, more: Partial<SiteState> = {}) =>
  ({ site: n, name: `乡${n}`, state: 'reachable', links: [fibre], queue: [], heard: now.value - 12 * 6e4, ...more }) as SiteState
const thin = site(3, { thin: true, links: [broken, card] })
const dark = site(4, { state: 'cut_off', silence: 'not_tried', links: [broken, { ...card, ready: false }] })
const contacts = {
  duty_room: '0000-0004', people: [{ name: '王林', duty: '乡长', mobile: '0001' }],
  callers: [{ unit: 40213, name: '李梅', mobile: '0002' }],
}
const text = (zh: string) => ({ zh, en: zh })
const cut = (subject: string) =>
  ({ kind: 'site_cut_off', subject, since: 1, what: text(`乡${subject}中断`), why: text('消息在排队。'), do: text('运行 guantong site list') })

let replies: Record<string, object[] | undefined>
function logIn(...more: string[]): void {
  Object.assign(useSession(), { me: { user: { name: 'li' }, rights: ['see_status', 'talk_anywhere', ...more] } })
  useLink().up = true
}
beforeEach(() => {
  setActivePinia(createPinia())
  const lead = { kind: 'dark_site', object: 'site', key: '4', who: '乡4' }
  replies = {
    '/sites': [site(1), site(2), thin, dark], '/site-contacts': [{ site: 4, contacts }],
    '/ways': [{ site: 3, wait_ms: 125e3 }], '/problems': [cut('3'), cut('4')],
    '/queue': [{ id: 'd', lead, counts: { dark_site: 1 }, parts: [lead] }],
  }
  vi.stubGlobal('fetch', (url: string) => {
    const items = replies[url.replace(/^.*\/v1|\?.*/g, '')]
    return Promise.resolve(new Response(JSON.stringify({ items }), { status: items ? 200 : 500 }))
  })
})

it.each([
  ['video', {}], ['speech', { links: [broken, { ...fibre, bearer: 'vsat', rate: 64e3 }] }],
  ['text', { links: [{ ...fibre, frames: false }] }], ['text', thin], ['stalled', { stalled: 1 }],
  ['forwarded', { via: [2], links: [card] }], ['forwarded', { state: 'forwarded', links: [{ ...fibre, others: true }] }],
  ['one_way', { state: 'one_way', links: [{ ...fibre, one_way: true }] }],
  ['untried', dark], ['dark', { ...dark, silence: 'no_answer' }], ['lost', { ...dark, lost: {} }],
] as [string, Partial<SiteState>][])('claims no more than %s', (want, more) => {
  expect(linkOf(site(2, more)).state).toBe(want)
})

it('lists the worst first, and a parent that has cut us out', () => {
  const all = [site(1), thin, site(5, { state: 'expelled' }), site(6, { state: 'expelled', our_parent: true })]
  expect(linksOf(all).map((l) => l.site.site)).toEqual([6, 3, 1])
})

it('says without a click how each site can be reached, and calls none healthy by an old list', async () => {
  logIn()
  const hide = show(LinksPanel)
  await vi.waitFor(() => expect(at('link-3').textContent).toMatch(/仅文字.*北斗 · 消息约 2 分钟.*最近联系/), 5000)
  expect(at('link-4').textContent).toMatch(/无联系 12 分钟.*值班室0000-0004.*乡长 王林0001.*北斗（未试）、送 U 盘/)
  expect(at('links-well').textContent).toMatch(/其余 2 处\s*视频可通/)
  replies['/sites'] = undefined
  await useSites().load()
  await vi.waitFor(() => expect([at('links-well'), at('link-3')]).toEqual([null, null]))
  expect(at('link-4').textContent).toContain('0000-0004')
  hide()
})

it("dials a dark site's duty room, and knows the number of its caller", async () => {
  logIn()
  const rows = rowsOf(useDarkSiteRow)
  await useQueue().load()
  await vi.waitFor(() => expect(rows.value).toMatchObject([{ id: 'd', line: '值班室 0000-0004', next: { label: '拨打' } }]))
  const place = vi.spyOn(useCalls(), 'place').mockResolvedValue({} as never)
  await rows.value[0].next!.run()
  expect(place).toHaveBeenCalledWith({ digits: '00000004', real: true })
  expect(usePeople().mobilesOf(40213)).toEqual(['0002'])
})

it('gives each cause one row, also an unknown one, and none to upkeep or to a link', () => {
  logIn()
  const faults = [{ kind: 'link', id: '3/a/vsat' }, { kind: 'site', id: '4' }]
  Object.assign(useStatus(), { status: { degraded: ['on_battery', 'battery_low', 'disk_low', 'site_cut_off', 'novel'], faults } })
  expect(useStatusMatters().rows().filter((m) => m.rank !== 'desk').map((m) => m.title)).toEqual(['电池即将耗尽', '系统降级：degraded_novel'])
})

it.each([[[], '请通知运维。'], [['admin_objects'], '运行 guantong site list']])('says one cause once, to %j', async (rights, remedy) => {
  logIn(...rights)
  const hide = show(ProblemList)
  await vi.waitFor(() => expect(document.querySelectorAll('h3')).toHaveLength(2))
  expect([...document.querySelectorAll('article p')].map((p) => p.textContent)).toEqual([`消息在排队。 ${remedy}`])
  hide()
})

it.each(parts)('shows the health page at #%s', (part) => {
  showHealth(part)
  expect(currentName.value).toBe('health')
})

it.each([['checkup', 'reachability'], ['reachability', 'reachability'], ['plot', 'dispatch']])(
  'keeps the address #%s', (address, name) => {
    view.value = address
    expect(currentName.value).toBe(name)
  })
