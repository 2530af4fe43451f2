import { expect, it } from 'vitest'
import { laterMessages, type Urgent } from '../../src/phone/urgent'
import type { Message } from '../../src/wire/types'

it('points from a flash message to all later ones in its group, but not to chat or to other groups', () => {
  const shown = { kind: 'message', at: 1, groups: [10021], drill: false } as Urgent
  const messages = [
    { at: 2, to: [10021], precedence: 'flash', text: '不要开闸' },
    { at: 3, to: [10021], precedence: 'routine', text: '收到' },
    { at: 4, to: [10022], precedence: 'flash', text: '转移' },
    { at: 5, to: [10021], precedence: 'flash', text: '报人数' },
  ] as Message[]
  expect(laterMessages(shown, messages, 10001).map((m) => m.text)).toEqual(['不要开闸', '报人数'])
})
