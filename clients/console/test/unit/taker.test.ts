import { expect, it } from 'vitest'
import { takerOf } from '../../src/phone/matter'
import type { NamedMatter } from '../../src/wire/types'

const waitingFor = (carrier: boolean) => ({
  state: 'waiting', taken_by: 'li', names: { li: '李明' },
  parts: [{ object: 'alert', taken_by: 'li' }, { object: 'alert', carrier }],
} as unknown as NamedMatter)

it('keeps the taker’s name on the phone while only unread words have raised an alert', () => {
  expect(takerOf(waitingFor(true))).toBe('李明')
  expect(takerOf(waitingFor(false))).toBeUndefined()
})
