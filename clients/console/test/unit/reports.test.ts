import { describe, expect, it } from 'vitest'
import type { Incident, Report, ReportChain, ReportForm } from '../../src/wire/types'
import type { Item, Task } from '../../src/phone/outbox/item'
import { next } from '../../src/phone/outbox/item'
import { byUrgency, doubles, dueOf, levelBy, otherFigures, prefilled } from '../../src/reports/next'
import { numeral, sections } from '../../src/reports/prose'
import { countsOf, timesOf } from '../../src/reports/typed'

const NOON = Date.parse('2026-08-10T12:00:00+08:00')
const at = (min: number) => NOON + min * 60e3
const chain = (incident: string, more: Partial<ReportChain> = {}): ReportChain =>
  ({ incident, title: incident, began: NOON, sent: 0, waiting: 0, ...more })
const report = (min: number, form: Partial<ReportForm>, more: Partial<Report> = {}): Report => ({
  id: String(min), incident: 'x', stage: 'first', state: 'arrived', incoming: true, office: '岩坦镇', by: 'wang', at: at(min), revision: 1,
  form: { kind: '11B37', title: '山早村滑坡', ...form }, ...more,
})
const incident = { id: 'x', title: '山早村滑坡', level: 2, began: NOON } as Incident

describe('what is due', () => {
  it('is the telephone, then the first report, then follow-ups', () => {
    const chains = [chain('a', { phone_due: at(15), due: at(30) }), chain('a', { due: at(30) }), chain('a', { due: at(30), sent: 1 }), chain('a')]
    expect(chains.map((c) => dueOf(c)?.what)).toEqual(['phone', 'first', 'follow_up', undefined])
  })
  it('comes first in the list, after reports that nobody has read', () => {
    const chains = [chain('idle'), chain('later', { due: at(60) }), chain('soon', { due: at(5) }), chain('unread', { waiting: 1, due: at(90) })]
    expect(chains.sort(byUrgency).map((c) => c.incident)).toEqual(['unread', 'soon', 'later', 'idle'])
  })
})

// A double is a second incident that may be about the same event.
describe('a double', () => {
  it('is near in place and time, and never joins an exercise with a real incident', () => {
    const here = { lat: 28.35, lon: 120.6, place: '岩坦镇山早村' }
    const all = [
      chain('near', { lat: 28.36, lon: 120.6 }), chain('far', { lat: 28.45, lon: 120.6 }), chain('named', { place: '山早村' }), chain('nowhere'),
      chain('yesterday', { ...here, began: at(-1440) }), chain('drill', { ...here, exercise: '演练' }),
    ]
    expect(doubles(chain('x', here), all).map((c) => c.incident)).toEqual(['near', 'named'])
  })
})

describe('the next report', () => {
  const photo = { hash: 'h', name: 'a.jpg', type: 'image/jpeg', size: 1 }
  const fieldReports = [report(1, { counts: { missing: 9, dead: 0 }, text: '滑坡', photos: [photo] }), report(2, { counts: { missing: 7 }, text: '路断' })]
  it('has the latest figures, and adds none up', () => {
    expect(prefilled({ incident, reports: fieldReports }))
      .toMatchObject({ counts: { missing: 7, dead: 0 }, text: '滑坡\n路断', photos: [photo], level: 2, learned: NOON })
  })
  it('does not tell the beginning again', () => {
    const ours = report(5, { counts: { missing: 8 }, text: '初报', photos: [photo] }, { incoming: false, state: 'signed', signed: at(10) })
    const reports = [...fieldReports, ours, report(20, { counts: { dead: 2 }, text: '搜出 2 人' })]
    expect(prefilled({ incident, reports })).toMatchObject({ counts: { missing: 8, dead: 2 }, text: '搜出 2 人', photos: [] })
  })
  it('has what came while our last report was a draft', () => {
    const ours = report(5, { counts: { missing: 7, dead: 0 } }, { incoming: false, state: 'signed', signed: at(10) })
    const reports = [...fieldReports, ours, report(7, { counts: { missing: 12 }, text: '二次滑坡' })]
    expect(prefilled({ incident, reports })).toMatchObject({ counts: { missing: 12 }, text: '二次滑坡' })
    expect(otherFigures(reports, ours.form.counts)).toMatchObject([{ key: 'missing', n: 12 }])
  })
  it('offers a photo that came after our last report had gone', () => {
    const ours = report(0, {}, { incoming: false, state: 'signed', signed: at(10) })
    expect(prefilled({ incident, reports: [...fieldReports, ours] }).photos).toEqual([photo])
  })
  it('is rated by its casualties', () => {
    const counts: Record<string, number>[] = [{}, { dead: 2 }, { dead: 1, missing: 2 }, { severe: 50 }, { missing: 30 }]
    expect(counts.map(levelBy)).toEqual([0, 4, 3, 2, 1])
  })
})

describe('what people type', () => {
  it('is a count, unknown, or refused', () => {
    expect(countsOf({ dead: '０', missing: ' ', moved: '1，200 人', injured: '十几', trapped: '-1', severe: '1,2' }))
      .toEqual({ counts: { dead: 0, moved: 1200 }, bad: ['injured', 'trapped', 'severe'] })
  })
  it('keeps the earlier figure of an empty count, so that a follow-up and the final report agree', () => {
    const first = report(1, { counts: { trapped: 6, dead: 1 } }, { incoming: false, state: 'signed' })
    const { counts } = countsOf({ trapped: '', dead: '0' }, prefilled({ incident, reports: [first] }).counts)
    const followUp = report(9, { counts }, { incoming: false, state: 'signed', stage: 'follow_up', number: 1 })
    expect(counts).toEqual({ trapped: 6, dead: 0 })
    expect(prefilled({ incident, reports: [first, followUp] }).counts).toEqual(counts)
  })
  it('is a list of times of the day', () => {
    expect(['17：30、7点', '7:00 07:00', '24:00', ''].map(timesOf)).toEqual([['07:00', '17:30'], ['07:00'], undefined, undefined])
  })
})

describe('the print-out', () => {
  const text = (r: Report) => sections(r, '地质灾害').flatMap((s) => [s.heading, ...s.paragraphs]).join('')
  it('tells who reported what and when, and only the counts that are known', () => {
    const r = report(9, { learned: at(5), source: '岩坦镇', occurred: NOON, place: '山早村', counts: { missing: 9, dead: 0 }, measures: '已派队伍' })
    expect(text(r)).toBe('一、基本情况8月10日12时05分，接岩坦镇报告：8月10日12时00分许，山早村发生地质灾害。截至8月10日12时09分，死亡0人，失联9人。二、处置情况已派队伍。后续情况将及时续报。')
  })
  it('calls the seriously injured a part of the injured only if they can be', () => {
    expect(text(report(0, { counts: { injured: 5, severe: 2 } }))).toContain('受伤5人，其中重伤2人')
    expect(text(report(0, { counts: { injured: 2, severe: 5 } }))).toContain('受伤2人，重伤5人')
  })
  it('says that casualties are being checked when there is no count', () => { expect(text(report(0, {}))).toContain('正在核实') })
  it('numbers follow-ups in words', () => { expect([1, 10, 12, 20, 35].map(numeral)).toEqual(['一', '十', '十二', '二十', '三十五']) })
})

describe('a phone', () => {
  it('sends the photo of a report only after the report', () => {
    const item = (id: string, task: Task): Item => ({ id, at: 0, by: 'wang', task, state: 'waiting' })
    const text = item('text', { kind: 'report', thread: 't', stage: 'first', form: { kind: 'FIRE', title: '火灾' } })
    const photo = item('photo', { kind: 'report_photo', report: 'text', files: 1, fit: true })
    const outboxes = [[text, photo], [{ ...text, state: 'refused' as const }, photo], [{ ...text, state: 'held' as const }, photo], [photo]]
    expect(outboxes.map((items) => next(items, 'files', 'wang')?.id)).toEqual([undefined, undefined, 'photo', 'photo'])
  })
})
