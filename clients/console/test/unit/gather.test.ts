import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { effectScope, shallowReactive } from 'vue'
import { GATHER_MS, gather } from '../../src/ui/gather'

beforeEach(() => { vi.useFakeTimers() })
afterEach(() => { vi.useRealTimers() })

it('updates once a second, and ends with its page', () => {
  const places = shallowReactive(new Map<number, number>())
  let evaluations = 0
  const scope = effectScope()
  const gathered = scope.run(() => gather(() => { evaluations++; return [...places.values()] }))!
  places.set(1, 0)
  vi.advanceTimersByTime(1)
  expect(gathered.value).toEqual([0]) // the first change after a pause shows at once
  for (let i = 1; i <= 2000; i++) { places.set(1, i); vi.advanceTimersByTime(5) }
  expect(evaluations).toBeLessThanOrEqual(2 + 10) // two before the loop, then one in each of its 10 s
  vi.advanceTimersByTime(GATHER_MS)
  expect(gathered.value).toEqual([2000])
  scope.stop()
  const before = evaluations
  places.set(1, 0)
  vi.advanceTimersByTime(2 * GATHER_MS)
  expect(evaluations).toBe(before)
})
