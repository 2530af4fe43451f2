import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { kinds } from '../../src/admin/kinds'
import ObjectTab from '../../src/admin/ObjectTab.vue'
import DialForm from '../../src/calls/DialForm.vue'
import { outsideNumber } from '../../src/calls/outside'
import { useCalls } from '../../src/calls/store'
import MessagePage from '../../src/messages/MessagePage.vue'
import { lookUp, personOf } from '../../src/people/book'
import PositionList from '../../src/map/PositionList.vue'
import { useMap } from '../../src/map/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import type { CallInfo, Me } from '../../src/wire/types'
import NumberPicker from '../../src/people/NumberPicker.vue'
import { at, show } from './page'

/** Finds a field by its data-testid, or by a CSS selector that starts with "input" or "aside". */
const field = (id: string) => document.querySelector<HTMLInputElement>(id.startsWith('input') || id.startsWith('aside') ? id : `[data-testid="${id}"]`)!
async function type(id: string, text: string): Promise<void> {
  field(id).value = text
  field(id).dispatchEvent(new Event('input'))
  await nextTick()
}

/**
 * The ways in which people write a name or number: full, short, extension, name, part of it, full-width, with
 * blanks.
 */
const inputsForLu = ['10301', '301', '0301', '１０３０１', '陆远', '陆　远', ' 陆远 ', '远', '陆远 10301', '陆远（0301）']
const inputsForNobody = ['赵钱孙', '10999']

beforeEach(() => {
  setActivePinia(createPinia())
  useSession().site = { number: 1 } as never
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['dial_out', 'talk_anywhere'] } as unknown as Me
  vi.stubGlobal('fetch', () => Promise.resolve(new Response('{"items":[]}')))
  vi.stubGlobal('ResizeObserver', class { observe() { /* sizes don't change here */ } disconnect() { /* the same */ } })
  for (const [number, name] of [[10301, '陆远'], [10302, '沈青']] as const) {
    useRecord().units.set(number, { number, name, kind: 'person', revision: 1 })
    useRecord().fixes.set(number, { unit: number, lat: 28, lon: 120 + number / 1e5, at: Date.now() })
    useRecord().extensions.set(number, { unit: number, username: `0${number - 10000}`, class: '', vad: false, revision: 1 })
  }
})

describe('people are found by any input', () => {
  it('on 电话', async () => {
    const placed = vi.fn(() => Promise.resolve({} as CallInfo))
    useCalls().place = placed
    const hide = show(DialForm)
    for (const text of inputsForLu) {
      await type('dial-input', text)
      expect(at('dial-submit').textContent, text).toBe('呼叫 陆远')
    }
    hide()
  })
  it('on 通讯录', () => {
    const people = [...useRecord().units.values()].map((u) => personOf(u, undefined))
    for (const text of inputsForLu) expect(lookUp(people, text, 1).map((p) => p.name), text).toEqual(['陆远'])
    for (const text of inputsForNobody) expect(lookUp(people, text, 1), text).toEqual([])
  })
  it.each(['units', 'extensions'])('on 管理, %s', async (id) => {
    const hide = show(ObjectTab, { kind: kinds.find((k) => k.id === id) })
    const rows = () => [...document.querySelectorAll('tbody tr')].map((r) => (r.textContent.includes('陆远') ? '陆远' : r.textContent))
    for (const text of inputsForLu) {
      await type('input', text)
      expect(rows(), text).toEqual(['陆远'])
    }
    await type('input', inputsForNobody[0])
    expect(document.querySelector('.empty')!.textContent).toContain('没有')
    hide()
  })
  it('for the recipients of messages', async () => {
    const hide = show(MessagePage)
    for (const text of inputsForLu) {
      await type('aside input', text)
      expect([...document.querySelectorAll('aside li')].map((e) => e.textContent.includes('陆远')), text).toEqual([true])
    }
    await type('aside input', inputsForNobody[0])
    expect(document.querySelector('aside .empty')!.textContent).toBe('没有找到')
    hide()
  })
  it('for members and groups', async () => {
    const hide = show(NumberPicker, { modelValue: [], kinds: ['unit', 'group'] })
    for (const text of inputsForLu) {
      await type('picker-input', text)
      expect(document.querySelector('.found')!.textContent, text).toContain('陆远')
    }
    await type('picker-input', inputsForNobody[0])
    expect(document.querySelector('.found')!.textContent).toBe('没有找到')
    hide()
  })
  it('on 位置, which also takes coordinates', async () => {
    const hide = show(PositionList)
    const measure = async (text: string) => {
      await type('plot-origin', text)
      at('plot-origin').closest('form')!.dispatchEvent(new Event('submit'))
      await nextTick()
    }
    for (const text of inputsForLu) {
      useMap().chosen = undefined
      await measure(text)
      expect(at('plot-from').textContent, text).toBe('陆远')
    }
    await measure(inputsForNobody[0])
    expect(document.querySelector('form.from .bad')!.textContent).toContain('没有找到')
    await measure('87.6168，43.8256')
    expect(at('plot-from').textContent).toBe('北纬 43.82560°，东经 87.61680°')
    expect([at('plot-swap'), !!at('plot-enter')]).toEqual([null, true])
    // Far from China either number may be the latitude, so the page offers to swap them.
    await measure('51.5, 0.12')
    at('plot-swap').click()
    await nextTick()
    expect(useMap().chosen!.at).toEqual({ lat: 0.12, lon: 51.5 })
    hide()
  })
  it('on 位置, even if an alert makes somebody appear twice', async () => {
    useRecord().alerts.set('a', { id: 'a', unit: 10301, lat: 28.4, lon: 120.7, text: '', state: 'raised', raised: 1, stage: 1 })
    const hide = show(PositionList)
    for (const text of ['陆远', '10301']) {
      useMap().chosen = undefined
      await type('plot-origin', text)
      at('plot-origin').closest('form')!.dispatchEvent(new Event('submit'))
      expect(useMap().chosen, text).toMatchObject({ id: 'aa', name: '陆远' })
    }
    hide()
  })
})

it('finds a telephone number in copied text', () => {
  for (const [text, want] of [
    ['张三 138 5771 2345', '13857712345'], ['电话：0577-6722 2222', '057767222222'], ['(0577)67222222 办公室', '057767222222'], ['张三', ''], ['3号车', ''],
    ['13857712345 或 13957754321', ''],
  ] as const) expect(outsideNumber(text), text).toBe(want)
})

it('expands a short number with a leading zero for new objects', async () => {
  const puts: string[] = []
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) => { if (init?.method === 'PUT') puts.push(url); return Promise.resolve(new Response('{}')) })
  for (const [id, text] of [['units', '0212'], ['positions', '0911']] as const) {
    const hide = show(ObjectTab, { kind: kinds.find((k) => k.id === id) })
    at(`${id}-add`).click()
    await nextTick()
    await type('field-number', text)
    await type('field-name', '防汛值班')
    document.querySelector('#object')!.dispatchEvent(new Event('submit'))
    await vi.waitFor(() => expect(puts.at(-1)).toContain(`/${id}/1${text}`))
    hide()
  }
})
