import { describe, expect, it } from 'vitest'
import { nextTick, shallowRef } from 'vue'
import { useGoneAlerts, useGoneDangers } from '../../src/partners/gone'
import { partnerDrawings, partnerMarkers, partnerOf } from '../../src/partners/markers'
import { ordersAfter, standingOrders, urgentWithGroups } from '../../src/partners/orders'
import { endsSoon, readersOf } from '../../src/partners/scope'
import type { DisclosedAlert, DisclosedMessage, Disclosure, PartnerInfo, PartnerPlaces } from '../../src/wire/types'

describe('the partners that read a group', () => {
  const partners = [
    { id: 'a', name: '蓝天' }, { id: 'b', name: '文县', link: { up: false } }, { id: 'c', name: '武警' },
  ] as PartnerInfo[]
  const disclosure = (partner: string, rest = {}) =>
    ({ partner, kinds: ['messages'], groups: [11001], until: 2000, approved: {}, ...rest }) as Disclosure
  const readers = (all: Disclosure[], marked = false) => readersOf(partners, all, { groups: [11001], marked, now: 1000 })

  it('tells those that get a message from those that are cut off', () => {
    expect(readers([disclosure('a'), disclosure('b')])).toEqual({ reached: ['蓝天'], cutOff: ['文县'], outsideExercise: [] })
  })
  it('names those that miss a marked message', () => {
    expect(readers([disclosure('a'), disclosure('c', { exercises: true })], true))
      .toEqual({ reached: ['武警'], cutOff: [], outsideExercise: ['蓝天'] })
  })
  it('names a partner whose device is in a temporary group', () => {
    const helping = [{ ...partners[0], added: [11001] }]
    expect(readersOf(helping, [], { groups: [11001], marked: true, now: 1000 }).reached).toEqual(['蓝天'])
  })
  it('warns of an end that no other disclosure follows', () => {
    const d = disclosure('a')
    expect([[d], [d, disclosure('a', { until: 9e6 })]].map((all) => endsSoon(d, all, 1000))).toEqual([true, false])
  })
  it('counts only the messages of this group, while they are disclosed', () => {
    const others = [{ approved: undefined }, { until: 1000 }, { groups: [11002] }, { kinds: ['locations'] }]
    expect(readers(others.map((x) => disclosure('a', x))).reached).toEqual([])
  })
})

it('puts the partner’s name on each of its things on our map', () => {
  const point = { lat: 30, lon: 120 }
  const places: PartnerPlaces[] = [{
    partner: 'b', name: '文县', orders: [], warnings: [],
    locations: [{ id: 'u', name: '赵六', at: 0, ...point }],
    alerts: [{ id: 'x', unit: 'u', name: '赵六', raised: 0, point }],
    annotations: [{ id: 'd', kind: 'line', points: [point, point], text: '塌方', at: 0 }],
  }]
  expect(partnerMarkers(places, 0).map((m) => [m.kind, m.name, partnerOf(m)]))
    .toEqual([['person', '文县·赵六', 'b'], ['alert', '文县·赵六', 'b']])
  expect(partnerDrawings(places)[0].text).toBe('文县·塌方')
})

it('names an alert that has left the picture, but not one that a cut hides or a further press continues', async () => {
  const alert = (id: string, unit: string) => ({ id, unit, name: unit, raised: 0 })
  const shown = shallowRef<DisclosedAlert[] | undefined>([alert('1', '赵六'), alert('2', '王五')])
  const { gone } = useGoneAlerts(() => shown.value)
  for (const next of [undefined, [alert('3', '赵六')]]) {
    shown.value = next
    await nextTick()
  }
  expect(gone.value.map((a) => a.name)).toEqual(['王五'])
})

it('says that an order or a warning is withdrawn, but nothing of a warning that is lifted', async () => {
  const places = (rest: object) => [{ partner: 'a', orders: [], warnings: [], annotations: [], ...rest }]
  const orders = [{ id: 'o', at: Date.now() }]
  const shown = shallowRef(places({ orders, warnings: [{ id: 'rain' }, { id: 'wind' }] }))
  const { kindsOf } = useGoneDangers(() => shown.value)
  const after = async (next: object) => { shown.value = places(next); await nextTick(); return kindsOf('a') }
  expect(await after({ orders, warnings: [{ id: 'clear', over: true }, { id: 'wind' }], replaced: ['rain'] }))
    .toEqual([])
  expect(await after({ orders, warnings: [{ id: 'wind' }] })).toEqual([])
  expect(await after({})).toEqual(['order', 'warning'])
  expect(kindsOf('b')).toEqual([])
})

it('finds all real orders and flash messages that followed an order in any of its groups', () => {
  const order = (at: number, group: string, text: string, rest = {}) =>
    ({ id: group + at, from: '', name: '', order: true, flash: true, at, group, text, ...rest })
  const all = [
    order(1, 'a', '东'), order(1, 'b', '东'), order(2, 'b', '西'), order(3, 'c', '南'),
    order(4, 'a', '北', { exercise: true }), order(5, 'a', '待命', { order: false }), order(5, 'b', '待命', { order: false }),
  ]
  expect(ordersAfter(all[0], all).map((m) => m.text)).toEqual(['西', '待命'])
  const named = urgentWithGroups({ messages: all, groups: [{ id: 'a', name: '一组' }, { id: 'b', name: '二组' }] })
  expect(ordersAfter(named[0], named).map((m) => m.text)).toEqual(['〔二组〕西', '〔一组、二组〕待命'])
})

it('a partner’s order stands out until its call-off, whatever its date', () => {
  const message = (id: string, more: Partial<DisclosedMessage>) =>
    ({ id, group: 'g', text: id, at: 1, flash: true, ...more }) as DisclosedMessage
  const [order, drill] = [message('a', { order: true }), message('b', { order: true, exercise: true })]
  const copy = { ...order, id: 'a2', group: 'h' }
  const week = 7 * 24 * 3600e3
  expect(standingOrders([order, copy, drill], week)).toEqual([order])
  expect(standingOrders([order, copy, drill, message('c', { calls_off: 'a2' })], 2)).toEqual([drill])
})
