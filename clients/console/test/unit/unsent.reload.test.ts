import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { useOwnMessageMatters } from '../../src/messages/own_matters'
import { useMessages } from '../../src/messages/store'
import { blank } from '../../src/messages/writing'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import type { Message } from '../../src/wire/types'

const draft = { to: [10002], text: '原地等待救援', attachments: [], precedence: 'routine' as const, lifetime: 0, sign: false }
let answer: () => Promise<Response>
const ids: string[] = []

/** Opens the page anew, as a reload does. */
async function open(user = 'li') {
  vi.clearAllTimers()
  setActivePinia(createPinia())
  const me = { user: { name: user }, unit: { number: 10001 }, rights: [] }
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) => {
    if (!url.endsWith('/messages')) return Promise.resolve(Response.json({ token: 't', me }))
    ids.push((init!.headers as Record<string, string>)['Idempotency-Key'])
    return answer()
  })
  const messages = useMessages()
  await useSession().login(user, 'x', '')
  await vi.advanceTimersByTimeAsync(1)
  return messages
}
const warnings = () => useOwnMessageMatters().rows().map((row) => row.id)
beforeEach(() => { vi.useFakeTimers(); localStorage.clear(); ids.length = 0 })
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it.each([
  ['has failed', () => Promise.reject(new TypeError('no way'))],
  ['has no answer yet', () => new Promise<Response>(() => undefined)],
])('keeps a message that %s, and its warning, for its writer alone', async (_, failure) => {
  answer = failure
  ;(await open()).send(draft)
  await vi.advanceTimersByTimeAsync(1)
  expect((await open('wang')).unsent).toEqual([])
  const messages = await open()
  expect([messages.unsent.map((out) => out.draft), warnings(), ids.length]).toEqual([[draft], ['unsent'], 1])
  answer = () => Promise.resolve(Response.json({ id: ids[0], from: 10001, ...draft }))
  await messages.push(messages.unsent[0])
  await vi.advanceTimersByTimeAsync(1)
  expect([ids[1], (await open()).unsent]).toEqual([ids[0], []])
})

it('drops the warning if the site had the message after all', async () => {
  answer = () => Promise.reject(new TypeError('no way'))
  ;(await open()).send(draft)
  await vi.advanceTimersByTimeAsync(1)
  await open()
  useRecord().messages.set(ids[0], { id: ids[0], from: 10001, ...draft } as unknown as Message)
  await vi.advanceTimersByTimeAsync(1)
  expect(warnings()).toEqual([])
})

it('warns of a refused text before its thread is opened again', async () => {
  answer = () => Promise.resolve(Response.json({ error: { fault: 'not_allowed', reason: 'right_missing' } }, { status: 403 }))
  ;(await open()).send(draft, false, blank(draft.text))
  await vi.advanceTimersByTimeAsync(1)
  await open()
  expect(warnings()).toEqual(['unsent'])
})
