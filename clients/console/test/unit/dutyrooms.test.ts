import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { useMessages } from '../../src/messages/store'
import { chatsOfMessage } from '../../src/phone/chat/entries'
import { useSession } from '../../src/session/store'
import type { Me, Message, SiteInfo } from '../../src/wire/types'

const message = (fields: Partial<Message>) => fields as Message

it('gives two duty rooms one conversation, but a villager their own', () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10101 }, rights: [] } as unknown as Me
  useSession().site = { number: 1 } as SiteInfo
  const { threadsOf } = useMessages()
  expect(threadsOf(message({ from: 10101, to: [30000] }))).toEqual([30000])
  expect(threadsOf(message({ from: 30101, from_position: 30901, to: [10101], duty_room: true }))).toEqual([30000])
  expect(threadsOf(message({ from: 30205, to: [10101], duty_room: true }))).toEqual([30205])
})

it('keeps a phone’s question to another duty room together with the answer', () => {
  const known = { me: 30205, isGroup: () => false, isPerson: () => false, isPosition: () => false, wroteTo: (n: number) => n === 10000 }
  expect(chatsOfMessage(message({ from: 30205, to: [10000] }), known)).toEqual([10000])
  expect(chatsOfMessage(message({ from: 10101, from_position: 10901, to: [30205] }), known)).toEqual([10000])
})
