import { expect, it } from 'vitest'
import { names, repeatable, sections, tidy } from '../../src/plans/board'
import type { PlanRun, RunStep, StepState, Summary } from '../../src/wire/types'

const run = { id: 'r', level: 3 } as PlanRun
const step = (n: number, state: StepState, more: Partial<RunStep> = {}, level = 4): RunStep =>
  ({ run: 'r', n, state, by: 'zhang', due: 0, began: 1000, step: { level, kind: 'task', title: '巡堤', within: 60 }, result: {}, ...more })
const stepsBySection = (all: RunStep[], now: number) => Object.values(sections(run, all, now)).map((list) => list.map((s) => s.n))

it('puts failures and overdue tasks first, until somebody has dealt with them', () => {
  const all = [step(1, 'done'), step(2, 'asked'), step(3, 'failed'), step(4, 'waiting'), step(5, 'failed', {}, 2)]
  // The task is due at 61000 ms: it began at 1000 ms and has 60 s.
  expect(stepsBySection(all, 61000)).toEqual([[3], [2, 4], [1, 5]])
  expect(stepsBySection([...all, step(6, 'running', { repeats: 3 })], 61001)).toEqual([[2], [4, 6], [1, 3, 5]])
})
it('keeps a conference, and a step that has missed somebody, out of what is over', () => {
  const conference = step(2, 'done', { step: { level: 3, kind: 'conference', title: '会商' } })
  expect(stepsBySection([step(1, 'done'), conference, step(3, 'done', { result: { missing: ['县长'] } })], 0)).toEqual([[], [3, 2], [1]])
})
it('repeats only the steps of the end after the end, and none of an exercise', () => {
  const [during, after] = [step(1, 'failed'), step(2, 'failed', {}, 0)]
  expect([during, after].map((s) => repeatable(s, { ...run, ended: 1 }, []))).toEqual([false, true])
  expect(repeatable(after, { ...run, ended: 1, exercise: '防汛' }, [])).toBe(false)
})
it('reads names as people type and paste them', () => {
  expect(names('值班席、 0801，张 三;\t乡镇长、')).toEqual(['值班席', '0801', '张 三', '乡镇长'])
})
it('forgets the fields of the kind that a step had before', () => {
  expect(tidy({ level: 4, kind: 'group', title: '协调组', to: ['领导'], text: '旧', within: 60 })).toEqual({ level: 4, kind: 'group', title: '协调组', to: ['领导'] })
})
it.each([2, 3])('asks to pass on the warning of level %i for as long as it is in force', (level) => {
  const warning = step(1, 'done', { step: { level, kind: 'warning', title: '暴雨' } })
  const missed = { state: 'unreachable', done: false } as Summary
  expect(sections(run, [warning], 0, () => missed).trouble).toEqual([warning])
  expect(sections(run, [warning], 0, () => ({ ...missed, ended: 'cancelled' })).over).toEqual([warning])
})
