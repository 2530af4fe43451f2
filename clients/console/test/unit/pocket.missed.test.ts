import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useFloor } from '../../src/floor/store'
import { play } from '../../src/journal/player'
import { useFeed } from '../../src/phone/feed'
import { note } from '../../src/phone/outbox/shelf'
import TalkView from '../../src/phone/TalkView.vue'
import type { Burst } from '../../src/wire/types'
import { at, show } from './page'

vi.mock('../../src/journal/player', async (real) => ({ ...await real<object>(), play: vi.fn() }))

const GROUP = 10001
const burst = (id: string, secondsAgo: number) => ({ id, talker: 10102, groups: [GROUP], start: Date.now() - secondsAgo * 1000, duration_ms: 3000 }) as Burst

beforeEach(async () => {
  setActivePinia(createPinia())
  vi.spyOn(note, 'read').mockResolvedValue({ user: 'wang', seq: 1, incarnation: 1, tables: {}, heard: [], since: 1 })
  vi.spyOn(note, 'write').mockResolvedValue()
  await useFeed().open('wang', 10101)
  vi.useFakeTimers()
})
afterEach(() => { vi.useRealTimers(); vi.restoreAllMocks() })

it('saves what was heard as soon as the page is hidden', () => {
  useFeed().hear('a')
  expect(note.write).not.toHaveBeenCalled()
  vi.spyOn(document, 'visibilityState', 'get').mockReturnValue('hidden')
  document.dispatchEvent(new Event('visibilitychange'))
  expect(note.write).toHaveBeenCalledWith('feed', expect.objectContaining({ heard: ['a'] }))
})

it('plays all missed speech with one touch, also what the page learns of meanwhile', async () => {
  const feed = useFeed()
  useFloor().change(String(GROUP), { listen: true })
  for (const b of [burst('a', 60), burst('b', 50)]) feed.bursts.set(b.id, b)
  const hide = show(TalkView)
  await nextTick()
  at('replay').click()
  feed.bursts.set('c', burst('c', 40))
  const { calls } = vi.mocked(play).mock
  for (const [, , ended] of calls) ended!() // ending a burst plays the next, which appends to calls
  expect(calls.map(([b]) => b.id)).toEqual(['a', 'b', 'c'])
  expect([...feed.heard]).toEqual(['a', 'b', 'c'])
  hide()
})
