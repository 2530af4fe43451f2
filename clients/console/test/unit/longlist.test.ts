import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { defineComponent, h, nextTick, ref } from 'vue'
import LongList from '../../src/ui/LongList.vue'
import { partsOf } from '../../src/ui/parts'
import { show } from './page'

/** Replaces the browser's observer, so that a test decides what is visible. */
class FakeObserver {
  static last: FakeObserver
  watched: Element[] = []
  constructor(readonly told: (e: unknown[]) => void) { FakeObserver.last = this }
  observe(e: Element): void { if (!this.watched.includes(e)) this.watched.push(e) }
  disconnect(): void { this.watched = [] }
  /** Reports these parts of the list as visible, and all others as hidden. */
  async sees(parts: number[], height = 500): Promise<void> {
    this.watched = this.watched.filter((e) => e.isConnected)
    this.told(this.watched.map((target, i) => ({ target, isIntersecting: parts.includes(i), boundingClientRect: { height } })))
    await nextTick()
  }
}
const rows = ref<number[]>([])
const list = ref<{ draw: (key: number) => void }>()
const page = defineComponent(() => () => h('table', { class: 'scroll' }, h(LongList as never, {
  ref: list, rows: rows.value, by: (n: number) => n, tag: 'tbody', step: 10,
}, { default: ({ row }: { row: number }) => h('tr', h('td', h('input', { id: `n${row}` }))) })))
const drawn = () => [...document.querySelectorAll('input')].map((e) => Number(e.id.slice(1)))
/** A long list draws its parts one after the other. */
const expectDrawn = (want: number[]) => vi.waitFor(() => expect(drawn()).toEqual(want))
const heightOf = (part: number) => document.querySelectorAll('tbody')[part].style.height
let hide = (): void => undefined

beforeEach(() => {
  vi.stubGlobal('IntersectionObserver', FakeObserver)
  setActivePinia(createPinia())
  rows.value = Array.from({ length: 300 }, (_, i) => i)
  hide = show(page)
})
afterEach(() => { hide(); vi.unstubAllGlobals() })

test('only rows near the visible ones are drawn', async () => {
  expect(drawn()).toHaveLength(10)
  await FakeObserver.last.sees([20, 21])
  await expectDrawn(Array.from({ length: 20 }, (_, i) => 200 + i))
})

test('a hidden part keeps its height', async () => {
  await FakeObserver.last.sees([0, 1], 300)
  expect(heightOf(7)).toBe('300px')
  await expectDrawn(Array.from({ length: 20 }, (_, i) => i))
  await FakeObserver.last.sees([1], 350)
  expect(heightOf(0)).toBe('350px')
  expect(heightOf(1)).toBe('')
})

test("a field in use isn't removed", async () => {
  document.querySelector<HTMLInputElement>('#n3')!.focus()
  await FakeObserver.last.sees([25])
  expect(drawn()).toContain(3)
})

test('a filtered list shows its few rows, and an empty list can fill up later', async () => {
  await FakeObserver.last.sees([29])
  rows.value = [7]
  await nextTick()
  await FakeObserver.last.sees([0])
  await expectDrawn([7])
  rows.value = []
  await nextTick()
  expect(drawn()).toEqual([])
  rows.value = [1, 2]
  await nextTick()
  await FakeObserver.last.sees([0])
  await expectDrawn([1, 2])
})

test('a row out of sight can be drawn to be scrolled to', async () => {
  list.value!.draw(132)
  await nextTick()
  expect(drawn()).toContain(132)
})

test('the printed list is complete', async () => {
  rows.value = rows.value.slice(0, 95)
  window.dispatchEvent(new Event('beforeprint'))
  await nextTick()
  expect(drawn()).toHaveLength(95)
  window.dispatchEvent(new Event('afterprint'))
  await nextTick()
  expect(drawn()).toHaveLength(10)
})

test("showing a part doesn't redraw the others", async () => {
  const renderRow = vi.fn((row: number) => h('i', row))
  hide()
  hide = show(defineComponent(() => () => h('div', {
    class: 'scroll',
  }, h(LongList as never, { rows: rows.value, by: (n: number) => n, step: 10 }, { default: ({ row }: { row: number }) => renderRow(row) }))))
  renderRow.mockClear()
  await FakeObserver.last.sees([0, 20])
  await vi.waitFor(() => expect(renderRow).toHaveBeenCalled())
  expect(renderRow.mock.calls.map(([n]) => n)).toEqual(Array.from({ length: 10 }, (_, i) => 200 + i))
})

test('unchanged parts keep their arrays', () => {
  const all = Array.from({ length: 25 }, (_, i) => i)
  const before = partsOf(all, 10)
  const after = partsOf(all.map((n) => (n === 12 ? 99 : n)), 10, before)
  expect(after.map((p, i) => p === before[i])).toEqual([true, false, true])
  expect(partsOf([...all, 25], 10, before).flat()).toEqual([...all, 25])
  expect(partsOf([], 10, before)).toEqual([])
})
