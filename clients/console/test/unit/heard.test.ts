import { expect, test } from 'vitest'
import { heard, tally } from '../../src/journal/heard'
import { LateQueue, MOST_AGE_MS } from '../../src/journal/late'
import type { Burst, CarriageState } from '../../src/wire/types'

const carriages = (...states: CarriageState[]) => states.map((state) => ({ state }))

test('every state of a delivery is live, late, waiting or never', () => {
  expect(carriages(
    'live', 'late', 'thin', 'waiting', 'arrived', 'gone', 'expired', 'evicted'
  ).map(heard)).toEqual(['live', 'late', 'thin', 'waiting', 'waiting', 'never', 'never', 'never'])
  expect(tally(carriages('live', 'arrived', 'live', 'waiting'))).toEqual([{ how: 'live', n: 2 }, { how: 'waiting', n: 2 }])
  expect(tally([])).toEqual([])
})

test('late bursts are played once, in order, emergencies first', () => {
  const burst = (id: string, start: number, more: Partial<Burst> = {}) => ({ id, start, late: true, arrived: 100, ...more }) as Burst
  const q = new LateQueue()
  for (const b of [
    burst('b', 20), burst('a', 10), burst('b', 20), burst('coming', 5, { arrived: undefined }), burst('live', 5, { late: false }),
    burst('sos', 30, { emergency: true }),
  ]) q.add(b, 100)
  q.add(burst('old', 0), MOST_AGE_MS + 1)
  const first = q.next()!
  q.back(first)
  expect([q.next(), q.next(), q.next(), q.next()].map((b) => b?.id)).toEqual(['sos', 'a', 'b', undefined])
  q.add(burst('a', 10), 100)
  expect(q.next()).toBeUndefined()
})
