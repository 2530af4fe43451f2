import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useFloor } from '../../src/floor/store'
import { useAccount } from '../../src/pocket/account'
import { useAsked } from '../../src/pocket/asked'
import { useFeed } from '../../src/pocket/feed'
import { useOutbox } from '../../src/pocket/outbox/store'
import { useSession } from '../../src/session/store'
import type { OwnNotice } from '../../src/warnings/types'
import type { Me, RollCall } from '../../src/wire/types'

type State = ReturnType<typeof useFloor>['view']['state']
const order = (state: string) => ({
  id: 'o', group: 10001, order: '撤离', message: 'm', start: Date.now(), called: [{ unit: 10103, state, absent: true }],
}) as RollCall
async function key(...states: State[]) {
  for (const state of states) { useFloor().view.state = state; await nextTick() }
}
const wait = () => vi.setSystemTime(Date.now() + 2000)

beforeEach(async () => {
  localStorage.clear()
  vi.useFakeTimers({ toFake: ['Date'] })
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10103 }, rights: [] } as unknown as Me
  useOutbox().write = vi.fn().mockResolvedValue(undefined)
  useFeed().orders.set('o', order('waiting'))
  await vi.waitFor(() => expect(useAsked().list.length).toBe(1))
})
afterEach(() => { vi.useRealTimers() })

it('confirms an order that came late when its reader has talked', async () => {
  wait()
  await key('requesting', 'granted')
  expect(useAsked().list.length).toBe(1) // the key stays under the finger
  await key('idle')
  expect(useOutbox().write).toHaveBeenCalledWith({ kind: 'receipt', message: 'm', state: 'signed', order: 'o' })
  await vi.waitFor(() => expect(useAsked().list).toEqual([]))
})

it('takes no hasty press, refused press or emergency call for a confirmation', async () => {
  await key('requesting', 'granted', 'idle')
  wait()
  await key('requesting', 'denied', 'idle')
  useFloor().emergencyTalks.add('10001')
  await key('requesting', 'granted', 'idle')
  expect(useOutbox().write).not.toHaveBeenCalled()
})

it('signs for no order that the server has confirmed by the press', async () => {
  wait()
  await key('requesting', 'granted')
  useFeed().orders.set('o', order('answered'))
  await key('idle')
  expect(useOutbox().write).not.toHaveBeenCalled()
})

it('asks the phone’s next user anew, and tells the site that they have the warning', async () => {
  const [asked, account] = [useAsked(), useAccount()]
  const warning = { id: 'w' } as OwnNotice
  asked.tell(warning, 'delivered')
  await asked.confirm(asked.list[0])
  expect(asked.list).toEqual([])
  account.phone = { id: 'p', secret: 's', user: 'wang', unit: 10103, name: '小王' }
  expect(asked.list.map((u) => u.id)).toEqual(['o'])
  expect(localStorage.getItem('guantong.seen')).toBeNull()
  vi.mocked(useOutbox().write).mockClear()
  asked.tell(warning, 'delivered')
  expect(useOutbox().write).toHaveBeenCalledWith({ kind: 'notice', notice: 'w', state: 'delivered' })
})
