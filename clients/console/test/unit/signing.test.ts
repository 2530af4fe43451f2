import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useDeliveries } from '../../src/delivery/store'
import CarriageLine from '../../src/messages/CarriageLine.vue'
import MessageItem from '../../src/messages/MessageItem.vue'
import { useMessages } from '../../src/messages/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { useSites } from '../../src/sites/store'
import type { Carriage, CarriageInfo, Me, Receipt, RollCall } from '../../src/wire/types'
import { at, show } from './page'

const message = { id: 'm', from: 10101, to: [10001], text: '报告人数', precedence: 'flash', sign: true, at: 1 }
let hide: () => void
function showMessage(more: object): void { hide = show(MessageItem, { message: { ...message, ...more } }) }

// Of five people two have signed, and the desk has confirmed for two more.
beforeEach(() => {
  setActivePinia(createPinia())
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{"items":[]}')))
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: ['talk_anywhere'] } as unknown as Me
  useRecord().receipts.set('m', new Map([10102, 10103].map((n) => [n, { recipient: n, state: 'signed' } as Receipt])))
  useDeliveries().summaries.set('m', {
    id: 'm', state: 'sent', done: false, needs_confirmation: true, people: { sent: 1, confirmed: 4 }, sites: {}, unreached: [],
    totals: { meant: 5, confirmed: 4 }, unconfirmed: [10106],
  })
})
afterEach(() => { hide(); vi.unstubAllGlobals() })

it('shows the server’s count once', () => {
  showMessage({ order: 'o' })
  expect(at('message-m').textContent.match(/已确认 \d+|共 \d+/g)).toEqual(['已确认 4', '共 5'])
})

it('reminds only those who haven’t confirmed', () => {
  showMessage({})
  const send = vi.spyOn(useMessages(), 'send').mockReturnValue()
  at('sign-urge').click()
  expect(send.mock.calls[0][0]).toMatchObject({ to: [10106], text: '请确认：报告人数' })
})

it('offers no reminder for an order that is called off, and says so', () => {
  useRecord().rollcalls.set('o', { id: 'o', order: '撤离', called_off: 2, called: [] } as unknown as RollCall)
  showMessage({ order: 'o', expired: true })
  expect(at('sign-urge')).toBeNull()
  expect(at('message-m').textContent).toContain('撤离令已解除')
})

it('never says that a message waits once another site has taken it', async () => {
  const waiting = { message: 'm', site: 2, state: 'waiting', at: 1 } as Carriage
  useRecord().carriages.set('m', [waiting])
  vi.spyOn(useSites(), 'followMessage').mockReturnValue(() => undefined)
  useSites().ways.set('m', [{ ...waiting, handed: 2 } as CarriageInfo])
  hide = show(CarriageLine, { message: 'm', open: false })
  useSites().ways.set('m', [waiting as CarriageInfo])
  await nextTick()
  expect(at('carriage').textContent).toContain('对方已收下')
})
