import { defineStore } from 'pinia'
import { computed, ref, shallowReactive, watch } from 'vue'
import { useQueue } from '../queue/store'
import { keepLoading } from '../record/jobs'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { unlessHeld } from '../signoff/held'
import { all, get, post, send } from '../wire/http'
import type { Event, Exercise, ID, List, Plan, PlanContent, PlanRun, RunInfo, RunStep } from '../wire/types'
import { END } from './levels'

/** How many past runs and exercises are listed. */
const PAST = 30

/** level: the one that a warning has proposed for a plan. */
export interface Chosen { kind: 'run' | 'plan' | 'exercise'; id: ID; level?: number }

/** Plans (预案), their runs with their steps, and exercises (演练). People who may not read them get their own tasks. */
export const usePlans = defineStore('plans', () => {
  const record = useRecord()
  const session = useSession()
  const plans = shallowReactive(new Map<ID, Plan>())
  const runs = shallowReactive(new Map<ID, PlanRun>())
  const steps = shallowReactive(new Map<string, RunStep>())
  const exercises = shallowReactive(new Map<ID, Exercise>())
  const tables: Record<string, Map<string, unknown>> = { plan: plans, plan_run: runs, plan_step: steps, exercise: exercises }
  const chosen = ref<Chosen>()

  const reads = computed(() => session.has('replay_all'))
  const writes = computed(() => session.has('plans'))
  /** The open runs, highest level (1) first. */
  const running = computed(() => [...runs.values()].filter((r) => !r.ended).sort((a, b) => a.level - b.level || b.started - a.started))
  const exercise = computed(() => [...exercises.values()].find((x) => !x.ended))
  const byRun = computed(() => {
    const of = new Map<ID, RunStep[]>()
    for (const s of [...steps.values()].sort((a, b) => a.n - b.n)) of.set(s.run, [...(of.get(s.run) ?? []), s])
    return of
  })
  const stepsOf = (run: ID): RunStep[] => byRun.value.get(run) ?? []
  /** How many of a run's steps need a dispatcher. Its item in the queue has the run's ID. */
  const troubleIn = (r: PlanRun): number => useQueue().items.find((x) => x.id === r.id)?.parts.length ?? 0
  /** The tasks that wait for this person or position. */
  const tasks = computed(() => {
    const own = [session.me?.unit.number, session.position?.number]
    return [...steps.values()].filter((s) => s.state === 'asked' && s.result.asked?.some((a) => !a.answered && own.includes(a.number)))
  })

  record.watch((ev: Event) => { if (ev.gone) tables[ev.type]?.delete(ev.key); else tables[ev.type]?.set(ev.key, ev.data) })

  /** Keeps existing entries: one that an event brought during the load is newer than the list. */
  function addMissing<T>(table: Map<string, T>, list: T[], key: (x: T) => string): void {
    for (const x of list) if (!table.has(key(x))) table.set(key(x), x)
  }
  const id = (x: { id: ID }) => x.id
  const stepKey = (s: RunStep) => `${s.run}/${s.n}`
  async function loadRun(run: ID): Promise<void> {
    addMissing(steps, (await get<RunInfo>(`/plan-runs/${run}`)).steps, stepKey)
  }
  async function load(): Promise<void> {
    if (!reads.value) { addMissing(steps, await all<RunStep>('/tasks'), stepKey); return }
    addMissing(runs, await all<PlanRun>('/plan-runs?open=1'), id)
    await Promise.all(running.value.map((r) => loadRun(r.id)))
    addMissing(plans, await all<Plan>('/plans'), id)
    addMissing(runs, (await get<List<PlanRun>>(`/plan-runs?limit=${PAST}`)).items ?? [], id)
    addMissing(exercises, (await get<List<Exercise>>(`/exercises?limit=${PAST}`)).items ?? [], id)
  }
  const startLoading = keepLoading(load, () => record.loaded)
  watch(() => [record.loaded, reads.value], () => {
    for (const table of Object.values(tables)) table.clear()
    startLoading()
  }, { immediate: true })

  async function start(plan: ID, level: number): Promise<void> {
    const request = { plan, level, exercise: session.site?.exercise ?? '' }
    const run = (await unlessHeld(post<RunInfo>('/plan-runs', request)))?.run
    if (!run) return
    addMissing(runs, [run], id)
    chosen.value = { kind: 'run', id: run.id }
  }
  const setLevel = (run: ID, level: number) =>
    unlessHeld(level === END ? post(`/plan-runs/${run}/end`) : post(`/plan-runs/${run}/level`, { level }))
  const act = (s: RunStep, action: 'skip' | 'repeat' | 'answer', body = {}) => post(`/plan-runs/${s.run}/steps/${s.n}/${action}`, body)
  /** The server reads the file, in whatever encoding it was saved. */
  const read = async (file: Blob): Promise<PlanContent> =>
    await (await send('POST', '/plans/read', file, { 'Content-Type': 'application/yaml' })).json() as PlanContent

  return { plans, runs, exercises, chosen, reads, writes, running, exercise, tasks, stepsOf, troubleIn, loadRun, start, setLevel, act, read }
})
