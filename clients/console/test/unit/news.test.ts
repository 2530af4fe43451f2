import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { nextTick } from 'vue'
import { useLink } from '../../src/session/link'
import UrgentNews from '../../src/status/UrgentNews.vue'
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
