import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import ObjectTab from '../../src/admin/ObjectTab.vue'
import { kinds } from '../../src/admin/kinds'
import DialForm from '../../src/calls/DialForm.vue'
import { emergencyNumber } from '../../src/calls/emergency'
import { useCalls } from '../../src/calls/store'
import { usePeople } from '../../src/people/store'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import type { CallInfo, Me, SiteInfo, Unit } from '../../src/wire/types'
import { toasts } from '../../src/ui/toast'
import NumberPicker from '../../src/people/NumberPicker.vue'
import { at, show } from './page'

/** Maps what is dialled to the emergency number that it reaches. */
const table = { 110: '110', 119: '119', 9110: '110', 9119: '119', 12119: '12119' }

beforeEach(() => {
  setActivePinia(createPinia())
  usePeople().load = () => Promise.resolve()
  useSession().site = { number: 1, emergency: table } as unknown as SiteInfo
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: [] } as unknown as Me
  for (const [number, name] of [[10110, '王小明'], [12119, '孙九'], [10111, '赵一']] as const) {
    useRecord().units.set(number, { number, name, kind: 'person' } as Unit)
  }
})

it('recognises an emergency number in any notation', () => {
  for (const text of ['110', ' 110 ', '１１０', 'tel:110', '110#', '9110', '9-110', '9，110']) expect(emergencyNumber(text, table), text).toBe('110')
  for (const text of ['10110', '1100', '王小明', '', 'constructor']) expect(emergencyNumber(text, table), text).toBeUndefined()
  expect(emergencyNumber('110', undefined)).toBeUndefined()
})

it('dials 110 even if a colleague has that short number', async () => {
  const placed = vi.fn(() => Promise.resolve({} as CallInfo))
  useCalls().place = placed
  const hide = show(DialForm)
  const dial = async (text: string) => {
    const input = at('dial-input') as HTMLInputElement
    input.value = text
    input.dispatchEvent(new Event('input'))
    await nextTick()
    const label = at('dial-submit').textContent
    at('dial-submit').closest('form')!.dispatchEvent(new Event('submit'))
    await vi.waitFor(() => expect(input.value).toBe(''))
    return label
  }
  expect(await dial('１１０')).toBe('呼叫 110 报警电话')
  expect(placed).toHaveBeenLastCalledWith({ digits: '110' })
  expect(await dial('10110')).toBe('呼叫 王小明')
  expect(placed).toHaveBeenLastCalledWith({ to: 10110 })
  useRecord().units.set(10801, { number: 10801, name: '值班电话', kind: 'phone' } as Unit)
  useSession().me = { ...useSession().me!, rights: ['dial_out'] }
  for (const text of ['０８０１', '值班电话 10801']) {
    expect(await dial(text), text).toBe('呼叫 值班电话')
    expect(placed).toHaveBeenLastCalledWith({ to: 10801 })
  }
  for (const [text, digits] of [
    ['138-5771-2345', '13857712345'], ['(0577)67222222', '057767222222'], ['+86 138 5771 2345', '+8613857712345'], ['0577－67222222', '057767222222'],
  ] as const) {
    expect(await dial(text), text).toBe('拨号')
    expect(placed).toHaveBeenLastCalledWith({ digits })
  }
  hide()
})

it("explains why it doesn't dial", async () => {
  const hide = show(DialForm)
  const input = at('dial-input') as HTMLInputElement
  for (const [text, why] of [['王二', '没有找到此人'], ['13857712345', '没有拨打外线的权限']] as const) {
    input.value = text
    input.dispatchEvent(new Event('input'))
    await nextTick()
    at('dial-submit').closest('form')!.dispatchEvent(new Event('submit'))
    expect(toasts.at(-1)!.text).toContain(why)
    await vi.waitFor(() => expect(at('dial-submit').hasAttribute('aria-disabled')).toBe(false))
  }
  hide()
})

it('warns about such numbers on the page of units', () => {
  const hide = show(ObjectTab, { kind: kinds.find((k) => k.id === 'units') })
  expect(at('units-10110').textContent).toContain('10110 的短号 110 是报警电话，请拨全号 10110')
  expect(at('units-12119').textContent).toContain('12119 是紧急电话，呼叫 12119 请拨短号 2119')
  expect(at('units-10111').textContent).not.toContain('短号')
  hide()
})

it('shows a waiting emergency call to its caller without an answer button', () => {
  const calls = useCalls()
  const call = { id: 'x', state: 'queued', from: 10001, by: 'li', by_unit: 10001, digits: '110', since: 1 } as CallInfo
  calls.live.set('x', call)
  expect([calls.waiting.length, calls.active.length]).toEqual([0, 1])
  // Somebody else's emergency call is listed as waiting.
  calls.live.set('x', { ...call, from: 10301, by: '', by_unit: 0 })
  expect([calls.waiting.length, calls.active.length, calls.ringing.length]).toEqual([1, 0, 0])
})

it('offers the police before the colleague for a transfer', async () => {
  const picked = vi.fn()
  const hide = show(NumberPicker, { modelValue: [], kinds: ['unit'], single: true, calls: true, 'onUpdate:modelValue': picked })
  const input = at('picker-input') as HTMLInputElement
  for (const [text, number] of [['110', 110], ['10110', 10110]] as const) {
    input.value = text
    input.dispatchEvent(new Event('input'))
    await nextTick()
    input.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter' }))
    expect(picked).toHaveBeenLastCalledWith([number])
    await nextTick()
  }
  hide()
})
