import { defineStore } from 'pinia'
import { shallowReactive, watch } from 'vue'
import { useRecord } from '../record/store'
import { all } from '../wire/http'
import type { ID, RunStep, Summary } from '../wire/types'

/** Whom the steps of runs have reached. */
export const useStepDeliveries = defineStore('step-deliveries', () => {
  const record = useRecord()
  /** null means that the step has no recipients. An entry is absent until it is loaded for the step's current state. */
  const summaries = shallowReactive(new Map<string, Summary | null>())
  const key = (s: RunStep) => `${s.run}/${s.n}/${s.state}`
  watch(() => record.loaded, () => summaries.clear())

  async function load(run: ID, steps: RunStep[]): Promise<void> {
    const found = new Map((await all<Summary>(`/plan-runs/${run}/deliveries`)).map((s) => [s.step, s]))
    for (const s of steps) summaries.set(key(s), found.get(s.n) ?? null)
  }
  const of = (s: RunStep): Summary | null | undefined => summaries.get(key(s))
  /** Whether the step has run, and every recipient has acknowledged it. */
  const complete = (s: RunStep): boolean => s.state === 'done' && (of(s) === null || !!of(s)?.done)
  return { load, of, complete }
})
