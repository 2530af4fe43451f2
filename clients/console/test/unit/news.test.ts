import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { nextTick } from 'vue'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import UrgentNews from '../../src/status/UrgentNews.vue'
import type { Alert, Unit } from '../../src/wire/types'
import { at, show } from './page'

it('tells screen readers of a lost link only while it is lost', async () => {
  setActivePinia(createPinia())
  Object.assign(useLink(), { up: false, ever: true, since: Date.now() - 10000 })
  const hide = show(UrgentNews)
  expect(at('urgent-news').textContent).toContain('连接已中断')
  useLink().up = true
  await nextTick()
  expect(at('urgent-news').textContent).not.toContain('连接已中断')
  hide()
})

it('announces an alert at once without numbers, and again when the name has loaded', async () => {
  setActivePinia(createPinia())
  const [record, unit] = [useRecord(), 1001000007]
  record.alerts.set('a', { id: 'a', unit, group: 10011, state: 'raised', raised: Date.now() } as Alert)
  const hide = show(UrgentNews)
  expect(at('urgent-news').textContent).toContain('求救')
  expect(at('urgent-news').textContent).not.toMatch(/\d{5}/)
  record.units.set(unit, { number: unit, name: '巡查员' } as Unit)
  await nextTick()
  expect(at('urgent-news').textContent).toContain('求救：巡查员')
  hide()
})
