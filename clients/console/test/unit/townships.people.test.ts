import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Component } from 'vue'
import { nextTick } from 'vue'
import AdminPage from '../../src/admin/AdminPage.vue'
import MembersTab from '../../src/admin/MembersTab.vue'
import NumberPicker from '../../src/people/NumberPicker.vue'
import OrgTree from '../../src/people/OrgTree.vue'
import PeoplePage from '../../src/people/PeoplePage.vue'
import { useRecord } from '../../src/record/store'
import { findPeople } from '../../src/search/results'
import { useSession } from '../../src/session/store'
import CodeDialog from '../../src/townships/CodeDialog.vue'
import SharedGroups from '../../src/townships/SharedGroups.vue'
import { question } from '../../src/ui/ask'
import WarnedAbove from '../../src/warnings/WarnedAbove.vue'
import type { Group, Member, SiteInfo, StoredMatter, Unit } from '../../src/wire/types'
import { at, everyAt, show } from './page'

const [COUNTY, TOWNSHIP, GROUP] = [7, 8, 70001]
const [AT_COUNTY, IN_BOOK, AT_TOWNSHIP] = [70201, 20000001, 80201]
const group = { number: GROUP, name: '防汛指挥', kind: 'talk' } as Group
const requests = vi.fn<(url: string, init?: RequestInit) => Promise<Response>>()
let members: Member[]
let hide = () => {}

async function open(page: Component, props?: Record<string, unknown>): Promise<void> {
  hide = show(page, props)
  await nextTick()
}
const rows = () => [...document.querySelectorAll<HTMLElement>('tbody tr[data-testid]')].map((r) => r.dataset.testid)
const offered = () => [...document.querySelectorAll<HTMLElement>('.found > button:not([data-testid])')]

beforeEach(() => {
  setActivePinia(createPinia())
  members = []
  requests.mockReset().mockImplementation((url) =>
    Promise.resolve(Response.json({ items: /\/members(\?|$)/.test(url) ? members : [] })))
  vi.stubGlobal('fetch', requests)
  const [session, record] = [useSession(), useRecord()]
  session.site = { number: COUNTY, name: '松阳县' } as SiteInfo
  session.has = (right) => right === 'admin_objects'
  record.siteNames.set(TOWNSHIP, '古市镇')
  record.groups.set(GROUP, group)
  for (const [number, name] of [[AT_COUNTY, '巡查员'], [IN_BOOK, '电工'], [AT_TOWNSHIP, '巡查员']] as const) {
    record.units.set(number, { number, name, kind: 'person', org: '古市镇' } as Unit)
  }
})
afterEach(() => { hide(); hide = () => {} })

describe('a person whom the county and a township both list', () => {
  it('is listed and counted once for the administrator', async () => {
    await open(AdminPage)
    expect(rows()).toEqual([`units-${AT_COUNTY}`, `units-${IN_BOOK}`])
    expect(document.body.textContent).toContain('2 个人员与终端')
  })

  it('is in the address book once, and again only under the township', async () => {
    await open(PeoplePage)
    expect(rows()).toEqual([`person-${AT_COUNTY}`, `person-${IN_BOOK}`])
    expect(['org-all', 'org-古市镇'].map((id) => at(id).querySelector('.num')?.textContent)).toEqual(['2', '2'])
    at('org-其他站点/古市镇').click()
    await nextTick()
    expect(rows()).toEqual([`person-${AT_TOWNSHIP}`])
  })

  it('is found at both sites by a search', async () => {
    await open(PeoplePage)
    Object.assign(at('people-find'), { value: '巡查员' }).dispatchEvent(new Event('input'))
    await nextTick()
    expect(rows()).toEqual([`person-${AT_COUNTY}`, `person-${AT_TOWNSHIP}`])
    expect(at(`person-${AT_TOWNSHIP}`).textContent).toContain('其他站点 / 古市镇')
    expect(findPeople('xcy')).toHaveLength(2)
  })

  it('is in the desk’s tree once, with other sites folded', async () => {
    await open(OrgTree)
    expect([AT_COUNTY, AT_TOWNSHIP].map((n) => everyAt(`name-${n}`).length)).toEqual([1, 0])
    expect(at('office-其他站点').textContent).toContain('外站 1')
  })

  it.each([
    [false, ['巡查员 70201', '电工 20000001', '巡查员 80201 古市镇']], [true, ['巡查员 70201', '电工 20000001']],
  ])('is offered last, with the site, or not at all (own: %s)', async (own, want) => {
    await open(NumberPicker, { modelValue: [], kinds: ['unit'], book: true, own })
    expect(offered().map((b) => b.textContent.replace(/\s+/g, ' ').trim())).toEqual(want)
  })
})

describe('the page of members', () => {
  it('adds one person with priority 0, as the server adds many', async () => {
    await open(MembersTab)
    offered()[0].click()
    await nextTick()
    document.querySelector<HTMLElement>('button.primary')!.click()
    const sent = await vi.waitUntil(() => requests.mock.calls.find(([, init]) => init?.method === 'PUT'))
    expect(JSON.parse(sent[1]!.body as string)).toMatchObject({ unit: AT_COUNTY, priority: 0 })
  })

  it('shows the members that return with a shared group', async () => {
    await open(MembersTab)
    useRecord().groups.delete(GROUP)
    await nextTick()
    expect(document.body.textContent).toContain('已被删除或停止共享')
    expect(offered()).toEqual([])
    members = [{ group: GROUP, unit: AT_COUNTY, talk: true, priority: 0 }]
    useRecord().groups.set(GROUP, group)
    await vi.waitUntil(() => document.querySelector('tbody')?.textContent.includes('巡查员'))
  })
})

it('names a warning’s issuer at another site by name or by site, never by log-in', () => {
  const record = useRecord()
  record.people.set('duty1', AT_COUNTY)
  record.learnNames({ far_names: { 'duty2@8': '值班员' } } satisfies Partial<StoredMatter>)
  expect(['duty1@8', '@8', 'system@8', 'duty2@8', 'duty1', `@${AT_COUNTY}`].map(record.issuerOf))
    .toEqual(['古市镇', '古市镇', '古市镇', '古市镇 值班员', '巡查员', '巡查员'])
})

it('gives a township the numbers of those whom it must call itself', async () => {
  const items = [{ unit: AT_COUNTY, mobiles: ['13900000001'] }, { unit: IN_BOOK, mobiles: ['13900000002'] }]
  requests.mockImplementation((url) => Promise.resolve(Response.json(url.includes('/contacts') ? { items } : {})))
  const waiting = [{ unit: AT_COUNTY, name: '巡查员', stuck: true }, { unit: IN_BOOK, name: '电工' }]
  await open(WarnedAbove, { count: 2, waiting })
  await vi.waitUntil(() => at('warned-above').textContent.includes('巡查员 13900000001'))
  expect(at('warned-above').textContent).toMatch(/电工$/)
})

it.each([[0, '所有下级站点'], [TOWNSHIP, '古市镇']])('asks before site %d loses a group, and names it', async (site, name) => {
  const items = [{ group: GROUP, name: group.name, all: true, named: [TOWNSHIP] }]
  requests.mockImplementation((url) => Promise.resolve(Response.json(url.includes('/sharings') ? { items } : {})))
  await open(SharedGroups, { site })
  const box = await vi.waitUntil(() => at(`share-${GROUP}-${site || 'all'}`))
  Object.assign(box, { checked: false }).dispatchEvent(new Event('change'))
  expect(question.value?.text).toContain(`停止向${name}共享“防汛指挥”`)
  question.value?.answer(false)
})

it('says on the button that a new code shuts the old server out', async () => {
  await open(CodeDialog, { township: true, replaces: { site: TOWNSHIP, name: '古市镇' } })
  expect(at('code-make').textContent).toContain('停用旧服务器')
})
