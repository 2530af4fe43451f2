import { createPinia } from 'pinia'
import { describe, expect, it } from 'vitest'
import { createApp } from 'vue'
import DeliverySummary from '../../src/delivery/DeliverySummary.vue'
import { meantOf, tallyOf, toneOf, worstOf } from '../../src/delivery/delivery'

function render(props: Record<string, unknown>): HTMLElement {
  const root = document.createElement('div')
  createApp(DeliverySummary, props).use(createPinia()).mount(root)
  return root
}

describe('a delivery', () => {
  it('is green only after the other end has said so', () => {
    expect([toneOf('waiting'), toneOf('sent'), toneOf('unreachable')]).toEqual(['warn', 'warn', 'bad'])
    expect([toneOf('delivered'), toneOf('delivered', true), toneOf('confirmed', true)]).toEqual(['good', 'warn', 'good'])
  })

  it('counts everybody, and is as good as its worst recipient', () => {
    const tally = tallyOf(['confirmed', 'sent', 'confirmed'])
    expect([meantOf(tally), worstOf(tally), worstOf({})]).toEqual([3, 'sent', 'unreachable'])
  })

  it('names those who are not reached first, with the reason and what to do', () => {
    const unreached = [{ key: 3, name: '古市镇', reason: '链路中断', advice: '请电话通知' }]
    const text = render({ tally: { confirmed: 2, unreachable: 1 }, unreached }).textContent ?? ''
    expect(text.replace(/\s+/g, '')).toBe('古市镇✕无法送达·链路中断请电话通知✕无法送达1✓✓已确认2共3')
  })

  it('counts a partner that may have the text apart from those who are not reached', () => {
    const unreached = [{ key: 3, name: '武警', reason: '没有回执', advice: '请打电话', unverified: true }]
    const text = render({ tally: { unreachable: 2 }, unreached }).textContent ?? ''
    expect(text.replace(/\s+/g, '')).toBe('武警?待核实·没有回执请打电话?待核实1✕无法送达1共2')
  })
})
