// @vitest-environment node
import { describe, expect, it } from 'vitest'
import { worker } from '../../src/map/drawings'
import { urgent } from '../../src/phone/urgent'
import { deliveryOf } from '../../src/warnings/delivery'
import { condition, contains, percent, readCodes, shortCode } from '../../src/warnings/division'
import { blank, contradicts, droppedTexts, lacks, reachOf, requestOf, updating } from '../../src/warnings/form'
import { endOf, flagsOf } from '../../src/warnings/notice'
import { refresh, standing } from '../../src/warnings/own'
import { board, fold, matches } from '../../src/warnings/recipients'
import { draw, finished } from '../../src/warnings/shapes'
import type { Shapes } from '../../src/warnings/shapes'
import { silent, wav } from '../../src/warnings/wav'
import { verdict } from '../../src/warnings/ways'
import type { GatewayState, Message, Notice, OwnNotice, Recipient, Tally, WarningPart } from '../../src/wire/types'

const part: WarningPart = {
  hazard: '11B03', colour: 'orange', period: { expires: '2026-07-01T20:00:00+08:00' }, area: [{ divisions: ['331124101000'] }],
  texts: [{ language: 'en', description: 'Rain' }, { language: 'zh-CN', places: ['古市镇'], description: '古市镇有暴雨', instruction: '转移到学校' }],
}
const notice = (more: Partial<Notice> = {}, parts = [part]): Notice => ({
  id: 'n', kind: 'alert', title: '暴雨', colour: 'orange', audience: {}, by: 'wangfang', at: 1,
  warning: { id: { sender: 's', identifier: 'i' }, kind: 'alert', status: 'actual', scope: 'public', parts }, ...more,
})
const own = (id: string, more: Partial<OwnNotice> = {}): OwnNotice => ({ id, kind: 'alert', colour: 'blue', title: id, at: 1, ...more })
const person = (unit: number, more: Partial<Recipient> = {}): Recipient =>
  ({ site: 1, unit, name: '张三', why: 'area', listed: 1, rule: 1, must_confirm: true, ...more })
const evidence = { at: 2, means: 'page' } as const

describe('a notice', () => {
  it('says when it has no area, or ends something that never came', () => {
    expect(flagsOf(notice())).toEqual([])
    expect(flagsOf(notice({}, [{ ...part, area: undefined }]))).toEqual(['no_area'])
    expect(flagsOf(notice({ kind: 'cancel', orphan: true }, []))).toEqual(['orphan_cancel'])
  })
  it('ends with its last event, or never if a part has no end', () => {
    const later = '2026-07-02T08:00:00+08:00'
    expect(endOf(notice({}, [part, { ...part, period: { ...part.period, event_ends: later } }]))).toBe(Date.parse(later))
    expect(endOf(notice({}, [part, { ...part, period: {} }]))).toBe(0)
  })
})

describe('the form', () => {
  const request = (f: ReturnType<typeof blank>) => requestOf(f, shortCode)
  it('reads pasted codes, and names what it cannot read', () => {
    expect(readCodes('３３１１２４，331124101、331124000000 33112')).toEqual({ codes: ['331124000000', '331124101000'], wrong: ['33112'] })
    expect([contains('331100000000', '331124101201'), contains('331124101000', '331124000000'), contains('', '33')]).toEqual([true, false, true])
  })
  it('keeps the texts and the area of an update only while they are true', () => {
    const f = updating(notice(), 0)
    expect(request(f)).toMatchObject({ description: '古市镇有暴雨', instruction: '转移到学校', place: '古市镇', divisions: [], ends: endOf(notice()) })
    const wider = request({ ...f, divisions: ['331124000000'] })
    expect([wider.description, wider.instruction, wider.divisions]).toEqual([undefined, '转移到学校', ['331124000000']])
    expect(request({ ...f, colour: 'red' }).instruction).toBeUndefined()
    expect(lacks({ ...f, divisions: [] })).toBe('area')
    expect(updating(notice(), Infinity).ends).toBe('')
  })
  it('names the texts that an update drops', () => {
    const dropped = (change: object) => droppedTexts({ ...updating(notice(), 0), ...change }).map((x) => x.text)
    expect(dropped({})).toEqual([])
    expect(dropped({ divisions: ['331124000000'] })).toEqual(['古市镇有暴雨'])
    expect(dropped({ colour: 'red', texts: { description: '雨更大了' } })).toEqual(['转移到学校'])
    const earlier = structuredClone(notice())
    for (const text of earlier.warning!.parts![0].texts!) text.wordings = [{ means: 'SMS', text: '大桥已断' }]
    expect(dropped({ earlier })).toEqual(['大桥已断'])
  })
  it('widens an update from the people with a duty to everybody', () => {
    const f = updating(notice({ audience: { duties: ['*'] } }), 0)
    expect(request(f).audience).toMatchObject({ duties: ['*'], units: [] })
    expect(request({ ...f, reach: 'all' })).toMatchObject({ audience: { duties: [], units: [] }, new_audience: true })
  })
  it('knows how far an update must reach at least', () => {
    const audiences = [{}, { duties: ['*'] }, { named_only: true, units: [10001] }]
    expect(audiences.map((audience) => reachOf(notice({ audience })))).toEqual(['all', 'duty', 'named'])
  })
  it('notices a changed text with another colour', () => {
    const contradictsRed = (headline: string) => contradicts({ ...blank(), colour: 'red', texts: { headline } })
    expect(['暴雨橙色预警', '暴雨橙色预警升级为红色', '立即转移'].map(contradictsRed)).toEqual([true, false, false])
  })
  it('draws shapes without closing them, and wants a name for them', () => {
    let s: Shapes = { polygons: [], circles: [] }
    for (const [i, lat] of [28, 28.1, 28.2, 29].entries()) s = draw(s, 'polygon', { lat, lon: 119 + (i % 2) }, i === 3)
    for (const lat of [28, 28.01, 30]) s = draw(s, 'circle', { lat, lon: 119 }, false)
    const f = { ...blank(), hazard: '11B03', colour: 'red' as const }
    expect(lacks({ ...f, ...s })).toBe('shape')
    s = finished(s)
    expect([s.polygons.map((g) => g.length), s.circles.map((c) => c.metres)]).toEqual([[3], [1112]])
    expect([lacks({ ...f, ...s }), lacks({ ...f, ...s, place: '松阴溪两岸' })]).toEqual(['place', undefined])
  })
  it('writes a recording as WAV, and knows silence', () => {
    const file = Buffer.from(wav(Float32Array.of(0, 2, -0.5)))
    // A WAV header has the RIFF size at offset 4 and the sample rate at 24. The samples start at 44.
    expect([file.toString('ascii', 0, 4), file.toString('ascii', 8, 16), file.readUInt32LE(4), file.readUInt32LE(24)]).toEqual(['RIFF', 'WAVEfmt ', 42, 8000])
    expect([44, 46, 48].map((i) => file.readInt16LE(i))).toEqual([0, 32767, -16383])
    expect([silent(Float32Array.of(0.001)), silent(Float32Array.of(0, -0.2))]).toEqual([true, false])
  })
})

describe('the evidence', () => {
  it('puts everybody who is to be called into one list of the board', () => {
    const lists = (more: Partial<Recipient>) => Object.entries(board).filter(([, f]) => matches(f, person(1, more))).map(([name]) => name).join()
    expect([
      { delivered: evidence }, { calling: true }, { taken: { by: 'w', unit: 1, at: 1 } },
      { overdue: 1, calling: true }, { must_confirm: false },
      { overdue: 1, calling: true, confirmed: evidence }, { must_confirm: false, delivered: evidence },
    ].map(lists)).toEqual(['left', 'calling', 'calling', 'overdue', 'unreached', 'confirmed', ''])
  })
  it('keeps a covered person on the board, and a deputy who has to agree among those left', () => {
    const lists = (r: Recipient) => Object.entries(board).filter(([, f]) => matches(f, r)).map(([name]) => name).join()
    const deputy = { confirmed: evidence, stand_in: { for: '镇长', round: 1, open: true } }
    expect([{ covered: 1, overdue: 1 }, deputy, { ...deputy, calling: true }].map((more) => lists(person(1, more))))
      .toEqual(['confirmed', 'left', 'calling'])
  })
  it('counts each person once, and a text without a report as sent', () => {
    const tally = { listed: 13, sent: 9, delivered: 4, confirmed: 1, unreachable: 5, bounced: 2 } as Tally
    expect(deliveryOf(tally)).toEqual({ confirmed: 1, delivered: 3, sent: 3, unreachable: 5, waiting: 1 })
    expect(deliveryOf({ ...tally, sent: 13, delivered: 13 })).toEqual({ confirmed: 1, delivered: 12, sent: 0, unreachable: 0, waiting: 0 })
  })
  it('keeps one page of 50,000 people, and loses nobody between pages', () => {
    const everybody = Array.from({ length: 50000 }, (_, i) => person(i + 1))
    const first = fold({ rows: [] }, everybody, { state: 'unreached' }, 3)
    expect([first.rows.map((r) => r.unit), first.next]).toEqual([[1, 2, 3], '1/4'])
    const changed = [person(3), person(9, { delivered: evidence }), person(10), person(1, { site: 2 })]
    expect(fold({ from: '1/4', rows: [person(9)], next: '1/100' }, changed, { state: 'unreached' }, 3)).toEqual({ from: '1/4', rows: [person(10)], next: '1/100' })
  })
  it('shows 100 % only if nobody is missing, and no place with an overdue person as good', () => {
    expect(percent({ listed: 50000, delivered: 49999 })).toBe(99)
    expect([2, 0].map((delivered) => percent({ listed: 318, delivered }))).toEqual([0.6, 0])
    expect([0, 1].map((overdue) => condition({ listed: 9, delivered: 9, overdue, to_call: overdue } as Tally))).toEqual(['good', 'bad'])
  })
  it('finds places by their names on the map, unless two have the same', () => {
    const work = worker()
    const features = ([['古市镇', 119.4], ['东村', 119], ['东村', 120]] as const).map(([name, lon]) =>
      ({ type: 'Feature', properties: { name }, geometry: { type: 'Point', coordinates: [lon, 28] } }))
    work({ do: 'read', id: 'a', data: new TextEncoder().encode(JSON.stringify({ type: 'FeatureCollection', features })).buffer })
    expect(work({ do: 'find', names: ['古市镇', '东村', '西村'] })).toEqual({ 古市镇: { lat: 28, lon: 119.4 } })
  })
  it('never calls a missing, empty or failing feed good', () => {
    const feed = (more: Partial<GatewayState> = {}) => ({ name: 'cma', kind: 'warning_feed', up: true, ...more }) as GatewayState
    const lists = [[], [feed({ facts: [{ name: 'entries', value: '0' }] })], [feed({ up: false })], [feed(), feed({ kind: 'sms_gateway', up: false })], [feed()]]
    expect(lists.map((l) => verdict(l, false).id)).toEqual(['no_intake', 'empty', 'intake_down', 'outlet_down', 'well'])
    expect(verdict([feed()], true).level).toBe('bad')
  })
})

describe("one's own notices", () => {
  it('come by urgency, without those that were replaced or have ended', () => {
    expect(standing([
      own('drill', { colour: 'red', exercise: '演练' }), own('lifted', { kind: 'cancel', colour: 'red', replaces: ['old'] }), own('blue', { at: 9 }),
      own('red', { colour: 'red' }), own('old'), own('over', { cause: 'expired' }),
    ]).map((n) => n.id)).toEqual(['red', 'blue', 'lifted', 'drill'])
  })
  it('follow the list after an outage, but not against an event that came meanwhile', async () => {
    const known = new Map([['gone', own('gone')], ['ends', own('ends')]])
    await refresh(known, () => {
      known.set('ends', own('ends', { cause: 'cancelled' })).set('late', own('late'))
      return Promise.resolve([own('ends'), own('missed')])
    })
    expect(standing(known.values()).map((n) => n.id).sort()).toEqual(['late', 'missed'])
  })
  it("fill a phone's screen until they are confirmed, whatever its clock says", () => {
    const now = 9e12
    const notices = [own('lifted', { kind: 'cancel' }), own('rain', { ends: 2 }), own('confirmed', { confirmed: 1 }), own('kept')]
    const messages = [{ id: 'message', to: [1], from: 2, at: now, sign: true, precedence: 'routine' } as Message]
    const list = urgent({ orders: [], alerts: [], messages, receipts: new Map(), notices, done: new Set(['kept']), since: 0 }, 1, now)
    expect(list.map((u) => u.id)).toEqual(['rain', 'message', 'lifted'])
  })
})
