import type { ID, Indication, Talk } from '../wire/types'

// A talk is a group or a call, and an indication is the server's message about its floor. When the page's
// node dies during a press, the page moves to another node and asks again: see `move` and `arrive`.

export type PttState = 'idle' | 'requesting' | 'granted' | 'queued' | 'denied'
/** 'nobody': granted, but nobody listens. 'overruled': a talker at another site has won the floor. */
export type Tone = 'grant' | 'deny' | 'queued' | 'nobody' | 'revoked' | 'overruled'
export type TalkAnswer = 'requesting' | 'granted' | 'queued' | 'denied'

/** The actions that the machine asks the page to carry out, in order. */
export type Effect =
  | { do: 'press'; request: ID; talks: Talk[]; resume?: ID }
  | { do: 'release'; talks: Talk[] }
  | { do: 'mic'; on: boolean }
  | { do: 'tone'; tone: Tone }
  /** After `ms`, the page calls Ptt.expire with the timer's name: `of`, or else the current request's ID. */
  | { do: 'timer'; ms: number; of?: string }

/** How long a talker may be without the floor after their node died before the page says so. */
export const MOVE_MS = 5000

/** How long a request may stay unanswered before the page says so. */
export const ANSWER_MS = 3000

/**
 * The talker's side of the floor (the participant of TS 24.380), for one press in one or several talks. Each
 * input returns the effects to carry out. The microphone opens with the key so that the first syllable gets
 * through, and closes while the request is queued or refused.
 */
export class Ptt {
  state: PttState = 'idle'
  /** Whether the talk key is down. */
  held = false
  request: ID = ''
  answers = new Map<Talk, TalkAnswer>()
  /** Why the floor was denied or lost. */
  cause = ''
  /** The place in the floor's queue. */
  place = 0
  /** The most listeners in one talk. A sum would count somebody who listens to several talks again. */
  hearing = 0
  /** The shortest talk-time limit among the granted talks in seconds, or 0 for none. */
  limit = 0
  private mic = false
  /** The request with which this person was talking when the node died. It is resumed at the next node. */
  private requestToResume: ID = ''
  /** The kind of the last indication in each talk during this press. */
  private lastIndications?: Map<Talk, string>

  /** `ready` is true, or the reason why this desk can't talk. */
  press(request: ID, talks: Talk[], ready: true | string): Effect[] {
    if (this.held) return []
    this.held = true
    this.reset()
    const selectionProblem = talks.length === 0 ? 'nothing_selected' : ''
    const blocked = ready === true ? selectionProblem : ready
    if (blocked) return this.refuse(blocked)
    this.lastIndications = new Map()
    this.request = request
    this.answers = new Map(talks.map((t) => [t, 'requesting']))
    this.state = 'requesting'
    return [...this.setMic(true), { do: 'press', request, talks }, { do: 'timer', ms: ANSWER_MS }]
  }

  release(): Effect[] {
    if (!this.held) return []
    this.held = false
    const talks = [...this.answers].filter(([, a]) => a !== 'denied').map(([t]) => t)
    this.reset()
    return [...this.setMic(false), ...(talks.length ? [{ do: 'release', talks } as Effect] : [])]
  }

  /** The node is gone, but another is available. The key stays down, and the request is repeated there. */
  move(): Effect[] {
    if (!this.held || this.state === 'denied' || this.state === 'idle') return []
    if (this.state === 'granted') this.requestToResume = this.request
    return [{ do: 'timer', ms: MOVE_MS, of: `move ${this.request}` }]
  }

  /** The page has arrived at another node, in the same talks. */
  arrive(request: ID): Effect[] {
    if (!this.held || this.state === 'denied' || this.state === 'idle') return []
    const talks = [...this.answers].filter(([, a]) => a !== 'denied').map(([t]) => t)
    this.request = request
    this.answers = new Map(talks.map((t) => [t, 'requesting']))
    this.state = 'requesting'
    const resumption = this.requestToResume ? { resume: this.requestToResume } : {}
    return [...this.setMic(true), { do: 'press', request, talks, ...resumption }, { do: 'timer', ms: ANSWER_MS }]
  }

  /**
   * Whether the request still waits although every floor is idle. Then it was lost with the floor's arbiter.
   */
  get lostRequest(): boolean {
    const waiting = this.state === 'requesting' || this.state === 'queued'
    return this.held && this.lastIndications !== undefined && waiting
      && [...this.answers.keys()].every((t) => this.lastIndications!.get(t) === 'idle')
  }

  indicate(ind: Indication): Effect[] {
    this.lastIndications?.set(ind.talk, ind.kind)
    const forOtherRequest = !!ind.request && ind.request !== this.request
    if (!this.held || !this.answers.has(ind.talk) || forOtherRequest) return []
    const was = this.answers.get(ind.talk)
    switch (ind.kind) {
      case 'granted': return this.takeGrant(ind)
      case 'queued':
        if (was === 'granted') return []
        this.answers.set(ind.talk, 'queued')
        this.place = ind.place ?? 0
        return this.updateState(was === 'queued' ? undefined : 'queued') // no tone if only the place has changed
      case 'denied':
      case 'unqueued':
      case 'ended':
        return this.loseTalk(ind, was === 'granted' ? 'revoked' : 'deny')
      case 'revoked': return this.loseTalk(ind, ind.cause === 'other_site' ? 'overruled' : 'revoked')
      default: return []
    }
  }

  /** A timer ran out. Its name is a request's ID, or "move <ID>". Timers of earlier requests do nothing. */
  expire(timerName: string): Effect[] {
    if (!this.held) return []
    const moveTimedOut = timerName === `move ${this.request}`
    const grantedByLostNode = this.state === 'granted' && this.requestToResume === this.request
    if (moveTimedOut && grantedByLostNode) return this.refuse('link_lost', 'revoked')
    if (moveTimedOut && this.state === 'queued') return this.refuse('link_lost')
    if (timerName !== this.request || this.state !== 'requesting') return []
    const talks = [...this.answers.keys()]
    return [{ do: 'release', talks }, ...this.refuse('no_answer')]
  }

  /** The server or the microphone is gone, and the floor with it. */
  lost(cause: string): Effect[] {
    if (!this.held || this.state === 'denied') return []
    return this.refuse(cause, this.state === 'granted' ? 'revoked' : 'deny')
  }

  private takeGrant(ind: Indication): Effect[] {
    if (this.answers.get(ind.talk) === 'granted') return []
    const first = this.state !== 'granted'
    const resumed = this.requestToResume !== ''
    this.requestToResume = ''
    this.answers.set(ind.talk, 'granted')
    this.hearing = first ? ind.hearing : Math.max(this.hearing, ind.hearing)
    if (ind.limit && this.limit) this.limit = Math.min(ind.limit, this.limit)
    else this.limit = ind.limit ?? this.limit
    if (!first || resumed) return this.updateState() // no tone: the person is already talking
    return this.updateState(ind.hearing > 0 ? 'grant' : 'nobody')
  }

  private loseTalk(ind: Indication, tone: Tone): Effect[] {
    this.answers.set(ind.talk, 'denied')
    this.cause = ind.cause ?? ind.kind
    // Somebody who was talking before a move hears a refusal as the loss of the floor.
    return this.updateState(this.requestToResume ? 'revoked' : tone)
  }

  /** One press can get different answers from several talks. The best one becomes the state. */
  private updateState(tone?: Tone): Effect[] {
    const all = [...this.answers.values()]
    this.state = (['granted', 'requesting', 'queued', 'denied'] as const).find((s) => all.includes(s)) ?? 'denied'
    const micOpen = this.state === 'granted' || this.state === 'requesting'
    return [...this.setMic(micOpen), ...(tone ? [{ do: 'tone', tone } as Effect] : [])]
  }

  private refuse(cause: string, tone: Tone = 'deny'): Effect[] {
    this.state = 'denied'
    this.cause = cause
    this.answers = new Map()
    return [...this.setMic(false), { do: 'tone', tone }]
  }

  private setMic(on: boolean): Effect[] {
    if (this.mic === on) return []
    this.mic = on
    return [{ do: 'mic', on }]
  }

  private reset(): void {
    this.state = 'idle'
    this.cause = ''
    this.place = this.hearing = this.limit = 0
    this.answers = new Map()
    this.request = this.requestToResume = ''
    this.lastIndications = undefined
  }
}
