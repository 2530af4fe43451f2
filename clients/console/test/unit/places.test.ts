// Rows and buttons keep their places, so that the second click of a double click hits nothing else.
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { useMatterRows } from '../../src/matter/matters'
import { useCallMatters } from '../../src/calls/call_matters'
import CallList from '../../src/calls/CallList.vue'
import { useCalls } from '../../src/calls/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { question } from '../../src/ui/ask'
import { arrange } from '../../src/ui/places'
import { keepStill, STILL_MS } from '../../src/ui/still'
import type { Alert, CallInfo, Me } from '../../src/wire/types'
import { at, show, showQueue } from './page'

let hide = () => undefined as void
let requests: string[]
beforeEach(() => {
  setActivePinia(createPinia())
  requests = []
  vi.stubGlobal('fetch', (url: string) => { requests.push(url.replace('/api/v1', '')); return Promise.resolve(new Response('{}')) })
  useSession().me = {
    user: { name: 'li' }, unit: { number: 10001 }, rights: ['talk_anywhere', 'force_clear', 'admit_call'], position: { number: 10901 },
  } as unknown as Me
})
afterEach(() => { hide(); vi.unstubAllGlobals(); vi.useRealTimers() })

const call = (id: string, more: Partial<CallInfo> = {}) =>
  useCalls().live.set(id, { id, state: 'queued', position: 10901, since: Number(id), from_name: id, ...more })
const rows = (prefix: string) =>
  [...document.querySelectorAll(`[data-testid^="${prefix}-"][data-state]`)].map((e) => (e as HTMLElement).dataset.testid!.slice(prefix.length + 1))

it('puts new urgent rows behind existing ones, and moves none', () => {
  const urgency = (id: string) => Number(id[0])
  const placed = (...ids: string[]) => new Map(ids.map((id) => [id, urgency(id)]))
  expect(arrange(placed(), ['0a', '2a', '1a', '2b'], urgency)).toEqual(['2a', '2b', '1a', '0a'])
  expect(arrange(placed('0a', '2a', '0b'), ['0a', '0b', '2a', '2b', '0c'], urgency)).toEqual(['0a', '2a', '2b', '0b', '0c'])
  expect(arrange(placed('0a', '0b'), ['0a', '0b', '2a'], urgency)).toEqual(['2a', '0a', '0b'])
})

it('moves a row up that has become more urgent, and none down', () => {
  const before = new Map([['a', 2], ['b', 2], ['c', 1], ['d', 0]])
  const now: Record<string, number> = { a: 0, b: 2, c: 1, d: 2 }
  expect(arrange(before, ['b', 'd', 'c', 'a'], (id) => now[id])).toEqual(['a', 'b', 'd', 'c'])
})

describe('the cards of calls', () => {
  it('keep their place after an answer until the pointer has left', async () => {
    vi.useFakeTimers()
    call('1'); call('2'); call('3')
    hide = show(CallList)
    const list = at('call-1').parentElement!
    list.dispatchEvent(new Event('pointerenter'))
    at('call-1-answer').click()
    call('1', { state: 'answered', by: 'li', since: 99 })
    await nextTick()
    expect(rows('call')).toEqual(['1', '2', '3'])
    call('4')
    await nextTick()
    expect(rows('call')).toEqual(['1', '2', '3', '4'])
    list.dispatchEvent(new Event('pointerleave'))
    await vi.advanceTimersByTimeAsync(3000)
    expect(rows('call')).toEqual(['2', '3', '4', '1'])
  })
  it('leave a warning’s automatic calls off the working screen', () => {
    call('1', { state: 'dialling', position: undefined, digits: '13900000001' })
    call('2', { state: 'ringing', position: undefined, to: 10001 })
    call('3')
    expect(useCallMatters().rows().map((m) => m.id)).toEqual(['2', '3'])
  })
  it("ask before ending somebody else's call or removing a caller from a group", async () => {
    call('1', { state: 'answered', by: 'wang', position: 10902 })
    call('2', { state: 'in_group', by: 'li' })
    hide = show(CallList)
    for (const [button, path] of [['call-1-hang', '/calls/1/hang'], ['call-2-dismiss', '/calls/2/dismiss']] as const) {
      at(button).click()
      expect(requests).not.toContain(path)
      question.value!.answer(true)
      await vi.waitFor(() => expect(requests).toContain(path))
    }
  })
})

it('keeps an alert in place when it is taken', async () => {
  const alert = (id: string, raised: number, state = 'raised') => useRecord().alerts.set(id, { id, unit: 10002, state, raised, stage: 0 } as Alert)
  alert('a', 2); alert('b', 1)
  hide = showQueue(useMatterRows)
  at('queue').dispatchEvent(new Event('pointerenter'))
  alert('a', 2, 'acknowledged')
  await nextTick()
  expect(rows('alert')).toEqual(['a', 'b'])
})

describe('a button', () => {
  const place = (b: HTMLElement, x: number, y: number) => { b.getBoundingClientRect = () => new DOMRect(x, y, 80, 30) }
  const add = (x: number, y: number) => {
    const b = document.createElement('button')
    place(b, x, y)
    document.body.append(b)
    return b
  }
  const isBlocked = (b: HTMLElement) => b.hasAttribute('data-still')
  const movePointer = (x: number, y: number) => window.dispatchEvent(new MouseEvent('pointermove', { clientX: x, clientY: y }))
  let existing: HTMLElement
  beforeEach(() => {
    document.body.innerHTML = ''
    existing = add(0, 0)
    hide = keepStill(document.body)
    window.dispatchEvent(new Event('resize')) // makes keepStill record where the buttons are
  })

  it('ignores clicks for half a second after it has moved under the pointer', async () => {
    movePointer(10, 10)
    place(existing, 0, 40)
    const fresh = add(0, 0)
    const far = add(900, 600)
    await vi.waitFor(() => expect([isBlocked(existing), isBlocked(fresh), isBlocked(far)]).toEqual([true, true, false]))
    await new Promise((r) => setTimeout(r, STILL_MS + 20))
    expect([isBlocked(existing), isBlocked(fresh)]).toEqual([false, false])
  })
  it('ignores a click before the change is painted', async () => {
    vi.stubGlobal('requestAnimationFrame', () => 1)
    const fresh = add(0, 0)
    await Promise.resolve()
    window.dispatchEvent(new MouseEvent('pointerdown', { clientX: 10, clientY: 10 }))
    expect(isBlocked(fresh)).toBe(true)
    expect(isBlocked(existing)).toBe(false)
  })
  it('works again within a second on a page that keeps moving', async () => {
    vi.stubGlobal('requestAnimationFrame', () => 1)
    vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] })
    const blocked: boolean[] = []
    for (let i = 0; i < 40; i++) {
      place(existing, 0, i % 2 ? 0 : 40)
      add(900, 600)
      await Promise.resolve()
      window.dispatchEvent(new MouseEvent('pointerdown', { clientX: 10, clientY: 10 }))
      blocked.push(isBlocked(existing))
      vi.advanceTimersByTime(100)
    }
    vi.useRealTimers()
    // One sample every 100 ms: blocked for 1 s, then clickable for 0.5 s, and so on.
    expect(blocked.map(Number).join('')).toMatch(/^(1{10}0{5})+1*$/)
  })
  it('works after scrolling, and always if it is a talk key', async () => {
    movePointer(10, 10)
    place(existing, 0, 90)
    window.dispatchEvent(new Event('scroll'))
    const key = document.createElement('button')
    key.dataset.hold = ''
    place(key, 0, 0)
    document.body.append(key)
    const fresh = add(0, 0)
    await vi.waitFor(() => expect(isBlocked(fresh)).toBe(true))
    expect([isBlocked(existing), isBlocked(key)]).toEqual([false, false])
  })
})
