import { defineStore } from 'pinia'
import { computed, reactive, ref, watch } from 'vue'
import { useFloor } from '../floor/store'
import { useQueue } from '../queue/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { useRecord } from '../record/store'
import { dismiss, toast, toasts } from '../ui/toast'
import { useVoice } from '../voice/store'
import { WireError, post } from '../wire/http'
import { newID } from '../wire/id'
import type { Alert, ID, Num } from '../wire/types'
import { locate } from './locate'
import { pressesOf } from './presses'
import { refusedForGood, sendAlert } from './send'
import { alertWords, helpNumbers } from './words'

/** An emergency raised here that the server hasn't accepted yet. `failed` is why the last try failed. */
export interface Raising { id: ID; group?: Num; tries: number; failed?: string }
const RETRY_MS = 1000
/** After so many failed attempts, the person is told to telephone. */
const TRIES_BEFORE_WARNING = 5
const WARNING_TOAST_MS = 3600e3

/** An alert's stage begins at 0, and rises while nobody takes the alert. */
const isEscalated = (a: Alert): boolean => a.stage >= 1
/** Grows with each stage, and with each further press of the emergency key. */
const urgency = (a: Alert): number => a.stage + pressesOf(a)

/** Emergency alerts: the open ones, the audible alarm, and raising one until it gets through. */
export const useAlerts = defineStore('alerts', () => {
  const record = useRecord()
  const session = useSession()
  const floor = useFloor()
  const voice = useVoice()
  const link = useLink()
  const queue = useQueue()
  /** The alerts for which the server has told this desk to sound the alarm. */
  const alarmRequested = reactive(new Set<ID>())
  /** The urgency at which each alert was silenced here. The next stage or press sounds again. */
  const silenced = reactive(new Map<ID, number>())
  const raising = ref<Raising>()

  const placeOf = (a: Alert): number => queue.placeOf(a.id) ?? Number.MAX_SAFE_INTEGER
  /** In the queue's order. Only its events begin and end an alert: the node that held it may be gone. */
  const open = computed(() => [...record.alerts.values()].filter((a) => a.state !== 'cleared')
    .sort((a, b) => placeOf(a) - placeOf(b)))
  const unacknowledged = computed(() => open.value.filter((a) => a.state === 'raised'))
  const callsForAlarm = (a: Alert): boolean => alarmRequested.has(a.id) || isEscalated(a)
  const isUnsilenced = (a: Alert): boolean => urgency(a) > (silenced.get(a.id) ?? -1)
  /** Whether the alarm sounds. Only dispatchers hear it, because nobody else could silence it. */
  const sounds = computed(() => session.has('talk_anywhere')
    && unacknowledged.value.some((a) => callsForAlarm(a) && isUnsilenced(a)))

  /** Takes an alert. This desk falls silent at once, even if the server can't record it yet. */
  async function ack(a: Alert): Promise<void> {
    silenced.set(a.id, urgency(a))
    listenToGroup(a)
    try { await post(`/alerts/${a.id}/ack`, { position: session.position?.number ?? 0 }) } catch (err) {
      // The alert was held by a node that this page has left, so the site never heard of it. No event will
      // close it here, and a person has now seen it, so drop it.
      if (err instanceof WireError && err.reason === 'alert_unknown') record.alerts.delete(a.id)
      throw err
    }
  }
  /** Listens to the alert's group, because the sender speaks there once told that a dispatcher has the alert. */
  function listenToGroup({ group }: { group?: Num }): void {
    if (group && record.groups.has(group) && !floor.use(String(group)).listen) void floor.listen(String(group), true)
  }
  // The next shift at a position hears the senders whose alerts are still open.
  watch(() => record.loaded && session.position?.number, (seated) => {
    if (seated) open.value.filter((a) => a.state === 'acknowledged').forEach(listenToGroup)
  }, { immediate: true })
  /** Who answers for an alert now. Its matter may have been passed on. */
  const takerOf = (a: Alert): string | undefined => queue.itemOf(a.id)?.lead.taken_by ?? a.acked_by
  const takenHere = (a: Alert) =>
    takerOf(a) === session.name || (!!a.acked_position && a.acked_position === session.position?.number)
  const passedHere = computed(() => open.value.filter((a) => a.acked_by !== session.name && takerOf(a) === session.name))
  watch(passedHere, (now, before) => { now.filter((a) => !before.some(({ id }) => id === a.id)).forEach(listenToGroup) })
  /** The groups in which the senders of this desk's alerts are talking. A phone may have changed its group. */
  const sendersTalks = computed(() => {
    const senders = new Set(open.value.filter(takenHere).map((a) => a.unit))
    return senders.size ? [...floor.states.values()].filter((s) => s.talker && senders.has(s.talker)).map((s) => s.talk) : []
  })
  watch(sendersTalks, (talks, before) => {
    for (const talk of talks) if (!before.includes(talk)) listenToGroup({ group: Number(talk) })
  })

  /** Raises an alert and retries until the server has it. Adds the location if it is known in time. */
  async function raise(group: Num | undefined): Promise<void> {
    const pending: Raising = { id: newID(), group, tries: 0 }
    const raisedBy = session.name
    const pressed = Date.now()
    const dutyNumber = session.site?.duty_number
    raising.value = pending
    if (group) floor.emergencyTalks.add(String(group)) // the talk key now makes emergency calls there
    const place = await locate()
    let warningText = ''
    // Keep trying even after a log-out. Stop if another user logs in: this isn't their emergency.
    while (!session.name || session.name === raisedBy) {
      try {
        const a = await sendAlert({ group, ...place }, pending.id, pressed)
        if (a) record.alerts.set(a.id, a)
        for (const t of toasts.filter((x) => x.text === warningText)) dismiss(t.id)
        break
      } catch (err) {
        pending.tries++
        raising.value = { ...pending, failed: err instanceof WireError ? err.reason : 'internal' }
        const refused = refusedForGood(err)
        const loggedOut = raising.value.failed === 'login'
        if (!warningText && (refused || loggedOut || pending.tries >= TRIES_BEFORE_WARNING)) {
          warningText = warnUndelivered(dutyNumber, loggedOut)
        }
        if (refused) { raising.value = undefined; throw err }
        await new Promise((r) => setTimeout(r, RETRY_MS))
      }
    }
    raising.value = undefined
  }

  // The message carries either the alert's ID or the whole alert.
  link.on('sound', (m) => {
    const a = typeof m.alert === 'string' ? undefined : m.alert as Alert | undefined
    if (a && !record.alerts.has(a.id)) record.alerts.set(a.id, a) // held by this node without a quorum: its event comes later
    alarmRequested.add(a?.id ?? String(m.alert ?? ''))
  })
  record.watch((ev) => {
    if (ev.type !== 'alert' || !ev.data) return
    const a = ev.data
    // A new alert is announced by a short tone, the same as for a revoked floor.
    if (a.state === 'raised' && a.stage === 0) voice.tones.sound('revoked')
    if (a.state !== 'raised') alarmRequested.delete(a.id)
    // Repeated presses that were merged into this alert may have sounded here under IDs of their own.
    for (const press of a.gathered ?? []) record.alerts.delete(press)
    // Emergency mode ends when this person's own alert is closed, but not when it is merged into another.
    const mergedIntoOther = !!a.into
    const ownAlertClosed = a.state === 'cleared' && a.unit === session.unit && !mergedIntoOther
    if (!ownAlertClosed) return
    if (a.group) floor.emergencyTalks.delete(String(a.group))
    else if (!open.value.some((x) => x.unit === a.unit)) floor.emergencyTalks.clear()
  })
  session.whenOther(() => silenced.clear()) // another user logs in
  watch(sounds, (on) => (on ? voice.tones.startAlarm() : voice.tones.stopAlarm()))

  return { open, unacknowledged, sounds, raising, takerOf, ack, raise }
})

/** Tells the person at this desk that nobody has their alert, and whom to telephone. It returns the text. */
function warnUndelivered(dutyNumber: string | undefined, loggedOut: boolean): string {
  const w = alertWords.value
  const text = `${w.nobody} ${w.call} ${helpNumbers(dutyNumber).map((x) => x.label).join(' / ')} ${loggedOut ? w.log_in : ''}`
  toast(text, 'error', WARNING_TOAST_MS)
  return text
}

/**
 * Asks once after log-in for permission to read the location, so that an alert can include it. In an
 * emergency no question may get in the way.
 */
export async function askForPlace(): Promise<void> {
  if (!navigator.geolocation || !window.isSecureContext || !navigator.permissions) return
  const p = await navigator.permissions.query({ name: 'geolocation' })
  if (p.state === 'prompt') navigator.geolocation.getCurrentPosition(() => undefined, () => undefined, { timeout: 60000 })
}
