import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { useWarnings } from '../../src/warnings/store'
import type { NoticeInfo } from '../../src/warnings/types'

it("counts other sites' members among the people whom a call list doesn't reach", async () => {
  setActivePinia(createPinia())
  const answer = (url: string) => (url.endsWith('/notices/c') ? { foreign: [{ number: 20101, name: '镇小何' }] } : {})
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(new Response(JSON.stringify(answer(url)))))
  const warnings = useWarnings()
  const tally = { listed: 4, sent: 1, delivered: 1, confirmed: 1, unreachable: 3 }
  warnings.take({ id: 'c', kind: 'call_list', at: 1, audience: { groups: [10001] }, tally } as NoticeInfo)
  await vi.waitFor(() => expect(warnings.unreachedByLists).toBe(4))
  warnings.$dispose()
  vi.unstubAllGlobals()
})
