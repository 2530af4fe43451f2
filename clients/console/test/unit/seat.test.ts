// A dispatcher's position was freed while the link was broken.
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { keepSeat } from '../../src/positions/again'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { toasts } from '../../src/ui/toast'
import type { Incoming } from '../../src/wire/socket'
import type { Me, Position } from '../../src/wire/types'

let occupant: string | undefined
let posts: string[]
let onUnseated: (m: Incoming) => void
const desk = { number: 10901, name: '值班席' } as Position
beforeEach(() => {
  setActivePinia(createPinia())
  posts = []
  toasts.length = 0
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    if (init.method === 'POST') posts.push(url.replace('/api/v1', ''))
    return Promise.resolve(new Response(JSON.stringify(url.endsWith('/me')
      ? { user: { name: 'li' }, unit: {}, rights: [], position: desk }
      : { items: [{ ...desk, occupant }] })))
  })
  useSession().me = { user: { name: 'li' }, unit: {}, rights: [] } as unknown as Me
  useLink().on = (t, f) => { if (t === 'unseated') onUnseated = f }
  keepSeat()
})
afterEach(() => vi.unstubAllGlobals())

it('takes the position again after a broken link', async () => {
  occupant = undefined
  onUnseated({ t: 'unseated', position: desk, away: 60e3 })
  await vi.waitFor(() => expect(useSession().position?.number).toBe(10901))
  expect(posts).toEqual(['/positions/10901/take'])
})
it('keeps a position that the server has restored', async () => {
  occupant = 'li'
  onUnseated({ t: 'unseated', position: desk, away: 60e3 })
  await vi.waitFor(() => expect(useSession().position?.number).toBe(10901))
  expect([posts, toasts.length]).toEqual([[], 0])
})
it('leaves the position to somebody who took it, and says so', async () => {
  occupant = 'wang'
  onUnseated({ t: 'unseated', position: desk, away: 60e3 })
  await vi.waitFor(() => expect(toasts[0]?.text).toContain('wang'))
  expect(posts).toEqual([])
})
it("doesn't take the position after a long absence", async () => {
  occupant = undefined
  onUnseated({ t: 'unseated', position: desk, away: 3600e3 })
  await vi.waitFor(() => expect(toasts.length).toBe(1))
  expect(posts).toEqual([])
})
