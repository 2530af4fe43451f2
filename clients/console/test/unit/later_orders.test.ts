import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { useRecord } from '../../src/record/store'
import { ordersAfter } from '../../src/warnings/later_orders'
import type { Notice, RollCall } from '../../src/wire/types'

it('holds a real all-clear back only for the real orders that followed it', () => {
  setActivePinia(createPinia())
  for (const r of [
    { id: 'earlier', order: '撤离', start: 5 }, { id: 'later', order: '撤离', start: 15 },
    { id: 'roll-call', start: 16 }, { id: 'exercise', order: '撤离', start: 17, exercise: '演练' },
  ]) useRecord().rollcalls.set(r.id, r as RollCall)
  const after = (n: object) => ordersAfter({ at: 10, ...n } as Notice).map((r) => r.id)
  expect(after({ kind: 'cancel' })).toEqual(['later'])
  expect(after({ kind: 'cancel', exercise: '演练' })).toEqual(['exercise', 'later'])
  expect(after({ kind: 'update' })).toEqual([])
})
