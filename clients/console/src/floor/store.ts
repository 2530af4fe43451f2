import { defineStore } from 'pinia'
import { computed, markRaw, reactive, ref, shallowReactive } from 'vue'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { remembered, useSettings } from '../ui/settings'
import { useVoice } from '../voice/store'
import type { Hearing } from '../voice/slots'
import { newID } from '../wire/id'
import { nodes } from '../wire/nodes'
import type { Indication, Num, Precedence, Talk, TalkState } from '../wire/types'
import type { Effect, PttState, TalkAnswer } from './machine'
import { Ptt } from './machine'
import { Held } from './keys'

// A talk is a group, named by its number, or a call, named "call:<ID>". The state machine `Ptt` decides what
// the talk key does, and `run` carries out its effects. `voice.air` switches the microphone on and off.

/** How this desk uses a talk: volume, ear, listening, and `selected` for talking. Saved for each user. */
export interface Use extends Hearing { listen: boolean; selected: boolean }
/** How long the microphone stays open after the key is released (the tail), for the last syllable. */
export const TAIL_MS = 60
/** After connecting to a node: how often, and how many times, to check whether the floor request was lost. */
const RETRY_MS = 150
const RETRY_COUNT = 40

/** The talks in which this console listens and speaks, and the push-to-talk key. */
export const useFloor = defineStore('floor', () => {
  const link = useLink()
  const voice = useVoice()
  const settings = useSettings()
  const session = useSession()
  const states = shallowReactive(new Map<Talk, TalkState>())
  const uses = reactive<Record<Talk, Use>>({})
  const monitored = reactive(new Set<Talk>())
  /** Why a talk couldn't be joined, or has ended. */
  const refused = reactive(new Map<Talk, string>())
  /** The talks in which this person has an emergency. A press there is an emergency call. */
  const emergencyTalks = reactive(new Set<Talk>())
  const precedence = ref<Precedence>('routine')
  const breakIn = ref(false)
  const ptt = new Ptt()
  const idle: { state: PttState; answers: Record<Talk, TalkAnswer> } = { state: 'idle', answers: {} }
  /** A reactive copy of the state of `ptt`, for display. `since` is `grantedAt` on the wall clock. */
  const view = reactive({ ...idle, cause: '', place: 0, hearing: 0, limit: 0, pressedAt: 0, grantedAt: 0, since: 0 })
  let tailTimer: ReturnType<typeof setTimeout> | undefined
  /** The lines: full-duplex calls and conferences, where people speak without a key. */
  const lines = new Set<Talk>()
  /** The one line for which the microphone is open. */
  const micAt = ref<Talk>()
  const openLine = computed(() => !!micAt.value)
  /** The talk key is down for another talk, whether or not it has the floor. Meanwhile no line hears. */
  const keyHasMic = ref(false)
  const hears = (talk?: Talk): boolean => !!talk && micAt.value === talk && !keyHasMic.value
  /** Whether the talk key keeps the microphone open, including the tail. */
  let keyTransmitting = false
  /** Set by pressOnly: replaces the selected talks for one press. */
  let overrideTalks: Talk[] | undefined
  /** If set, the key talks there instead of in the selected talks. A phone uses it to answer an order. */
  const answering = ref<Talk>()

  const selected = computed(() => Object.entries(uses).filter(([, u]) => u.selected && u.listen).map(([t]) => t))
  const use = (talk: Talk): Use => uses[talk] ?? { listen: false, selected: false, volume: 1, side: 'both' }
  const storageKey = () => `guantong.talks.${session.name}`

  function change(talk: Talk, part: Partial<Use>): void {
    uses[talk] = { ...use(talk), ...part }
    const groupUses = Object.entries(uses).filter(([t]) => !t.startsWith('call:'))
    localStorage.setItem(storageKey(), JSON.stringify(Object.fromEntries(groupUses)))
    voice.apply()
  }

  async function join(talk: Talk, monitor = false): Promise<void> {
    try {
      const joining = link.ask('join', { talk, ...(monitor ? { monitor: true } : {}) })
      if (lines.has(talk)) tellMic(talk)
      const reply = await joining
      refused.delete(talk)
      const state = (reply.state ?? reply) as TalkState
      if (state.seats !== undefined) applyState({ ...state, talk })
    } catch (err) {
      if (link.up) refused.set(talk, (err as { reason?: string }).reason ?? 'internal')
    }
  }

  async function listen(talk: Talk, on: boolean): Promise<void> {
    change(talk, on ? { listen: true } : { listen: false, selected: false })
    if (on) { monitored.delete(talk); await join(talk) } else leave(talk)
  }

  async function monitor(talk: Talk, on: boolean): Promise<void> {
    if (on) {
      monitored.add(talk)
      await join(talk, true)
    } else {
      monitored.delete(talk)
      if (!use(talk).listen) leave(talk)
    }
  }

  function leave(talk: Talk): void {
    if (micAt.value === talk) closeLine()
    lines.delete(talk)
    link.tell('leave', { talk })
    states.delete(talk)
    refused.delete(talk)
  }

  function select(talk: Talk, on: boolean, only = false): void {
    if (only) for (const t of selected.value) if (t !== talk) change(t, { selected: false })
    change(talk, { selected: on })
    if (on && !use(talk).listen) void listen(talk, true)
  }

  function applyState(s: TalkState): void {
    // `alarms` lists the units that have an emergency in this talk.
    if (s.alarms?.includes(session.unit)) emergencyTalks.add(s.talk)
    else if (states.get(s.talk)?.alarms?.includes(session.unit)) emergencyTalks.delete(s.talk)
    states.set(s.talk, { ...s, seats: s.seats ?? [], deaf: s.deaf ?? [], queue: s.queue ?? [] })
  }

  // The talk key.
  function syncView(): void {
    const before = view.state
    Object.assign(view, {
      state: ptt.state, cause: ptt.cause, place: ptt.place, hearing: ptt.hearing, limit: ptt.limit, answers: Object.fromEntries(ptt.answers),
    })
    if (ptt.state === 'granted' && before !== 'granted') { view.grantedAt = performance.now(); view.since = Date.now() }
    voice.ducking = settings.duck && ptt.state === 'granted' // turns other speech down while we talk
  }

  function run(effects: Effect[]): void {
    for (const e of effects) {
      if (e.do === 'tone') voice.tones.sound(e.tone)
      else if (e.do === 'press') sendPress(e.request, e.talks, e.resume)
      else if (e.do === 'release') sendRelease(e.talks)
      else if (e.do === 'timer') { const request = e.of ?? ptt.request; setTimeout(() => run(ptt.expire(request)), e.ms) }
      else setTransmitting(e.on)
    }
    syncView()
  }

  function sendRelease(talks: Talk[]): void {
    // With the key still down (`ptt.held`), the request has timed out, so there is no last syllable to wait for.
    if (ptt.held) link.tell('release', { talks })
    else releaseAfterTail(talks)
  }

  function sendPress(request: string, talks: Talk[], resume?: string): void {
    const emergency = talks.some((t) => emergencyTalks.has(t))
    // Without a precedence the server uses the group's own, which may be higher than routine.
    const precedenceField = precedence.value === 'routine' ? {} : { precedence: precedence.value }
    const resumeOrBreakIn = resume ? { resume } : { break_in: breakIn.value }
    const press = { talks, request, ...precedenceField, emergency, ...resumeOrBreakIn }
    link.ask('press', press).catch((err: { reason?: string }) => {
      for (const talk of talks) run(ptt.indicate({ talk, kind: 'denied', request, precedence: 'routine', hearing: 0, cause: err.reason ?? 'internal' }))
    })
  }

  /** Repeats a request at the new node if it was lost with the old arbiter. */
  function retryLostRequest(triesLeft: number): void {
    setTimeout(() => {
      if (!link.up || !ptt.held || ptt.state === 'granted' || ptt.state === 'denied') return
      if (ptt.lostRequest) run(ptt.arrive(newID()))
      if (triesLeft > 1) retryLostRequest(triesLeft - 1)
    }, RETRY_MS)
  }

  /** Turning off has no effect once the key is up: `finishTail` or `keyUp` closes the microphone then. */
  function setTransmitting(on: boolean): void {
    const byKey = true // the user means to speak, so a silent microphone is reported
    if (on) { finishTail(); keyTransmitting = true; voice.air(true, byKey) }
    else if (ptt.held) { keyTransmitting = false; voice.air(openLine.value) }
  }

  let pendingRelease: Talk[] = []
  function releaseAfterTail(talks: Talk[]): void {
    pendingRelease = talks
    tailTimer = setTimeout(finishTail, TAIL_MS)
  }
  function finishTail(): void {
    if (tailTimer === undefined) return
    clearTimeout(tailTimer)
    tailTimer = undefined
    keyTransmitting = false
    voice.air(openLine.value)
    link.tell('release', { talks: pendingRelease })
    lendMicToKey(false)
  }

  function keyDown(): void {
    finishTail()
    view.pressedAt = performance.now()
    const talks = overrideTalks ?? (answering.value ? [answering.value] : selected.value)
    lendMicToKey(talks.some((talk) => talk !== micAt.value))
    run(ptt.press(newID(), talks, voice.canTalk))
  }
  function keyUp(skipTail: boolean): void {
    const wasTransmitting = keyTransmitting
    run(ptt.release())
    if (skipTail) finishTail()
    // Without a tail running, nothing else would close the microphone.
    if (wasTransmitting && tailTimer === undefined) { keyTransmitting = false; voice.air(openLine.value) }
    if (tailTimer === undefined) lendMicToKey(false)
    breakIn.value = false
    overrideTalks = undefined // the next press is for the selected talks again
  }
  /** Combines keyboard, pointer, pedal and headset into one talk key. */
  const talkKey = markRaw(new Held(keyDown, keyUp))

  /** Presses the key for these talks only, whatever is selected: for a half-duplex call or an emergency. */
  function pressOnly(talks: Talk[], source: 'call' | 'emergency'): void { overrideTalks = talks; talkKey.press(source) }
  function releaseOnly(source: 'call' | 'emergency'): void { talkKey.release(source); overrideTalks = undefined }

  const forceClear = (talk: Talk) => link.ask('force_clear', { talk })
  /** Ends an emergency call: this person's own, or everybody's with the right to clear a floor. */
  async function endEmergency(talk: Talk): Promise<void> {
    await link.ask('end_emergency', { talk })
    emergencyTalks.delete(talk)
  }

  /** At the server a line's microphone is open at first, so each change is told. */
  function tellMic(talk: Talk | undefined): void { if (talk) link.tell('mic', { talk, on: hears(talk) }) }
  /** Opens or closes the microphone for a call or a conference. Opening it closes it for any other. */
  function setOpenLine(on: boolean, talk: Talk): void {
    const before = micAt.value
    lines.add(talk)
    if (on) micAt.value = talk
    else if (before === talk) micAt.value = undefined
    if (before !== micAt.value && before !== talk) tellMic(before)
    tellMic(talk)
    if (!keyTransmitting) voice.air(openLine.value)
  }
  function closeLine(): void { if (micAt.value) setOpenLine(false, micAt.value) }
  function lendMicToKey(lent: boolean): void {
    if (keyHasMic.value === lent) return
    keyHasMic.value = lent
    tellMic(micAt.value)
  }

  link.on('up', () => {
    refused.clear()
    for (const [talk, u] of Object.entries(uses)) if (u.listen) void join(talk)
    for (const talk of monitored) void join(talk, true)
    run(ptt.arrive(newID())) // after the joins, because the server handles messages in order
    retryLostRequest(RETRY_COUNT)
  })
  link.on('down', () => {
    states.clear()
    const canMoveToOtherNode = nodes.others && nodes.token
    run(canMoveToOtherNode ? ptt.move() : ptt.lost('link_lost'))
  })
  link.on('talk', (m) => applyState((m.state ?? m) as unknown as TalkState))
  link.on('floor', (m) => {
    const ind = m as unknown as Indication
    if (ind.kind === 'ended') { states.delete(ind.talk); if (!ind.talk.startsWith('call:')) refused.set(ind.talk, ind.cause ?? 'ended') }
    run(ptt.indicate(ind))
  })

  // Another user logs in.
  session.whenOther(() => {
    monitored.clear()
    refused.clear()
    emergencyTalks.clear()
    lines.clear()
    micAt.value = undefined
    breakIn.value = false
    precedence.value = 'routine'
  })

  function start(): void {
    for (const t of Object.keys(uses)) delete uses[t]
    for (const [t, u] of Object.entries(remembered<Record<Talk, Use>>(storageKey(), {}))) uses[t] = u
    const hearingOf = (talk: Talk): Hearing | undefined =>
      uses[talk] ?? (monitored.has(talk) ? { volume: 1, side: 'both' } : undefined)
    voice.start(hearingOf, (cause) => run(ptt.lost(cause)))
  }

  const numberTalk = (n: Num): Talk => String(n)
  return {
    states, uses, monitored, refused, emergencyTalks, precedence, breakIn, view, selected, held: talkKey, openLine,
    micAt, keyHasMic, hears, closeLine,
    use, change, listen, monitor, join, leave, select,
    pressOnly, releaseOnly, forceClear, endEmergency, setOpenLine, start, numberTalk, answering,
  }
})
