import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { useDeliveries } from '../../src/delivery/store'
import { awaitedNames, unsignedOf } from '../../src/positions/open'
import type { Message, Position, Summary } from '../../src/wire/types'

it.each([false, true])('hands over a flash message that a former member lacks (to be signed: %s)', (sign) => {
  setActivePinia(createPinia())
  const flash = { id: 'm', from: 10001, from_position: 10901, to: [19001], precedence: 'flash', sign } as Message
  useDeliveries().summaries.set('m', { unreached: [{ unit: 10007, name: '10007' }] } as Summary)
  expect(unsignedOf([flash], { number: 10901 } as Position)).toEqual([flash])
  expect(awaitedNames(flash)).toEqual(['10007'])
})
