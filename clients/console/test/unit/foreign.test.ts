import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import NoticeList from '../../src/warnings/NoticeList.vue'
import { useWarnings } from '../../src/warnings/store'
import type { NoticeInfo } from '../../src/wire/types'
import { at, show } from './page'

it("counts another site's member once, as the server's tally does", async () => {
  setActivePinia(createPinia())
  const tally = { listed: 2, sent: 1, delivered: 1, confirmed: 1, unreachable: 1 }
  const done = { id: 'c', kind: 'call_list', at: 1, colour: 'unknown', cause: 'done', audience: { groups: [10001] } }
  useWarnings().take({ ...done, tally, foreign: [{ number: 20101 }] } as NoticeInfo)
  const hide = show(NoticeList, { list: useWarnings().ended })
  await vi.waitFor(() => expect(at('notice-c').textContent).toMatch(/无法送达 1.*已送达 50%/s))
  hide()
})
