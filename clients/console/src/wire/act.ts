import { newID } from './id'
import type { ID } from './types'

/** After this time the same press means a new act, since somebody may have undone the first. */
export const RETRY_WITHIN_MS = 10 * 60_000

/** The keys of the changes that the server hasn't answered, by their content. */
type Unanswered = Map<string, { key: ID; at: number }>
interface Control { isConnected?: boolean }
interface Act { control: Control; before: Unanswered; unanswered: Unanswered; hasMade?: boolean }

const running = new Set<Act>()
const leftBy = new WeakMap<object, Unanswered>()
/** The work that the running handler has started. It may not return that, as when it only emits an event. */
let started: Promise<unknown>[] | undefined

/** Makes the act whose handler is running, if any, last until some work has ended. */
export function include<T>(work: T): T {
  if (work instanceof Promise) started?.push(work)
  return work
}

/** Runs a control's handler as one act. Returns a promise of the act's end, or nothing if it is over already. */
export function perform(control: Control, handler: () => unknown): Promise<void> | undefined {
  const act: Act = { control, before: leftBy.get(control) ?? new Map() as Unanswered, unanswered: new Map() }
  const [outer, work] = [started, [] as Promise<unknown>[]]
  let result: unknown
  running.add(act)
  started = work
  try { result = include(handler()) } finally {
    started = outer
    if (!work.length) running.delete(act)
  }
  if (!work.length) return undefined
  return Promise.allSettled(work).then(async () => {
    running.delete(act)
    leftBy.set(control, act.unanswered) // after any other act of the control, the same content is a new change
    await result // a failure still reaches Vue
  })
}

/** Takes the key that this change had when the same control was pressed before, if it got no answer then. */
function takeKey(content: string): ID | undefined {
  for (const { before } of running) {
    const earlier = before.get(content)
    before.delete(content)
    if (earlier && Date.now() - earlier.at < RETRY_WITHIN_MS) return earlier.key
  }
  return undefined
}

interface Rules {
  /** Under another key, the same request would make a second thing. */
  makesAnew: boolean
  /** Says after which failures a retry must have the same key. */
  mayRecur: (err: unknown) => boolean
  /** Gets the failure of a press's change, and whether the same press again would do nothing twice. */
  failed: (err: unknown, mayRepeat: boolean) => void
}

/** The keys go with their control, and a change that was answered would be made again. */
const mayRepeat = (acts: Act[]) =>
  acts.some((act) => act.control.isConnected !== false) && !acts.some((act) => act.hasMade)

/** Sends a change under its Idempotency-Key. */
export function change<T>(content: string, send: (key: ID) => Promise<T>, rules: Rules): Promise<T> {
  // A browser can't tell which of the running acts has asked, so each of them keeps the key.
  const [acts, key] = [[...running], takeKey(content) ?? newID()]
  return include(send(key).then((answer) => {
    if (rules.makesAnew) for (const act of acts) act.hasMade = true
    return answer
  }, (err: unknown) => {
    const keepsKey = rules.makesAnew && rules.mayRecur(err)
    if (keepsKey) for (const act of acts) act.unanswered.set(content, { key, at: Date.now() })
    if (acts.length) rules.failed(err, mayRepeat(acts))
    throw err
  }))
}
