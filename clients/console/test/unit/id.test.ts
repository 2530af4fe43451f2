import { afterEach, expect, it, vi } from 'vitest'
import { newID } from '../../src/wire/id'

afterEach(() => { vi.restoreAllMocks() })

it('makes an ID as fusion.DatedID does', () => {
  vi.spyOn(Date, 'now').mockReturnValue(1_800_000_000_999)
  vi.spyOn(crypto, 'getRandomValues').mockImplementation((array) => {
    (array as Uint8Array).set([1, 2, 3, 4, 5, 6, 7, 8])
    return array
  })
  expect(newID()).toBe('01020304050607086a4bd10405060708')
})
