import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useLink } from '../../src/session/link'
import { useSession } from '../../src/session/store'
import { setServerTime } from '../../src/ui/time'
import { useVideo } from '../../src/video/store'
import PatrolDialog from '../../src/video/PatrolDialog.vue'
import { useWalls } from '../../src/video/walls'
import type { Me } from '../../src/wire/types'
import { at, show } from './page'

/** The arrangement that the site has stored. */
let stored = ''
let offline = false
let emitLinkUp: () => void = () => undefined
/** The sources in the visible cells; "!" marks a pinned one. */
const layout = () => {
  const w = useWalls().wall
  return w.cells.slice(0, w.size).map((c) => c.source + (c.pinned ? '!' : '')).join()
}

/** Advances the fake timers, and also the page's clock, whose timer started before they were installed. */
async function wait(ms: number): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms)
  setServerTime(Date.now())
  await nextTick()
}

/** Reloads the page as the user li. */
async function reload(): Promise<void> {
  setActivePinia(createPinia())
  const link = useLink()
  link.on = (t, f) => { if (t === 'up') { const before = emitLinkUp; emitLinkUp = () => { before(); f({ t }) } } }
  emitLinkUp = () => undefined
  useSession().me = { user: { name: 'li' }, unit: { number: 1 }, rights: [] } as unknown as Me
  useVideo().sources = new Map(['a', 'b', 'c', 'd', 'e'].map((id) => [id, { id, name: id, kind: 'fixed', online: true }]))
  useWalls()
  await vi.advanceTimersByTimeAsync(10)
}
beforeEach(() => {
  vi.useFakeTimers()
  localStorage.clear()
  stored = ''
  offline = false
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    if (offline) throw new TypeError('no way')
    if (url.endsWith('/arrangements/video') && init.method === 'PUT') stored = (JSON.parse(String(init.body)) as { text: string }).text
    return new Response(JSON.stringify({ text: stored, items: [] }), { headers: { 'Content-Type': 'application/json' } })
  })
})
afterEach(() => { vi.useRealTimers(); vi.unstubAllGlobals() })

it('is the same at another desk', async () => {
  await reload()
  useWalls().add('a')
  useWalls().add('b')
  await vi.advanceTimersByTimeAsync(2500)
  localStorage.clear()
  await reload()
  expect(layout()).toBe('a!,b!,,')
})

it('keeps an unsaved change, and saves it when possible', async () => {
  await reload()
  useWalls().add('a')
  await vi.advanceTimersByTimeAsync(2500)
  offline = true
  useWalls().add('b')
  await vi.advanceTimersByTimeAsync(2500)
  offline = false
  await reload()
  expect([layout(), stored.includes('"b"')]).toEqual(['a!,b!,,', true])
  // A change is also saved when the link returns, without a reload.
  offline = true
  useWalls().add('c')
  await vi.advanceTimersByTimeAsync(2500)
  offline = false
  emitLinkUp()
  await vi.advanceTimersByTimeAsync(10)
  expect(stored).toContain('"c"')
  stored = stored.replace('"c"', '"d"') // changed later at another desk
  await reload()
  expect(layout()).toBe('a!,b!,d!,')
})

it('patrols a wall filled by hand after it was saved as a round', async () => {
  await reload()
  const walls = useWalls()
  for (const s of ['a', 'b', 'c', 'd']) walls.add(s)
  const hide = show(PatrolDialog)
  at('round-add').click()
  walls.patrol.rounds.push({ name: '桥', sources: ['e'] })
  await nextTick()
  at('patrol-start').click()
  hide()
  await wait(0)
  const stop = walls.patrolOn()
  await wait(10)
  expect([layout(), walls.plan.length]).toEqual(['a,b,c,d', 2])
  await wait(10500)
  expect(layout()).toBe('e,,,')
  walls.large = 0
  await wait(30000)
  expect(layout()).toBe('e,,,') // the patrol pauses while one cell is enlarged
  stop()
})
