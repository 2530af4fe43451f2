// The console of a team leader who is ordered to evacuate.
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useOrderedMatters } from '../../src/groups/desk_matters'
import { useOrderRow } from '../../src/groups/order_row'
import { orderSitesInstead } from '../../src/groups/order_sites'
import { useMessages } from '../../src/messages/store'
import { WireError } from '../../src/wire/http'
import OrderDialog from '../../src/groups/OrderDialog.vue'
import { useQueue } from '../../src/queue/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { useLink } from '../../src/session/link'
import * as asking from '../../src/ui/ask'
import type { Incoming } from '../../src/wire/socket'
import type { Me, Message, RollCall, RollEntry, SiteInfo } from '../../src/wire/types'
import { at, everyAt, show, showQueue } from './page'

const order = (id: string, more: Partial<RollCall> = {}, entry: Partial<RollEntry> = {}): RollCall => ({
  id, group: 10001, lines: 1, by: 'wangfang', node: 'a', start: Date.now() - 60e3, order: `撤离 ${id}`, message: `m-${id}`,
  called: [{ unit: 10103, state: 'waiting', ...entry }], ...more,
})
const rowOf = (id: string) => document.querySelector(`[data-matter="${id}"]`)
let lists: Record<string, unknown[]>
let posts: [string, unknown][]
let serverRefuses = false
let isMember = true
let hide: () => void
let handlers: Map<string, (m: Incoming) => void>

/** Logs in at a node that has these lists, as after a reload. */
async function loadPage() {
  hide?.()
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'zhangwei' }, unit: { number: 10103, name: '张伟' }, rights: [] } as unknown as Me
  handlers = new Map()
  useLink().on = (t, f) => { handlers.set(t, f) }
  const record = useRecord()
  record.connect()
  handlers.get('welcome')!({ t: 'welcome', seq: 0 })
  await vi.waitFor(() => expect(record.loaded).toBe(true))
  hide = showQueue(useOrderedMatters)
  await nextTick()
}
beforeEach(() => {
  lists = {}
  posts = []
  serverRefuses = false
  isMember = true
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    const path = url.replace('/api/v1', '')
    if (init.method === 'POST') posts.push([path, JSON.parse(String(init.body))])
    if (serverRefuses) return Promise.resolve(new Response('{"error":{"fault":"busy","reason":"no_leader"}}', { status: 503 }))
    if (!isMember && path.endsWith('/receipts')) {
      return Promise.resolve(new Response('{"error":{"fault":"not_allowed","reason":"no_recipient"}}', { status: 403 }))
    }
    return Promise.resolve(new Response(JSON.stringify({ items: lists[path.split('?')[0]] ?? [] })))
  })
})
afterEach(() => { hide(); vi.unstubAllGlobals() })

it('comes with the flash message that corrected it', async () => {
  const item = (id: string, text: string) => ({ kind: 'order', order: id, later: [{ id: 'x', at: 1, text }] })
  lists = { '/roll-calls': [order('a')], '/me/inbox': [item('b', '别的组'), item('a', '改走隧道')] }
  await loadPage()
  useLink().up = true
  await vi.waitFor(() => expect(at('ordered').textContent).toContain('改走隧道'))
  expect(at('ordered').textContent).not.toContain('别的组')
})

it('stays on the screen until it is confirmed, also after a reload', async () => {
  lists = {
    '/roll-calls': [order('a')], '/units': [{ number: 10102, name: '王芳' }], '/people': [{ user: 'wangfang', unit: 10102 }],
    '/groups': [{ number: 10001, name: '全市指挥' }],
  }
  await loadPage()
  await loadPage()
  expect(at('ordered').textContent).toContain('撤离 a')
  expect(at('ordered').textContent).toContain('王芳')
  serverRefuses = true
  at('ordered-confirm').click()
  await vi.waitFor(() => expect(posts.length).toBe(1))
  await nextTick()
  expect(at('ordered')).toBeTruthy() // the server doesn't have the confirmation yet
  serverRefuses = false
  await vi.waitFor(() => { at('ordered-confirm').click(); expect(posts.length).toBe(2) })
  expect(posts[1]).toEqual(['/messages/m-a/receipts', { recipient: 10103, state: 'signed' }])
  await vi.waitFor(() => expect(at('ordered')).toBeNull())
})

it('shows several orders, each until it is confirmed by any means', async () => {
  lists = { '/roll-calls': [order('a'), order('b', { start: Date.now() })] }
  await loadPage()
  expect(everyAt('ordered').map((e) => e.textContent).join()).toMatch(/撤离 b.*撤离 a/s)
  handlers.get('event')!({ t: 'event', seq: 1, type: 'roll_call', key: 'b', data: order('b', {}, { state: 'answered', how: 'key' }) })
  await vi.waitFor(() => expect(rowOf('b')).toBeNull())
  expect(rowOf('a')).toBeTruthy()
})

it('reaches people who were offline, even after the list was closed', async () => {
  lists = { '/roll-calls': [order('a', { end: Date.now() }, { absent: true, state: 'silent' }), order('old', { start: Date.now() - 3 * 86400e3 })] }
  await loadPage()
  expect(rowOf('a')).toBeTruthy()
  expect(rowOf('old')).toBeNull()
  lists['/messages/m-a/receipts'] = [{ message: 'm-a', recipient: 10103, state: 'signed', steps: [] }]
  await loadPage()
  await vi.waitFor(() => expect(rowOf('a')).toBeNull())
})

it("can be confirmed by word if it wasn't sent in writing", async () => {
  lists = { '/roll-calls': [order('a', { message: undefined, unwritten: true })] }
  await loadPage()
  at('ordered-confirm').click()
  await vi.waitFor(() => expect(posts[0]).toEqual(['/orders/a/reached', { unit: 10103 }]))
})

it("can be confirmed by a listener who isn't a member of the group", async () => {
  isMember = false
  lists = { '/roll-calls': [order('a'), order('over', { end: Date.now() })] }
  await loadPage()
  for (const id of ['a', 'over']) {
    rowOf(id)!.querySelector('button')!.click()
    await vi.waitFor(() => expect(rowOf(id)).toBeNull())
  }
  expect(posts.map(([path]) => path)).toEqual(['/messages/m-a/receipts', '/orders/a/reached', '/messages/m-over/receipts'])
})

it("doesn't ask again in its message once it is confirmed on its list", async () => {
  lists = { '/roll-calls': [order('a')] }
  await loadPage()
  const text = { id: 'm-a', from: 10102, to: [10001], sign: true, precedence: 'flash', order: 'a' } as Message
  expect(useMessages().mustSign(text)).toBe(true)
  handlers.get('event')!({ t: 'event', seq: 1, type: 'roll_call', key: 'a', data: order('a', {}, { state: 'answered' }) })
  await vi.waitFor(() => expect(useMessages().mustSign(text)).toBe(false))
})

it.each([
  [1, '该组是空的'], [2, '本站看不到该组的其他成员'],
])('keeps the reason of a refused order in its form, at site %i', async (number, reason) => {
  await loadPage()
  hide()
  useSession().site = { number } as SiteInfo
  useSession().me!.rights = ['talk_anywhere']
  vi.spyOn(asking, 'ask').mockResolvedValue(true)
  const refusal = JSON.stringify({ error: { fault: 'conflict', reason: 'nobody_there' } })
  hide = show(OrderDialog, { to: [10001] })
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(refusal, { status: 409 })))
  at('order').dispatchEvent(new Event('submit'))
  await vi.waitFor(() => expect(at('order-refused').textContent).toContain(`撤离令没有发出：${reason}`))
})

it("says first that an order can't reach a township that is cut off", async () => {
  const dark = (key: string, who: string) => ({ id: key, counts: { dark_site: 1 }, parts: [{ kind: 'dark_site', key, who }] })
  lists = { '/queue': [dark('2', '山顶乡'), dark('3', '河口镇')] }
  await loadPage()
  hide()
  useSession().me!.rights = ['talk_anywhere']
  await useQueue().load()
  useRecord().shared.set(10001, [2])
  const ask = vi.spyOn(asking, 'ask').mockResolvedValue(false)
  hide = show(OrderDialog, { to: [10001] })
  expect(at('order').textContent).toMatch(/^现在送不到山顶乡，/)
  at('order').dispatchEvent(new Event('submit'))
  expect(ask.mock.lastCall![0]).toMatch(/^现在送不到山顶乡，/)
})

it('sends an order to the desks of a shared group without members', async () => {
  lists = {}
  await loadPage()
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{"shared": [{"group": 19500, "sites": [2]}]}')))
  const send = vi.spyOn(useMessages(), 'send').mockReturnValue()
  const refusal = new WireError('conflict', 'nobody_there')
  await expect(orderSitesInstead(refusal, [19501], '撤离')).rejects.toBe(refusal)
  await orderSitesInstead(refusal, [19500], '撤离')
  expect(send.mock.calls).toMatchObject([[{ to: [19500], text: '【撤离令】撤离', precedence: 'flash', sign: true }]])
})

it("doesn't show the dispatchers' list to the recipients", async () => {
  lists = { '/roll-calls': [order('a')] }
  await loadPage()
  hide()
  hide = showQueue(useOrderRow)
  expect(at('order-a')).toBeNull()
})
