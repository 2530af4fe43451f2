import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import Composer from '../../src/messages/Composer.vue'
import { useMessages } from '../../src/messages/store'
import { at, show } from './page'

const input = () => at('message-input') as HTMLTextAreaElement
const write = async (text: string) => {
  input().value = text
  input().dispatchEvent(new Event('input'))
  await vi.waitFor(() => expect(input().value).toBe(text))
}
const send = () => document.querySelector('form')!.dispatchEvent(new Event('submit'))
let hide: () => void
let sent: string[]
let idempotencyKeys: string[]
let answer: () => Response
beforeEach(() => {
  setActivePinia(createPinia())
  sent = []
  idempotencyKeys = []
  answer = () => new Response(JSON.stringify({ error: { fault: 'not_found', reason: 'recipient_unknown' } }), { status: 404 })
  vi.stubGlobal('fetch', (_: string, init: RequestInit) => {
    sent.push((JSON.parse(String(init.body)) as { text: string }).text)
    idempotencyKeys.push((init.headers as Record<string, string>)['Idempotency-Key'])
    return Promise.resolve(answer())
  })
  hide = show(Composer, { to: [10100], thread: 10100 })
})
afterEach(() => { hide(); vi.unstubAllGlobals() })

it('returns a refused text to its field, with the reason', async () => {
  await write('撤到二号点')
  send()
  await vi.waitFor(() => expect(at('message-refused')?.textContent).toContain('收件号码不存在'))
  expect(input().value).toBe('撤到二号点')
  const messages = useMessages()
  expect([messages.unsent.length, messages.unsentIn]).toEqual([0, [10100]])
  await write('撤到三号点')
  expect(at('message-refused')).toBeNull()
  expect(messages.unsentIn).toEqual([])
})
it('keeps it unsent if something else is written there', async () => {
  await write('撤到二号点')
  send()
  await write('北堤')
  await vi.waitFor(() => expect(useMessages().unsent.map((o) => o.draft.text)).toEqual(['撤到二号点']))
  expect(input().value).toBe('北堤')
})
it('repeats a message under the same ID if the site may have it', async () => {
  answer = () => new Response('<html>', { status: 200 })
  await write('撤到二号点')
  send()
  const messages = useMessages()
  await vi.waitFor(() => expect(messages.unsent.map((o) => o.draft.text)).toEqual(['撤到二号点']))
  expect(input().value).toBe('')
  await messages.push(messages.unsent[0])
  expect([idempotencyKeys.length, new Set(idempotencyKeys).size]).toEqual([2, 1])
})
it('counts characters, and sends no more than the limit', async () => {
  await write('汛'.repeat(8192))
  await vi.waitFor(() => expect(at('message-length').textContent).toBe('8192 / 8192'))
  await write('𬭎'.repeat(8193))
  await vi.waitFor(() => expect(at('message-length').textContent).toContain('超出 1 字'))
  send()
  expect([sent.length, input().value.length]).toEqual([0, 2 * 8193])
})
it('removes the control characters of text copied from Word', async () => {
  await write('一组\v二组\r\n三组\x07')
  send()
  expect(sent).toEqual(['一组\n二组\n三组'])
})
