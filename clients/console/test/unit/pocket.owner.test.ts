import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useAccount, type Phone } from '../../src/phone/account'
import EnrolView from '../../src/phone/EnrolView.vue'
import { useFeed } from '../../src/phone/feed'
import type { Task } from '../../src/phone/outbox/item'
import { memory, note } from '../../src/phone/outbox/shelf'
import { useOutbox } from '../../src/phone/outbox/store'
import { useReporting } from '../../src/phone/reporting'
import { wipeAfterOwner } from '../../src/phone/wipe'
import { useDrafts } from '../../src/ui/drafts'
import { useSettings } from '../../src/ui/settings'
import { at, show } from './page'

const wang: Phone = { id: 'a', secret: 'wang’s', user: 'phone.500', unit: 10500, name: '王芳' }
const li: Phone = { id: 'b', secret: 'li’s', user: 'phone.501', unit: 10501, name: '李强' }
const text = (words: string): Task =>
  ({ kind: 'message', to: [10002], text: words, precedence: 'routine', files: 0, fit: false })
const json = (body: unknown, status = 200) => Promise.resolve(new Response(JSON.stringify(body), { status }))
let calls: { secret: string; key: boolean; text?: string }[]
let hearsCalls: boolean
let refusal: string
let disk = memory()
const notes = new Map<string, unknown>()

function openPage() {
  setActivePinia(createPinia())
  useSettings().locale = 'zh-CN'
  const [account, outbox] = [useAccount(), useOutbox()]
  outbox.use(disk, () => Promise.reject(new Error('no link')))
  outbox.own(account.phone?.user ?? '')
  wipeAfterOwner()
  return { account, outbox }
}
beforeEach(() => {
  vi.useFakeTimers()
  ;[calls, hearsCalls, disk] = [[], true, memory()]
  refusal = 'phone_revoked'
  notes.clear()
  localStorage.clear()
  localStorage.setItem('guantong.phone', JSON.stringify(wang))
  vi.spyOn(note, 'read').mockResolvedValue(undefined)
  vi.spyOn(note, 'write').mockImplementation((name, value) => { notes.set(name, value); return Promise.resolve() })
  vi.stubGlobal('fetch', (url: string, init: { body: string }) => {
    if (url.endsWith('/phones')) return json(li)
    if (!url.endsWith('/phones/alert')) return json({ error: { fault: 'not_allowed', reason: refusal } }, 403)
    if (!hearsCalls) return json({ error: { fault: 'busy', reason: 'busy' } }, 503)
    calls.push(JSON.parse(init.body) as typeof calls[0])
    return json({ raised: calls.at(-1)!.key })
  })
})
afterEach(() => { vi.clearAllTimers(); vi.unstubAllGlobals(); vi.restoreAllMocks(); vi.useRealTimers() })

it('keeps nothing of a revoked user for the next one', async () => {
  const { account, outbox } = openPage()
  await outbox.write(text('私信'))
  useDrafts().put('chats', JSON.stringify({ at: Date.now(), value: { 10002: '私信的草稿' } }))
  await useReporting().setPhotos([{ name: '私信.jpg', type: 'image/jpeg', data: new ArrayBuffer(1) }])
  await account.enter()
  const hide = show(EnrolView)
  await vi.advanceTimersByTimeAsync(20_000)
  expect(at('enrol-deleted').textContent).toContain('1 条')
  hide()
  await account.enrol({ name: '李强' })
  expect([outbox.kept, await disk.all(), useReporting().photos]).toEqual([[], [], []])
  const stored = Array.from({ length: localStorage.length }, (_, i) => localStorage.getItem(localStorage.key(i)!))
  expect(JSON.stringify([stored, [...notes]])).not.toMatch(/私信|王芳|wang/)
})

it('sends a last call for help in its writer’s name, also after a reload and a new enrolment', async () => {
  hearsCalls = false
  const first = openPage()
  await first.outbox.write({ kind: 'alert', lat: 28, lon: 119 })
  first.account.quit()
  const hide = show(EnrolView)
  await vi.advanceTimersByTimeAsync(100)
  expect(at('sos-refused').textContent).toContain('求救还没有发出')
  hide()
  vi.clearAllTimers()

  const { account, outbox } = openPage()
  await outbox.load()
  await account.enrol({ name: '李强' })
  hearsCalls = true
  await vi.advanceTimersByTimeAsync(60_000)
  expect(calls).toMatchObject([{ secret: wang.secret, key: true, lat: 28 }])
  expect(outbox.kept).toEqual([])
})

it('sends what was written around a plea with it and in order, and an older text apart', async () => {
  const { account, outbox } = openPage()
  await outbox.write(text('东巷七号'), undefined, 'a', 1000)
  await outbox.write(text('救命'), undefined, 'b', 2000)
  await outbox.write(text('我在家里'), undefined, 'c', 60_000)
  await outbox.write(text('私信'), undefined, 'd', 3600_000)
  await account.enter()
  await vi.advanceTimersByTimeAsync(60_000)
  expect(calls.map((c) => c.text)).toEqual(['私信', '我在家里\n救命\n东巷七号'])
})

it('counts each deleted text once, and no confirmations', async () => {
  const { account, outbox } = openPage()
  for (const task of [text('一'), text('二'), { kind: 'notice', notice: 'n', state: 'confirmed' } as const]) {
    await outbox.write(task)
  }
  vi.spyOn(disk, 'drop').mockResolvedValue() // the disk is slower than the next reading
  await account.enter()
  await vi.advanceTimersByTimeAsync(100)
  await outbox.load()
  const hide = show(EnrolView)
  await vi.advanceTimersByTimeAsync(20_000)
  expect(at('enrol-deleted').textContent).toMatch(/^2 条/)
  hide()
})

it('keeps the unsent items of a person who enrols anew', async () => {
  const { account, outbox } = openPage()
  await outbox.write(text('水位上涨'))
  await account.enrol({ name: '李强' }, true)
  await vi.advanceTimersByTimeAsync(100)
  expect([(await disk.all()).map((i) => i.by), calls]).toEqual([[li.user], []])
})

it.each([['李强', [li.user]], ['王芳', []]])('after a restore, gives what %s wrote only to the same person', async (name, kept) => {
  localStorage.setItem('guantong.phone', JSON.stringify({ ...wang, name }))
  refusal = 'phone_unknown'
  const { account, outbox } = openPage()
  await outbox.write(text('水位上涨'))
  await account.enter()
  await vi.advanceTimersByTimeAsync(100)
  const hide = show(EnrolView)
  expect([outbox.kept.length, document.body.textContent.includes('水位')]).toEqual([1, false])
  hide()
  await account.enrol({ name: '李强' })
  await vi.advanceTimersByTimeAsync(100)
  expect((await disk.all()).map((i) => i.by)).toEqual(kept)
})

it('names a sender as they were called at the time', () => {
  openPage()
  const feed = useFeed()
  void feed.open(wang.user, wang.unit)
  feed.units.set(10002, { number: 10002, name: '张伟', kind: 'person', revision: 1 })
  feed.pastNames.set(10002, { unit: 10002, names: [{ name: '张卫', until: 100 }] })
  expect([feed.senderOf(10002, 99), feed.senderOf(10002, 100), feed.senderOf(10002)]).toEqual(['张卫', '张伟', '张伟'])
})
