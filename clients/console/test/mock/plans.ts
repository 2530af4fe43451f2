import type { Exercise, Inject, Plan, PlanRun, Review, RunStep, Step } from '../../src/wire/types.ts'
import { sources } from './video.ts'
import * as data from './data.ts'

const MINUTE = 60e3
const began = Date.now() - 200 * MINUTE
const callList = data.id(9201) // the notice in warnings.ts
const leaders = ['防指领导', '成员单位']
const steps: Step[] = [
  { level: 4, kind: 'group', title: '综合协调组', to: [...leaders, '值班席'] },
  { level: 4, kind: 'message', title: '通报响应级别', to: [...leaders, '乡镇负责人'], text: '县防指决定执行防台风{级别}应急响应，请按预案到岗履职。', within: 900, again: true },
  { level: 4, kind: 'call', title: '叫应乡镇负责人', to: ['乡镇负责人'], text: '台风将影响我县，请立即到岗组织防御。', within: 900 },
  { level: 4, kind: 'task', title: '渔船回港', to: ['乡镇负责人'], text: '组织渔船回港、海上作业人员上岸，报告未回港船只数量。', within: 10800 },
  { level: 4, kind: 'reports', title: '每日两次向上级报告', at: ['07:00', '16:00'] },
  { level: 3, kind: 'conference', title: '防台风会商', to: leaders },
  { level: 3, kind: 'cameras', title: '查看重点部位', to: ['重点部位'] },
  { level: 3, kind: 'task', title: '转移危险区人员', to: ['乡镇负责人'], text: '转移低洼地带和危旧房内人员，报告应转、已转人数。', within: 10800 },
  { level: 2, kind: 'patch', title: '指挥与救援联通', to: ['综合协调组', '救援队伍'] },
  { level: 2, kind: 'warning', title: '向全县发布避险提示', hazard: '台风', colour: 'red', text: '请留在安全场所，不要外出。', lasts: 86400 },
  { level: 0, kind: 'message', title: '通报结束响应', to: leaders, text: '防台风应急响应已结束。' },
]
export const plan: Plan = {
  id: 'b1'.repeat(16), version: 3, by: 'admin', at: began - 9000 * MINUTE,
  content: {
    name: '防台风应急预案', steps, levels: [{ level: 4, trigger: '发布台风橙色预警，预计热带风暴影响本县', signer: '副指挥长或秘书长' }],
    roles: [{ name: '防指领导', to: ['指挥长', '副指挥长'] }, { name: '成员单位', to: ['气象局局长', '水利局局长'] }, { name: '乡镇负责人', to: ['乡镇长'] }],
  },
}
export const run: PlanRun = {
  id: 'b2'.repeat(16), plan: plan.id, version: 3, name: plan.content.name, level: 2, started: began, steps: 10,
  changes: [{ level: 4, at: began, by: 'admin' }, { level: 2, at: began + 190 * MINUTE, by: 'admin' }],
}
const towns = (answered: number, at: number) => ['东溪镇 陈镇长', '西坑乡 林乡长', '南港镇 吴镇长', '北山乡 郑乡长'].map((name, i) => (
  { number: 10102 + i, name, ...(i < answered ? { answered: at + (i + 1) * 4 * MINUTE, text: '已全部落实' } : {}) }
))
const runSteps: RunStep[] = steps.slice(0, 10).map((step, i) => {
  const due = run.changes[step.level === 4 ? 0 : 1].at
  const done: RunStep = { run: run.id, n: i + 1, step, state: 'done', by: 'admin', due, began: due, ended: due + 200 + 90 * i, result: {} }
  if (step.kind === 'task') return { ...done, state: 'asked', ended: undefined, result: { asked: towns(step.level === 4 ? 2 : 0, due) } }
  if (step.kind === 'patch') return { ...done, state: 'failed', result: { reason: 'bad_patch', missing: ['救援队伍'] } }
  if (step.kind === 'call') return { ...done, result: { objects: [callList] } }
  return step.kind === 'cameras' ? { ...done, result: { objects: sources.slice(0, 2).map((s) => s.id) } } : done
})
export const exercise: Exercise = { id: 'b3'.repeat(16), name: '2026 防汛演练', director: 'admin', gateways: ['pdt'], began, until: began + 240 * MINUTE }
const injects: Inject[] = [
  {
    n: 1, kind: 'alert', title: '山体滑坡', from: 10102, text: '后山村发生山体滑坡，两户房屋被埋。',
    after: 20 * 60, due: began + 20 * MINUTE, at: began + 20 * MINUTE,
  },
  {
    n: 2, kind: 'message', title: '道路中断', from: 10103, text: '通往后山村的县道塌方。',
    after: 215 * 60, due: began + 215 * MINUTE,
  },
]
const review: Review = {
  name: run.name, began, runs: [run],
  lines: runSteps.map(({ step, result, ...s }) => ({
    ...s, level: step.level, kind: step.kind, title: step.title, reason: result.reason, missing: result.missing, deadline: s.due + (step.within ?? 0) * 1000,
    asked: result.asked?.length, answered: result.asked?.filter((a) => a.answered).length,
    late: step.level === 4 ? result.asked?.filter((a) => !a.answered) : undefined,
  })),
}

const failedStep = { id: run.id, step: 9, state: 'unreachable', unreached: [], trouble: 'failed' }

/** Answers what the plan page reads, or undefined for other paths. No run and no exercise is listed: they come as events. */
export function read(kind: string, key?: string, verb?: string): unknown {
  if (verb === 'review') return review
  if (kind === 'plan-runs' && verb === 'deliveries') return { items: [failedStep] }
  if (kind === 'plans') return { items: verb === 'versions' ? [{ ...plan, name: plan.content.name, steps: steps.length }] : [plan] }
  if (kind === 'plan-runs') return key ? { run, steps: runSteps } : { items: [] }
  if (kind === 'exercises') return { items: key === 'gateways' ? ['pdt', '北斗', 'pstn'].map((name) => ({ name })) : verb === 'injects' ? injects : [] }
  return kind === 'tasks' ? { items: [] } : undefined
}
export const gaps = { items: [{ step: 9, missing: ['救援队伍'] }] }
