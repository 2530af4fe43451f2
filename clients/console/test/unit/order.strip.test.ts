import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { useOutside } from '../../src/messages/outside'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import type { Group, Me, Message, RollCall, SiteInfo } from '../../src/wire/types'

it('announces an order of another site unless the dispatcher is on its list', () => {
  setActivePinia(createPinia())
  const [record, session] = [useRecord(), useSession()]
  session.site = { number: 3 } as SiteInfo
  session.me = { user: { name: 'li' }, unit: { number: 30101 }, rights: ['talk_anywhere'] } as unknown as Me
  record.groups.set(20001, { number: 20001 } as Group)
  for (const [id, from] of [['theirs', 20100], ['listed', 20100], ['ours', 30102]] as const) {
    record.messages.set(id, { id, from, to: [20001], text: '撤离', precedence: 'flash', sign: true } as Message)
  }
  record.rollcalls.set('r', { id: 'r', message: 'listed', called: [{ unit: 30101 }] } as RollCall)
  record.rollcalls.set('s', { id: 's', message: 'theirs', called: [{ unit: 30107 }] } as RollCall)
  expect(useOutside().unread.map((m) => m.id)).toEqual(['theirs'])
  record.messages.clear()
})
