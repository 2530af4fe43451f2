import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { onlineCount } from '../../src/people/count'
import { useSession } from '../../src/session/store'
import type { SiteInfo } from '../../src/wire/types'

it('doesn’t count people at other sites as offline', () => {
  setActivePinia(createPinia())
  useSession().site = { number: 1 } as SiteInfo
  const count = (...units: number[]) => onlineCount('people.count_short', units, () => false)
  expect([count(10001), count(10001, 20001, 20002), count(20001)]).toEqual(['?/1', '?/1 · 外站 2', '外站 1'])
})
