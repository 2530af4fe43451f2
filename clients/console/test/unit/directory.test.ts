import { afterEach, expect, it, vi } from 'vitest'
import { DirectoryChanges } from '../../src/record/directory'
import type { Event } from '../../src/wire/types'

afterEach(() => { vi.useRealTimers() })

it('gathers an import in order, and holds back neither an alert nor a later single change', () => {
  vi.useFakeTimers()
  const applied: number[] = []
  const changes = new DirectoryChanges((ev) => applied.push(ev.seq), () => 50000)
  let seq = 0
  const send = (type: string, n: number) => { for (let i = 0; i < n; i++) changes.take({ type, seq: seq++ } as Event) }
  send('unit', 1000)
  expect(applied).toHaveLength(20)
  send('alert', 1)
  expect(applied).toHaveLength(1001)
  send('contact', 1000)
  vi.advanceTimersByTime(10000)
  send('unit', 1)
  expect(applied).toEqual([...Array(seq).keys()])
})
