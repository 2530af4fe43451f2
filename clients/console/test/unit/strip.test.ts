import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import CallStrip from '../../src/calls/CallStrip.vue'
import { useCalls } from '../../src/calls/store'
import { useSession } from '../../src/session/store'
import type { Me } from '../../src/wire/types'
import { at, show } from './page'

it('answers a call on every page, and shows open calls', async () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [], position: { number: 10901 } } as unknown as Me
  const requests: string[] = []
  vi.stubGlobal('fetch', (url: string) => { requests.push(url); return Promise.resolve(new Response('{}')) })
  const setCall = (more: object) => useCalls().live.set('x', { id: 'x', state: 'queued', position: 10901, since: 1, from_name: '水文站', ...more })
  const hide = show(CallStrip)
  expect(at('strip-x')).toBeNull()
  setCall({})
  await nextTick()
  expect(at('strip-x').textContent).toContain('水文站')
  at('strip-answer').click()
  await nextTick()
  at('strip-answer').click() // a double click
  expect(requests).toEqual(['/api/v1/calls/x/answer'])
  setCall({ state: 'answered', by: 'li' })
  await nextTick()
  expect([at('strip-answer'), !!at('strip-hang')]).toEqual([null, true])
  hide()
  vi.unstubAllGlobals()
})
