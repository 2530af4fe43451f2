import { expect, it } from 'vitest'
import { movedTo } from '../../src/alerts/moved'

it('follows a caller only to a later location that is clearly elsewhere', () => {
  const alert = { id: 'a', unit: 10103, state: 'raised' as const, stage: 0, raised: 5, lat: 28, lon: 120 }
  const moved = (fix: object, device = 'phone 1') =>
    movedTo({ ...alert, device }, { unit: 10103, at: 6, lat: 28.01, lon: 120, ...fix })
  expect(moved({})).toBe(true)
  expect([moved({ at: 4 }), moved({ lat: 28.0005 }), moved({ accuracy_m: 2000 }), moved({}, 'zone 1'), moved({}, '')])
    .not.toContain(true)
})
