import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { giverOf } from '../../src/groups/giver'
import { useRecord } from '../../src/record/store'
import type { Message, RollCall, Unit } from '../../src/wire/types'

it('names another site’s giver of an order as its text does', () => {
  setActivePinia(createPinia())
  const record = useRecord()
  const order = { by: 'zhiban@2', message: 'text' } as RollCall
  expect(giverOf(order)).toContain('zhiban')
  record.units.set(20101, { number: 20101, name: '县值班员' } as Unit)
  record.messages.set('text', { id: 'text', from: 20101 } as Message)
  expect(giverOf(order)).toContain('县值班员')
})
