import { describe, expect, it, test } from 'vitest'
import { bearing, carried, isLost, level, queued, rate, tree, urgent } from '../../src/sites/condition'
import type { SiteLink, SiteState } from '../../src/wire/types'

const site = (more: Partial<SiteState>): SiteState => ({
  site: 2, name: '县', state: 'cut_off', links: [], waiting: 0, octets: 0, queue: [0, 0, 0, 0, 0].map((count) => ({ count, octets: 0 })), acked: 0, taken: 0,
  ...more,
})
const link = (more: Partial<SiteLink>): SiteLink => ({
  node: 'a', bearer: 'vsat', remote: 'x:1', since: 1, ready: true, rate: 1, queue: [], drain_ms: 0,
  others: false, one_way: false, clear: false, ...more,
})
// A queue has one entry for each precedence, the most urgent first.
const urgentQueue = { queue: [0, 3, 0, 0, 9].map((count) => ({ count, octets: count })) }

test('a site that is cut off is an alarm only if something urgent waits for it', () => {
  expect(level(site({ state: 'reachable' }))).toBe('good')
  expect(level(site({ state: 'forwarded' }))).toBe('good')
  expect(level(site({}))).toBe('warn')
  expect(urgent(site(urgentQueue))).toBe(3)
  expect(level(site(urgentQueue))).toBe('bad')
  expect(level(site({ state: 'expelled' }))).toBe('dim')
})

test("a site is lost only after a person's declaration, until it is heard again", () => {
  const lost = { site: 2, at: 5, by: 'li', tried: ['phone' as const] }
  expect(level(site({ lost }))).toBe('bad')
  expect(level(site({ lost: { ...lost, heard: 9 } }))).toBe('warn')
  expect(isLost(site({ lost, state: 'reachable' }))).toBe(false)
})

test('a bearer is up, down, or opening', () => {
  expect(bearing(link({}))).toBe('up')
  expect(bearing(link({ ready: false }))).toBe('opening')
  expect(bearing(link({ ready: false, down: 5 }))).toBe('down')
  expect([300, 9600, 512e3, 2.5e6, 1e9].map(rate)).toEqual(['300 bit/s', '9.6 kbit/s', '512 kbit/s', '2.5 Mbit/s', '1 Gbit/s'])
  expect(queued(link({ queue: [{ count: 0, octets: 0 }, { count: 2, octets: 90, drain_ms: 7 }] }))).toEqual([{ precedence: 1, count: 2, octets: 90, drain: 7 }])
})

describe('the tree of sites', () => {
  const names = (list: SiteState[]) => tree(list).map((l) => `${l.site.site}@${l.depth}`)
  it('sorts sites by code under their parents', () => {
    expect(names([
      site({ site: 9, code: '510182', parent: 3 }), site({ site: 3, code: '510100' }), site({ site: 5, code: '510129', parent: 3 }), site({ site: 1 }),
    ])).toEqual(['3@0', '5@1', '9@1', '1@0'])
  })
  it('uses the code if no parent is named', () => {
    expect(names([
      site({ site: 1, code: '510000' }), site({ site: 7, code: '510181105' }), site({ site: 4, code: '510181' }), site({ site: 8, code: '330100' }),
    ])).toEqual(['8@0', '1@0', '4@1', '7@2'])
  })
  it('shows each once, even if parents form a circle or are missing', () => {
    expect(names([site({ site: 2, parent: 3 }), site({ site: 3, parent: 2 }), site({ site: 4, parent: 77 })])).toEqual(['4@0', '2@0', '3@1'])
  })
})

test('a waiting message shows its furthest known progress', () => {
  const hop = { site: 3, node: 'a', bearer: 'vsat', up: true, ahead: 0, arrives: 1 }
  const progress = (more: object) => carried({ site: 3, state: 'waiting', ...more })
  expect([
    progress({}),
    progress({ hops: [{ ...hop, up: false }] }),
    progress({ hops: [hop] }),
    progress({ hops: [hop], handed: 2 }),
    progress({ handed: 3 }),
    progress({ state: 'arrived', handed: 2 }),
    progress({ state: 'evicted' }),
  ]).toEqual(['held', 'planned', 'sending', 'passed', 'taken', 'arrived', 'evicted'])
})
