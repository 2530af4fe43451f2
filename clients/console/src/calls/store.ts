import { defineStore } from 'pinia'
import { computed, reactive, ref } from 'vue'
import { useCard } from '../card/store'
import { useFloor } from '../floor/store'
import { i18n } from '../i18n'
import { usePeople } from '../people/store'
import { isRadio } from '../radios/number'
import { radioName } from '../radios/owners'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { useRecord } from '../record/store'
import { dismiss, toast, toasts } from '../ui/toast'
import { ringWhile } from '../voice/ringer'
import { all, post, WireError } from '../wire/http'
import type { CallInfo, ID, Num, Placing, Talk } from '../wire/types'
import { isMissed, resultOf } from './direction'
import { CallsHere } from './here'
import { useCallKey } from './key'

/** The number in an outside caller's ID: "张3 <13800001234>", or the number alone. A radio's keeps its system. */
export function callerID(from: string): string {
  const id = /<([^<>]*)>$/.exec(from)?.[1] ?? from
  return isRadio(id) ? id : id.replace(/[^\d+*#]/g, '')
}

const MAX_NAMED = 5
const DROPPED_SHOWN_MS = 60e3

/**
 * The live calls: telephone calls and private calls. A call's `by` is the user who placed or took it,
 * `by_unit` is that user's unit, and `talk` names the conversation that carries its speech. With `floor`,
 * people press a key to talk. `owner` is the person whose mobile the system has dialled.
 */
export const useCalls = defineStore('calls', () => {
  const link = useLink()
  const session = useSession()
  const floor = useFloor()
  const record = useRecord()
  const live = reactive(new Map<ID, CallInfo>())
  const here = new CallsHere()
  const aimKey = useCallKey()
  const lastHungUp = ref<ID>()
  /** The calls whose conversation this page has joined, to hear them. */
  const joined = new Set<ID>()
  /** The calls that have been connected here. After a move to another node they aren't new. */
  const known = new Set<ID>()
  /** The calls that the user has muted. They stay so after a hold. */
  const muted = new Set<ID>()
  /** The conversation that had the microphone when the link broke. */
  let micBeforeMove: Talk | undefined

  /** In order of arrival. `since` can't serve for sorting: it changes with the call's state. */
  const list = computed(() => [...live.values()])
  /** An emergency call that waits for a free trunk. Every other queued call waits at a position. */
  const waitsOutside = (c: CallInfo): boolean => c.state === 'queued' && !c.position
  const isByThisUser = (c: CallInfo): boolean => !!c.by && c.by === session.name
  const isMyOutgoing = (c: CallInfo): boolean => c.from === session.unit && !!session.unit
  const isFromConsole = (c: CallInfo): boolean => !!c.from && c.by_unit === c.from
  /** A call from one console to another. It rings there while the caller's state is "dialling". */
  const isPrivate = (c: CallInfo): boolean => !!c.to && !c.group && isFromConsole(c)
  /** A call from a console to this person, privately or into a group. */
  const isConsoleCallToMe = (c: CallInfo): boolean => !!session.unit && c.to === session.unit && isFromConsole(c)
  /** This person is a party: they placed or took the call, or it is a private call with them. */
  const mine = (c: CallInfo): boolean => c.by === session.name || isMyOutgoing(c) || (isConsoleCallToMe(c) && isPrivate(c))
  /** This person's own outgoing calls don't count: a caller can't take or refuse their own call. */
  function waitsForAnswer(c: CallInfo): boolean {
    if (c.state === 'queued') {
      const myEmergencyCall = isMyOutgoing(c) && waitsOutside(c)
      return !isByThisUser(c) && !myEmergencyCall
    }
    if (c.state === 'ringing') return !isMyOutgoing(c)
    return c.state === 'dialling' && isConsoleCallToMe(c)
  }
  function ringsHere(c: CallInfo): boolean {
    const inMyQueue = !!c.position && c.position === session.position?.number
    if (inMyQueue || c.to === session.unit) return true
    // A telephone whose emergency call finds no free trunk rings at every position.
    return !!session.position && waitsOutside(c) && !c.by
  }
  const waiting = computed(() => list.value.filter(waitsForAnswer))
  const ringing = computed(() => waiting.value.filter(ringsHere))
  const active = computed(() => list.value.filter((c) => mine(c) && !waiting.value.includes(c)
    && ['answered', 'held', 'dialling', 'queued', 'in_group'].includes(c.state)))
  const missed = computed(() => [...record.calls.values()].filter((c) => isMissed(c) && !c.returned))

  /** Names a number that this desk has dialled. A caller's number may be forged, so it is never named. */
  const dialledName = (digits = ''): string =>
    (isRadio(digits) ? radioName(digits) : usePeople().byMobile.get(digits)?.name ?? digits)
  /** The other party, as far as it is known. A call between two other people names both. */
  function partyOf(c: CallInfo): string {
    if (c.owner) return i18n.global.t('calls.mobile_of', { who: record.nameOf(c.owner) })
    if (c.digits && isRadio(c.digits)) {
      const radio = radioName(c.digits, c.outside ? c.from_name : '')
      return c.from && !isMyOutgoing(c) ? `${c.from_name || record.nameOf(c.from)} → ${radio}` : radio
    }
    if (isMyOutgoing(c)) return c.to ? record.nameOf(c.to) : (c.digits ?? '')
    // The system rings people in the name of an alert's or a message's sender, who isn't on the line.
    if (c.by === 'system' && c.from && c.to) {
      return i18n.global.t('calls.by_system', { phone: record.nameOf(c.to), who: record.nameOf(c.from) })
    }
    const caller = c.from_name || (c.from ? record.nameOf(c.from) : c.digits) || '?'
    const betweenOthers = c.to && c.to !== session.unit && !c.position && !c.group && !mine(c)
    return betweenOthers ? `${caller} → ${record.nameOf(c.to)}` : caller
  }

  /** No link carries speech to the other site, but a message waits for one. */
  const offerMessage = (to: Num) => useCard().write(to)
  function applyUpdate(c: CallInfo): void {
    if (c.state === 'ended' && c.cause === 'node_lost' && mine(c)) toast(i18n.global.t('calls.lost'), 'error')
    else if (c.state === 'ended' && live.get(c.id)?.state === 'held' && mine(c)) {
      toast(i18n.global.t('calls.ended_on_hold', { who: partyOf(c) }), 'warn')
    } else if (c.cause === 'failed' && live.get(c.id)?.state === 'answered' && mine(c)) {
      toast(i18n.global.t('calls.dropped', { who: partyOf(c) }), 'error', DROPPED_SHOWN_MS)
    }
    if (c.cause === 'no_way' && c.to && isMyOutgoing(c) && here.has(c.id)) offerMessage(c.to)
    const wasHeld = live.get(c.id)?.state === 'held'
    if (c.state === 'ended') live.delete(c.id)
    else live.set(c.id, c)
    syncAudio(c, wasHeld)
  }

  const talkOf = (c: CallInfo): Talk => c.talk ?? `call:${c.id}`
  /** The console may stand unattended, so it keeps out of a call that its user has on their phone's page. */
  function isOnMyPhone(c: CallInfo): boolean {
    const personal = c.to === session.unit || (isMyOutgoing(c) && !c.digits)
    return personal && !joined.has(c.id) && !here.has(c.id) && usePeople().waysOf(session.unit).includes('mobile')
  }
  /** Joins an answered call so that it is heard, and opens the microphone if the call is full-duplex. */
  function syncAudio(c: CallInfo, wasHeld: boolean): void {
    const talking = mine(c) && c.state === 'answered' && !!c.talk && !isOnMyPhone(c)
    const joins = talking && !joined.has(c.id)
    if (joins) {
      joined.add(c.id)
      floor.uses[c.talk!] = { listen: true, selected: floor.use(c.talk!).selected, volume: 1, side: 'both' }
      void floor.join(c.talk!)
    }
    if (talking && !c.floor && (joins || wasHeld)) offerMicrophone(c, wasHeld)
    if (!talking && floor.micAt === talkOf(c)) floor.closeLine()
    const ownTalkOver = c.state === 'ended' || c.state === 'in_group' // 'in_group': let into a talk group
    if (ownTalkOver && joined.has(c.id)) {
      joined.delete(c.id)
      floor.leave(talkOf(c))
      delete floor.uses[talkOf(c)]
    }
    if (ownTalkOver) { known.delete(c.id); muted.delete(c.id) }
    syncKey()
  }
  /** Of several half-duplex calls, the latest has the talk key. */
  function syncKey(): void {
    aimKey(list.value.filter((c) => mine(c) && c.state === 'answered' && c.floor && joined.has(c.id)).at(-1)?.talk)
  }
  /**
   * A full-duplex call takes the microphone when it is connected or resumed. It never gets it because another call has
   * ended, since the user wouldn't expect to be heard there.
   */
  function offerMicrophone(c: CallInfo, resumed: boolean): void {
    const hadIt = micBeforeMove === talkOf(c)
    if (hadIt) micBeforeMove = undefined
    const takes = !known.has(c.id) || (resumed && !muted.has(c.id)) || (hadIt && !floor.openLine)
    known.add(c.id)
    floor.setOpenLine(takes, talkOf(c))
  }
  /** The user mutes a call, or chooses to speak in it. */
  function setMic(c: CallInfo, on: boolean): void {
    if (on) muted.delete(c.id); else muted.add(c.id)
    floor.setOpenLine(on, talkOf(c))
  }
  /** Says whether the other party of a full-duplex call hears this desk. */
  function micText(c: CallInfo): string {
    if (floor.hears(talkOf(c))) return i18n.global.t('calls.open_mic')
    if (floor.micAt === talkOf(c)) return i18n.global.t('calls.key_has_mic')
    return i18n.global.t(floor.openLine ? 'calls.mic_elsewhere' : 'calls.muted')
  }

  async function act(
    id: ID,
    verb: 'answer' | 'hang' | 'hold' | 'resume' | 'pickup' | 'transfer' | 'admit' | 'dismiss' | 'return' | 'show',
    body: object = {},
  ): Promise<CallInfo | undefined> {
    const call = live.get(id)
    if (verb === 'hang') lastHungUp.value = id
    here.add(id)
    const reply = await here.follow(post<CallInfo | undefined>(`/calls/${id}/${verb}`, body))
    if (verb === 'answer' && call?.group && isConsoleCallToMe(call)) selectRollCallGroup(call.group)
    if (verb === 'admit') listenTo((body as { group: Num }).group)
    return reply
  }
  /** A dispatcher goes on hearing a call that he puts into a group. TransferDialog enters a conference. */
  function listenTo(group: Num): void {
    const isConference = [...record.conferences.values()].some((c) => c.group === group)
    if (!isConference && !floor.use(String(group)).listen) void floor.listen(String(group), true)
  }
  /** After answering a roll-call, this person speaks in its group, if this page knows the group. */
  function selectRollCallGroup(group: Num): void {
    const deselectOthers = true
    if (record.groups.has(group)) floor.select(String(group), true, deselectOthers)
    toast(i18n.global.t(record.groups.has(group) ? 'people.report' : 'people.reported'))
  }
  const hasRealAlert = (unit?: Num) =>
    [...record.alerts.values()].some((a) => a.unit === unit && a.state !== 'cleared' && !a.exercise)
  /** During an exercise calls get its mark, but a dispatcher may declare a call real. */
  const mayDeclareReal = computed(() => !!session.site?.exercise && session.has('talk_anywhere'))
  /** The user has said that their next call is real, by whichever button they make it. */
  const nextIsReal = ref(false)
  async function place({ real, ...call }: Placing): Promise<CallInfo> {
    if (isRadio(call.digits)) {
      usePeople().load().catch(() => undefined) // without the address book, the call shows only the number
    }
    const isReal = mayDeclareReal.value && (real || nextIsReal.value || hasRealAlert(call.to))
    const placed = await here.follow(post<CallInfo>('/calls', isReal ? { ...call, real: true } : call)).catch((err: unknown) => {
      if (call.to && !call.group && err instanceof WireError && err.reason === 'no_live_way') offerMessage(call.to)
      throw err
    })
    nextIsReal.value = false
    if (call.group) listenTo(call.group)
    return placed
  }

  /** Calls with an event since the list was last requested. The event is newer than the list. */
  let updatedByEvent = new Set<ID>()
  async function load(): Promise<void> {
    updatedByEvent = new Set()
    const thisRequest = updatedByEvent // each request has its own set, which also identifies it
    try {
      const calls = await all<CallInfo>('/calls')
      if (thisRequest !== updatedByEvent) return // the list was requested again, or the link broke
      for (const id of [...live.keys()]) if (!updatedByEvent.has(id)) live.delete(id)
      for (const c of calls.sort((a, b) => a.since - b.since)) if (!updatedByEvent.has(c.id)) applyUpdate(c)
      syncKey() // a call may have ended while the link was down
    } catch { /* every change comes as an event, too */ }
  }

  link.on('call', (m) => { const c = m as unknown as CallInfo; updatedByEvent.add(c.id); applyUpdate(c) })
  // A call that fails at once ends before its card is seen.
  record.watch((ev) => {
    const c = ev.type === 'call' ? ev.data : undefined
    if (!c || c.by !== session.name || c.from !== session.unit) return
    if (!['busy', 'refused', 'failed'].includes(c.result)) return
    const who = record.nameOf(c.to) || dialledName(c.to_digits)
    tellNotThrough(who, resultOf(c))
  })
  let lastFailure = { toast: 0, why: '', names: [] as string[] }
  /** The calls of a conference fail together, and share one toast. */
  function tellNotThrough(who: string, why: string): void {
    const joins = lastFailure.why === why && toasts.some((t) => t.id === lastFailure.toast)
    if (joins) dismiss(lastFailure.toast)
    const names = [...new Set([...joins ? lastFailure.names : [], who])]
    const named = names.slice(0, MAX_NAMED).join('、')
    const all = names.length > MAX_NAMED ? i18n.global.t('calls.and_others', { named, n: names.length }) : named
    lastFailure = { toast: toast(i18n.global.t('calls.not_through', { who: all, why }), 'warn'), why, names }
  }
  link.on('up', () => void load())
  link.on('down', () => {
    if (list.value.some((c) => talkOf(c) === floor.micAt)) {
      micBeforeMove = floor.micAt
      floor.closeLine()
    }
    updatedByEvent = new Set()
    live.clear()
    joined.clear()
  })
  ringWhile(() => ringing.value.length > 0)

  return {
    live, list, waiting, ringing, active, missed, setMic, micText, mayDeclareReal, nextIsReal,
    mine, partyOf, waitsOutside, act, place, load, lastHungUp, hasRealAlert,
  }
})
