import type { Summary } from '../delivery/summary'
import type { ID, Num } from '../wire/types'

export const kinds = ['message', 'task', 'call', 'group', 'patch', 'conference', 'cameras', 'warning', 'reports'] as const
export type Kind = (typeof kinds)[number]
/** The response levels, from the lowest. Steps of level END run when the response ends. */
export const levels = [4, 3, 2, 1]
export const END = 0

/** Times are in seconds. */
export interface Step {
  level: number; kind: Kind; title: string; to?: string[]; text?: string; after?: number; within?: number; again?: boolean; urgent?: boolean
  hazard?: string; colour?: string; divisions?: string[]; lasts?: number; every?: number; at?: string[]
}
export interface Content {
  name: string; note?: string; levels?: { level: number; trigger?: string; signer?: string }[]; roles?: { name: string; to: string[] }[]; steps: Step[]
}
export interface Plan { id: ID; version: number; by: string; at: number; content: Content }
export interface Version { version: number; name: string; by: string; at: number; steps: number }
/** The names of a step (from 1) that mean nobody now. */
export interface Gap { step: number; missing: string[] }

export interface Run {
  id: ID; plan: ID; version: number; name: string; level: number; changes: { level: number; at: number; by: string; note?: string }[]
  started: number; ended?: number; steps: number; exercise?: string
}
export type StepState = 'waiting' | 'running' | 'asked' | 'done' | 'failed' | 'skipped' | 'cancelled'
export interface Asked { number: Num; name: string; answered?: number; by?: string; text?: string }
export interface RunStep {
  run: ID; n: number; step: Step; state: StepState; by: string; added?: boolean; repeats?: number; due: number; began?: number; ended?: number
  ended_by?: string; note?: string; closed?: boolean; exercise?: string
  result: { reason?: string; detail?: string; missing?: string[]; objects?: ID[]; groups?: Num[]; asked?: Asked[]; notice?: ID }
}

export interface Exercise { id: ID; name: string; director: string; gateways?: string[]; began: number; until?: number; ended?: number; ended_by?: string }
export interface Inject { n: number; kind: string; title: string; from: Num; text: string; due: number; at?: number; dropped?: boolean; reason?: string }

export interface ReviewLine {
  run?: ID; n: number; level: number; kind: string; title: string; state: StepState; by?: string; note?: string; due: number; ended?: number
  deadline?: number; asked?: number; answered?: number; late?: { name: string; answered?: number }[]; reason?: string; detail?: string; missing?: string[]
  delivery?: Summary
}
export interface Review {
  name: string; exercise?: string; began: number; ended?: number
  runs: Run[]; lines: ReviewLine[]; by_hand?: ReviewLine[]
}
