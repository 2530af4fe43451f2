import { readFileSync } from 'node:fs'
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { h, nextTick, shallowRef } from 'vue'
import EntryLine from '../../src/duty/EntryLine.vue'
import AreaActions from '../../src/map/tools/AreaActions.vue'
import ChatComposer from '../../src/phone/chat/ChatComposer.vue'
import { useCompose } from '../../src/phone/compose'
import { useOutbox } from '../../src/phone/outbox/store'
import LoginAlert from '../../src/security/LoginAlert.vue'
import { explain } from '../../src/ui/fault'
import { dropSecondPresses, HOLD_MS, once } from '../../src/ui/once'
import { STILL_MS } from '../../src/ui/still'
import { perform, RETRY_WITHIN_MS } from '../../src/wire/act'
import { get, post } from '../../src/wire/http'
import { at, show } from './page'
import { sources } from './sources'

let keys: string[]
let answer: () => Promise<Response>
let hide: (() => void) | undefined
const never = () => new Promise<never>(() => undefined)
const lost = () => Promise.reject(new TypeError('no answer'))
const settled = () => vi.advanceTimersByTimeAsync(0)
beforeEach(() => {
  vi.useFakeTimers()
  localStorage.clear()
  setActivePinia(createPinia())
  ;[keys, answer] = [[], never]
  vi.stubGlobal('fetch', (_: string, init: { method: string; headers: Record<string, string> }) => {
    if (init.method === 'GET') return never()
    keys.push(init.headers['Idempotency-Key'])
    return answer()
  })
})
afterEach(() => { hide?.(); hide = undefined; vi.useRealTimers(); vi.unstubAllGlobals() })

const field = () => document.querySelector<HTMLInputElement>('form input:not([type=file]), form textarea')!
async function type(value: string): Promise<void> {
  Object.assign(field(), { value }).dispatchEvent(new Event('input'))
  await nextTick()
}
async function submit(): Promise<void> {
  document.querySelector('form')!.dispatchEvent(new Event('submit', { cancelable: true }))
  await settled()
}

describe('an act', () => {
  it('keeps its form busy until the answer has come', async () => {
    let reply!: (r: Response) => void
    answer = () => new Promise((resolve) => { reply = resolve })
    hide = show(EntryLine)
    await type('已封路')
    await submit()
    await submit()
    expect([keys.length, at('entry-save').getAttribute('aria-disabled')]).toEqual([1, 'true'])
    reply(new Response('{}'))
    await vi.waitFor(() => expect(at('entry-save').hasAttribute('aria-disabled')).toBe(false))
  })

  it('keeps its key for a retry, but not for other words, after a refusal, or much later', async () => {
    const onSubmit = once(() => post('/entries', { text: field().value }).catch(() => undefined))
    hide = show({ render: () => h('form', { onSubmit }, [h('input'), h('button', { 'data-testid': 'entry-save' })]) })
    async function write(text: string, reply: typeof answer): Promise<void> {
      answer = reply
      await type(text)
      await submit()
      await vi.waitFor(() => expect(at('entry-save').hasAttribute('aria-disabled')).toBe(false))
    }
    await write('甲', lost)
    await write('甲', lost)
    await write('甲', async () => new Response('{}'))
    await write('甲', lost)
    await write('乙', async () => new Response('{"error":{"fault":"bad_request"}}', { status: 400 }))
    await write('甲', lost) // another act has come between
    await write('乙', lost)
    vi.setSystemTime(Date.now() + RETRY_WITHIN_MS)
    await write('乙', lost)
    expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 0, 3, 4, 5, 6, 7])
  })

  it('says that a change without an answer may be made, and promises a safe retry only if it is one', async () => {
    async function said(work: () => Promise<unknown>, isConnected = true): Promise<unknown> {
      let text: unknown
      await perform({ isConnected }, async () => { text = await work().catch(explain) })
      return text
    }
    answer = lost
    expect(await said(() => post('/orders'))).toMatch(/不确定是否已发出.*不会重复发送/)
    expect(await said(() => post('/orders'), false)).toMatch(/不确定是否已发出.*请先核实/)
    expect(await said(() => post('/login'))).toBe('连不上服务器')
    expect(await post('/orders').catch(explain)).toBe('连不上服务器') // nobody has pressed anything
    answer = async () => { answer = lost; return new Response('{}') }
    expect(await said(() => post('/groups').then(() => post('/orders')))).toMatch(/请先核实/)
    vi.stubGlobal('fetch', lost)
    expect(await said(() => get('/orders'))).toBe('连不上服务器')
  })

  it('waits for a change that its handler doesn\'t return, and holds up no other row', () => {
    const row = (n: number) => h('button', { onClick: once(() => { void post(`/matters/${n}/take`) }) })
    hide = show({ render: () => [row(1), row(2)] })
    for (const b of document.querySelectorAll('button')) { b.click(); b.click() }
    expect(keys).toHaveLength(2)
  })

  it('never holds up a call for help', () => {
    hide = show(LoginAlert, { user: 'li', password: 'secret' })
    at('login-alert').click()
    at('login-alert').click()
    expect(keys).toHaveLength(2)
  })

  it('sends a phone\'s text once, however slow its disk is', async () => {
    const write = vi.spyOn(useOutbox(), 'write').mockImplementation(never)
    useCompose().note('堤坝正常')
    hide = show(ChatComposer, { chat: useCompose().chat })
    await submit()
    await submit()
    expect(write).toHaveBeenCalledOnce()
  })

  it('has no button or form that the template compiler doesn\'t see', () => {
    const byHand = /\b(h|createElement)\('(button|form)'|(addEventListener|useEvent)\('submit'/
    expect(sources('src').filter((file) => byHand.test(readFileSync(file, 'utf8')))).toEqual([])
  })
})

describe('the duty log', () => {
  let replies: ((r: Response | Promise<Response>) => void)[]
  const written = vi.fn()
  beforeEach(async () => {
    replies = []
    written.mockClear()
    answer = () => new Promise((resolve) => { replies.push(resolve) })
    hide = show(EntryLine, { onWritten: written })
    await type('慢一')
    await submit()
    await type('慢二')
  })

  it('keeps what was typed while an entry was on its way', async () => {
    replies[0](new Response('{}'))
    await vi.waitFor(() => expect(written).toHaveBeenCalledWith(false))
    expect(field().value).toBe('慢二')
  })
  it('takes the next entry at once, and keeps the first for a retry if its answer is lost', async () => {
    await submit()
    replies[0](lost())
    replies[1](new Response('{}'))
    await vi.waitFor(() => expect(field().value).toBe(''))
    expect(at('entry-unsaved').textContent).toContain('未确认已记下：慢一')
    at('entry-unsaved').querySelector('button')!.click()
    await settled()
    replies[2](new Response('{}'))
    await vi.waitFor(() => expect(written.mock.calls).toEqual([[false], [true]]))
    expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 1, 0])
  })
})

describe('a second press', () => {
  beforeEach(() => {
    document.body.innerHTML = '<button data-testid="a"></button><button data-testid="b"></button>'
      + '<button data-testid="talk" data-hold></button><button data-testid="help" data-always="help"></button>'
      + '<button data-testid="sos" data-hold="emergency"></button>'
    hide = dropSecondPresses(window)
  })
  const passes = (id: string, timeStamp: number, e: Event) =>
    at(id).dispatchEvent(Object.defineProperty(e, 'timeStamp', { value: timeStamp }))
  const init = { bubbles: true, cancelable: true }
  function click(id: string, ms: number, detail: number, pointerType = 'mouse', clientX = 0): boolean {
    passes(id, ms, new PointerEvent('pointerdown', { ...init, pointerType }))
    return passes(id, ms, new MouseEvent('click', { ...init, detail, clientX }))
  }

  it('is dropped whatever it hits, but steady clicking goes on', () => {
    expect([click('a', 0, 1), click('b', 200, 2), click('b', STILL_MS, 3), click('a', STILL_MS + 50, 1)])
      .toEqual([true, false, true, true])
  })
  it('of a finger is known by its place', () => {
    expect([click('a', 0, 1, 'touch'), click('b', 100, 1, 'touch', 5), click('b', 200, 1, 'touch', 60)])
      .toEqual([true, false, true])
  })
  it('counts on the talk key and on a call for help', () => {
    expect([click('a', 0, 1), click('talk', 100, 2), click('help', 200, 3)]).toEqual([true, true, true])
  })
  it('adds nothing to a call for help by the same key', () => {
    expect([0, 200, STILL_MS].map((ms) => click('help', ms, 1, 'touch', ms))).toEqual([true, false, true])
  })
  it('talks on a key that has taken the first one\'s place only if it is held', () => {
    const down = vi.fn()
    for (const id of ['talk', 'sos']) at(id).addEventListener('pointerdown', () => { down(id) })
    const finger = (type: string, id: string, ms: number, clientX = 0) =>
      passes(id, ms, new PointerEvent(type, { ...init, pointerType: 'touch', clientX }))
    click('a', 0, 1, 'touch')
    finger('pointerdown', 'talk', 120)
    finger('pointerup', 'talk', 180)
    vi.advanceTimersByTime(HOLD_MS)
    finger('pointerdown', 'talk', 250)
    expect(down).not.toHaveBeenCalled()
    vi.advanceTimersByTime(HOLD_MS)
    finger('pointerdown', 'sos', 260)
    finger('pointerdown', 'talk', 270, 60) // beside the first button
    finger('pointerdown', 'talk', STILL_MS)
    expect(down.mock.calls.flat()).toEqual(['talk', 'sos', 'talk', 'talk'])
  })
  it('of Enter is dropped, unless something was typed in between', () => {
    const enter = (ms: number, repeat = false) => passes('a', ms, new KeyboardEvent('keydown', { ...init, key: 'Enter', repeat }))
    expect([enter(0), enter(100), enter(900, true), enter(1000)]).toEqual([true, false, false, true])
    passes('a', 1050, new Event('input', init))
    expect(enter(1100)).toBe(true)
  })
})

it('keeps the words of an order with their area', async () => {
  const around = (lat: number) => ({ polygons: [], circles: [{ centre: { lat, lon: 119 }, metres: 500 }] })
  const area = shallowRef(around(28))
  hide = show({ render: () => h(AreaActions, { area: area.value }) })
  Object.assign(at('area-evacuate'), { disabled: false }).click() // nobody is in the area
  await nextTick()
  const usual = field().value
  await type('上溪村向小学撤离')
  area.value = around(29)
  await nextTick()
  expect(field().value).toBe(usual)
  area.value = around(28)
  await nextTick()
  expect(field().value).toBe('上溪村向小学撤离')
})
