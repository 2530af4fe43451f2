import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { deadline } from '../../src/wire/deadline'

beforeEach(() => { vi.useFakeTimers() })
afterEach(() => { vi.useRealTimers() })

it('aborts when its time is over', () => {
  const signal = deadline(100, new AbortController().signal)
  vi.advanceTimersByTime(99)
  expect(signal.aborted).toBe(false)
  vi.advanceTimersByTime(1)
  expect(signal.aborted).toBe(true)
})
it('aborts with the other signal, also if that has aborted before', () => {
  const other = new AbortController()
  const signal = deadline(100, other.signal)
  other.abort()
  expect([signal.aborted, deadline(100, other.signal).aborted, vi.getTimerCount()]).toEqual([true, true, 0])
})
