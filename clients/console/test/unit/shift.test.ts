// A page must not accumulate memory or work over a shift of twelve hours.
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { computed } from 'vue'
import { play, stop } from '../../src/journal/player'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import { nodes } from '../../src/wire/nodes'
import type { Incoming } from '../../src/wire/socket'
import type { Burst } from '../../src/wire/types'

let seq = 0
let emit: (type: string, key: string, data: unknown) => void

beforeEach(async () => {
  setActivePinia(createPinia())
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{}')))
  const handlers = new Map<string, (m: Incoming) => void>()
  useLink().on = (t, f) => { handlers.set(t, f) }
  const record = useRecord()
  record.connect()
  seq = 0
  handlers.get('welcome')!({ t: 'welcome', seq })
  await vi.waitFor(() => expect(record.loaded).toBe(true))
  emit = (type, key, data) => { seq++; handlers.get('event')!({ t: 'event', seq, at: 0, type, key, data }) }
})
afterEach(() => vi.unstubAllGlobals())
const message = (id: string) => emit('message', id, { id, to: [10100], seq })
const receipt = (m: string, recipient: number) => emit('receipt', `${m}/${recipient}`, { message: m, recipient, state: 'read', steps: [] })

it('drops receipts with their messages, and limits the number of carriages', () => {
  const record = useRecord()
  for (let i = 0; i < 6000; i++) {
    message(`m${i}`)
    receipt(`m${i}`, 10001)
    emit('carriage', `m${i}/2`, { message: `m${i}`, site: 2, state: 'arrived', at: 0 })
  }
  expect(record.messages.size).toBeLessThanOrEqual(2200)
  expect([...record.receipts.keys()].filter((id) => !record.messages.has(id))).toEqual([])
  expect(record.carriages.size).toBe(5000)
  expect([...record.messages.keys()].every((id) => record.carriages.has(id))).toBe(true)
})

it('updates only the messages whose receipts change', () => {
  message('a')
  message('b')
  const countReceipts = vi.fn(() => [...(useRecord().receipts.get('a')?.values() ?? [])].length)
  const count = computed(countReceipts)
  expect(count.value).toBe(0)
  receipt('a', 1)
  expect(count.value).toBe(1)
  for (let i = 0; i < 50; i++) { receipt('b', i); void count.value }
  expect(countReceipts).toHaveBeenCalledTimes(2)
  receipt('a', 2)
  expect(count.value).toBe(2)
})

it('frees fetched recordings when the next one plays or the replay stops', async () => {
  Object.assign(nodes, { at: 'https://elsewhere' })
  vi.stubGlobal('Audio', class {
    src = ''
    canPlayType() { return 'probably' }
    play() { return Promise.resolve() }
    pause() { /* silent */ }
    removeAttribute() { this.src = '' }
  })
  let n = 0
  vi.spyOn(URL, 'createObjectURL').mockImplementation(() => `blob:${++n}`)
  const freed = vi.spyOn(URL, 'revokeObjectURL').mockReturnValue()
  await play({ id: 'x' } as Burst)
  await play({ id: 'y' } as Burst)
  expect(freed.mock.calls).toEqual([['blob:1']])
  stop()
  expect(freed.mock.calls).toEqual([['blob:1'], ['blob:2']])
  Object.assign(nodes, { at: nodes.home })
})
