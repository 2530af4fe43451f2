import type { PlanRun, RunStep, Step, StepKind, Summary } from '../wire/types'
import { END } from './levels'

// Sorts a run's steps for the dispatcher's board. A RunStep is a step's state in a run: `step` is its
// definition, `n` its number, and the state 'asked' means that it waits for answers. END is the level of the
// steps that run when the response ends.

const wasRepeated = (s: RunStep, all: RunStep[]): boolean => all.some((other) => other.repeats === s.n)

export const deadline = (s: RunStep): number | undefined => (s.step.within && s.began ? s.began + s.step.within * 1000 : undefined)
export const overdue = (s: RunStep, now: number): boolean => s.state === 'asked' && now > (deadline(s) ?? Infinity)
export const isUnfinished = (s: RunStep): boolean => ['waiting', 'running', 'asked'].includes(s.state)
/** Whether a step belongs to a response level. Higher levels have lower numbers, and include the lower ones. */
export const inForce = (s: Step, level: number): boolean => s.level !== END && s.level >= level

/** Whether the server would repeat a step. Each is repeated once; its repetition can be repeated in turn. */
export function repeatable(s: RunStep, run: PlanRun, all: RunStep[]): boolean {
  const applies = run.ended ? s.step.level === END && !run.exercise : inForce(s.step, run.level)
  return applies && s.state !== 'waiting' && s.state !== 'running' && !wasRepeated(s, all)
}

/** Tells whom a step has reached, and whether it needs a dispatcher, as far as the server has said. */
type Reach = (s: RunStep) => Summary | null | undefined

/** Whether a finished step still needs watching: it missed somebody, or it started calls, a conference or cameras. */
const stillRelevant = (s: RunStep, run: PlanRun, all: RunStep[]): boolean =>
  s.state === 'done' && repeatable(s, run, all) && (!!s.result.missing || ['call', 'conference', 'cameras'].includes(s.step.kind))

/** Steps that have missed somebody come first. Pictures are large, so they come last. */
function rank(s: RunStep): number {
  if (s.step.kind === 'cameras') return 3
  if (s.result.missing) return 0
  return s.state === 'done' ? 2 : 1
}

/** Splits a run's steps into those that need somebody, those under way, and the rest. */
export function sections(run: PlanRun, all: RunStep[], reach: Reach): Record<'trouble' | 'open' | 'over', RunStep[]> {
  const stillDelivering = (s: RunStep) => s.state === 'done' && repeatable(s, run, all) && reach(s)?.done === false
  const isUnjudged = (s: RunStep) => s.state === 'failed' && reach(s) === undefined
  const open = (s: RunStep) => isUnfinished(s) || isUnjudged(s) || stillRelevant(s, run, all) || stillDelivering(s)
  const sectionOf = (s: RunStep) => {
    if (reach(s)?.trouble) return 'trouble'
    return open(s) && !reach(s)?.ended ? 'open' : 'over'
  }
  const stepsIn = (name: string) => all.filter((s) => sectionOf(s) === name)
  return { trouble: stepsIn('trouble'), open: stepsIn('open').sort((a, b) => rank(a) - rank(b)), over: stepsIn('over') }
}

/** Reads a list of names as people type or paste it. */
export const names = (text: string): string[] => text.split(/[,，、;；\n\t]/).map((n) => n.trim()).filter(Boolean)

/** The fields that each kind of step has, besides level, title and delay. */
export const fields: Record<StepKind, (keyof Step)[]> = {
  message: ['to', 'text', 'within', 'urgent', 'again'], task: ['to', 'text', 'within', 'urgent'], call: ['to', 'text', 'within', 'again'],
  group: ['to'], patch: ['to'], conference: ['to'], cameras: ['to'], warning: ['hazard', 'colour', 'text', 'divisions', 'lasts'], reports: ['every', 'at'],
}

/** Removes the fields that don't belong to the step's kind, left over from changing the kind in the form. */
export function tidy(s: Step): Step {
  const kept: (keyof Step)[] = ['level', 'kind', 'title', 'after', ...fields[s.kind]]
  return Object.fromEntries(Object.entries(s).filter(([key]) => kept.includes(key as keyof Step))) as unknown as Step
}
