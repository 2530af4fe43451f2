import { expect, it } from 'vitest'
import { names, repeatable, sections, tidy } from '../../src/plans/board'
import type { PlanRun, RunStep, StepState, Summary } from '../../src/wire/types'

const run = { id: 'r', level: 3 } as PlanRun
const step = (n: number, state: StepState, more: Partial<RunStep> = {}, level = 4): RunStep =>
  ({ run: 'r', n, state, by: 'zhang', due: 0, began: 1000, step: { level, kind: 'task', title: '巡堤', within: 60 }, result: {}, ...more })
const stepsBySection = (all: RunStep[], told: Record<number, Partial<Summary> | undefined> = {}) =>
  Object.values(sections(run, all, (s) => (s.n in told ? told[s.n] as Summary | undefined : null))).map((list) => list.map((s) => s.n))

it('puts first the steps that the server names, and keeps a failure in sight until it has answered', () => {
  const all = [step(1, 'done'), step(2, 'asked'), step(3, 'failed'), step(4, 'waiting'), step(5, 'failed', {}, 2)]
  expect(stepsBySection(all, { 3: { trouble: 'failed' } })).toEqual([[3], [2, 4], [1, 5]])
  expect(stepsBySection(all, { 2: { trouble: 'late' }, 3: undefined })).toEqual([[2], [3, 4], [1, 5]])
})
it('keeps a conference, and a step that has missed somebody, out of what is over', () => {
  const conference = step(2, 'done', { step: { level: 3, kind: 'conference', title: '会商' } })
  expect(stepsBySection([step(1, 'done'), conference, step(3, 'done', { result: { missing: ['县长'] } })])).toEqual([[], [3, 2], [1]])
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
it('counts a warning that has ended as over, whomever it has missed', () => {
  const warning = step(1, 'done', { step: { level: 3, kind: 'warning', title: '暴雨' } })
  expect(stepsBySection([warning], { 1: { state: 'unreachable', done: false, ended: 'cancelled' } })).toEqual([[], [], [1]])
})
