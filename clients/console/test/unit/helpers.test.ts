import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useFloor } from '../../src/floor/store'
import { hearHelpers } from '../../src/groups/desk'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import type { Alert, Group, Me } from '../../src/wire/types'

it("listens once to the helpers' group of an open alert, though another desk made it", async () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['talk_anywhere'] } as unknown as Me
  const listen = vi.spyOn(useFloor(), 'listen').mockResolvedValue(undefined)
  hearHelpers()
  for (const [number, state] of [[19001, 'acknowledged'], [19002, 'cleared']] as const) {
    useRecord().alerts.set(state, { id: state, state } as Alert)
    useRecord().groups.set(number, { number, name: state, kind: 'temporary', alert: state } as Group)
    await nextTick()
  }
  expect(listen.mock.calls).toEqual([['19001', true]])
})
