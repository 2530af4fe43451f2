import { createPinia } from 'pinia'
import { expect, it } from 'vitest'
import { type Component, createApp } from 'vue'
import { i18n } from '../../src/i18n'
import { shownState } from '../../src/map/marker'
import { useFeed } from '../../src/phone/feed'
import SentMarks from '../../src/phone/SentMarks.vue'
import { backlog, level } from '../../src/sites/condition'
import SiteRow from '../../src/sites/SiteRow.vue'
import type { SiteLink, SiteState, ThinLine } from '../../src/wire/types'

const queue = [0, 3, 0, 0, 9].map((count) => ({ count, octets: count }))
const card = { node: 'a', bearer: 'beidou', thin: true, ready: true, since: 1, rate: 10, queue } as SiteLink
const site = (more: Partial<SiteState> = {}): SiteState => ({
  site: 2, name: '乙镇', state: 'reachable', thin: true, links: [card], waiting: 40, octets: 900, queue,
  acked: 1, taken: 1, ...more,
})
function textOf(component: Component, props: Record<string, unknown>, pinia = createPinia()): string {
  const root = document.createElement('div')
  createApp(component, props).use(pinia).use(i18n).mount(root)
  return root.textContent ?? ''
}
const row = (s: SiteState, line?: ThinLine) => textOf(SiteRow, { site: s, depth: 0, open: true, line })

it('says that only a thin link is left, and claims no time of contact for it', () => {
  expect(level(site())).toBe('warn')
  expect(row(site())).toMatch(/已试通.*仅窄带可达/s)
})

it.each(['by_files', 'not_tried'] as const)("doesn't show a site that is %s as cut off, unless lost", (silence) => {
  const s = site({ state: 'cut_off', silence, links: [] })
  expect([level(s), shownState(s)]).toEqual(['warn', 'unknown'])
  expect(row(s)).not.toContain('通信中断')
  s.lost = { site: 2, at: 5, by: 'li', tried: ['phone'] }
  expect([level(s), shownState(s)]).toEqual(['bad', 'cut_off'])
})

it('shows no empty release', () => { expect(row(site({ cluster_version: 11 }))).toMatch(/[^（]集群版本 11/) })

it('denies a direct link only if there is none', () => {
  expect(row(site({ state: 'forwarded', links: [{ ...card, ready: false }] }))).not.toContain('没有直达链路')
  expect(row(site({ state: 'forwarded', links: [] }))).toContain('没有直达链路')
})

it('has one count of what waits', () => {
  const line = { items: [{ site: 2, precedence: 'flash' }, { site: 3, precedence: 'flash' }] } as ThinLine
  expect(row(site(), line).match(/待传 \d+/g)).toEqual(['待传 1'])
  expect(row(site(), { items: [] })).not.toContain('全部送达')
  expect(backlog(site({ thin: false }), line)).toEqual([0, 3, 0, 0, 37])
})

it('tells the sender that a postponed text waits for the network', () => {
  const awaited = [{ site: 2, name: '乙镇', postponed: true }]
  const summary = { people: { waiting: 1 }, sites: { waiting: 1 }, unreached: [], awaited }
  expect(textOf(SentMarks, { summary })).toMatch(/乙镇还没有收到.*网络恢复后发往：乙镇/s)
})

it('tells a village head in words that the county lacks a text, without a green tick', () => {
  const pinia = createPinia()
  useFeed(pinia).site = { name: '古市镇', teamHidden: false }
  const summary = { people: { delivered: 1 }, sites: { waiting: 1 }, unreached: [], awaited: [{ site: 1, name: '松阳县' }] }
  expect(textOf(SentMarks, { summary }, pinia)).toBe('古市镇已收到。松阳县还没有收到。')
  expect(textOf(SentMarks, { summary: { ...summary, sites: { delivered: 1 }, awaited: [] } })).toContain('已送达 1')
})
