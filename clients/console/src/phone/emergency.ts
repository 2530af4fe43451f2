import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { useFloor } from '../floor/store'
import { local, now } from '../ui/time'
import { useVoice } from '../voice/store'
import type { Alert, ID } from '../wire/types'
import { useAccount } from './account'
import { Alarm } from './alarm'
import { useFeed } from './feed'
import { useMatters } from './matter'
import { isPartOfSos } from './outbox/item'
import { useOutbox } from './outbox/store'
import { usePlace } from './place'
import { isUndoing, mistakeOf, progressOf } from './progress'
import { useRadio } from './radio'
import { safetyOf } from './safe'

const TALKS_KEY = 'guantong.emergency_talks'
const UNDONE_SHOWN_MS = 4000
/** If nobody has taken an alert after this time, its sender is told to telephone as well. */
const OVERDUE_MS = 60e3

/** The phone's emergency key. Its alert is stored and sent at once, and can be undone for a minute. */
export const useEmergency = defineStore('emergency', () => {
  const floor = useFloor()
  const outbox = useOutbox()
  const radio = useRadio()
  const place = usePlace()
  const [feed, account, matters] = [useFeed(), useAccount(), useMatters()]
  const alarm = new Alarm()
  /** Progress of holding the key, 0 to 1. */
  const part = ref(0)
  /** The ID of the latest press on this page. */
  const raised = ref<ID>()
  const undoneAt = ref(0)
  /** True for a moment after an undo, so that the page can say so. */
  const undone = computed(() => local.value - undoneAt.value < UNDONE_SHOWN_MS)
  const undoing = computed(() => isUndoing(outbox.items))
  /** This user's newest open alert at the site. */
  const openAlert = computed((): Alert | undefined => [...feed.alerts.values()]
    .filter((a) => a.unit === account.unit && a.state !== 'cleared').sort((a, b) => b.raised - a.raised)[0])
  /** The delivery state of the call for help. 'confirmed' means that a dispatcher has taken it. */
  const progress = computed(() => progressOf(outbox.items, openAlert.value))
  /** An alert counts as real until a dispatcher has taken it as a part of an exercise. */
  const mayBeReal = computed(() => !!progress.value && (progress.value.state !== 'confirmed' || !openAlert.value?.exercise))
  const overdue = computed(() => !!progress.value?.at && progress.value.state !== 'confirmed' && now.value - progress.value.at > OVERDUE_MS)
  /** The alert that a dispatcher has cleared, until the user has seen that. */
  const cleared = ref<Alert>()
  const shownAlert = computed(() => openAlert.value ?? (progress.value ? undefined : cleared.value))
  /** It may outlast its alert, if the caller has written more meanwhile. */
  const matter = computed(() => matters.withPart(shownAlert.value?.id))
  /** When the call for help began. */
  const began = computed(() => shownAlert.value?.first ?? shownAlert.value?.raised ?? Infinity)
  const safety = computed(() => safetyOf(outbox.items, shownAlert.value, matter.value,
    [...feed.messages.values()].filter((m) => m.from === account.unit)))
  // Without a link the group didn't learn that the emergency call is over.
  watch(safety, (state) => { if (state && state !== 'unsent') void end() })
  watch(openAlert, (current, before) => {
    const takenByDispatcher = current?.state === 'acknowledged'
    const isOver = !current && !progress.value
    if (takenByDispatcher || isOver) alarm.settle()

    // When the user's last open alert is cleared, tell the user and end the emergency call.
    const previous = before && feed.alerts.get(before.id)
    if (current || previous?.state !== 'cleared') return
    if (previous.into) return // it was merged into another alert, which continues it
    if (previous.cleared_by !== account.phone?.user) cleared.value = previous
    if (!progress.value) void end()
  })
  // The site knows of an emergency call only once the user has talked, so the phone remembers it over a reload.
  watch(() => [...floor.emergencyTalks].join(), (talks) => localStorage.setItem(TALKS_KEY, talks))
  watch(() => !!progress.value, (callsForHelp) => {
    const talks = callsForHelp ? localStorage.getItem(TALKS_KEY)?.split(',') ?? [] : []
    for (const talk of talks) if (floor.use(talk).listen) floor.emergencyTalks.add(talk)
  })
  let animationFrame = 0
  let talking = false

  /** The key was pressed. The alert is raised once the key has been held long enough. */
  function down(): void {
    alarm.down(performance.now())
    undoneAt.value = 0
    advanceHold()
  }
  function advanceHold(): void {
    part.value = alarm.part(performance.now())
    if (alarm.fires(performance.now())) void raise()
    if (part.value < 1) animationFrame = requestAnimationFrame(advanceHold)
    else if (!account.former) beginTalking() // also if the press is too soon after the last to count as another alert
  }
  function beginTalking(): void {
    const withHelpers = !!radio.helpers
    const talk = withHelpers ? String(radio.helpers) : radio.main
    if (talk) floor.emergencyTalks.add(talk)
    floor.answering = withHelpers ? talk : undefined // the talk key must name the group of this press
    // The user can speak at once by keeping the key held. Without a group that is recorded for the duty room.
    floor.pressOnly(talk ? [talk] : [], 'emergency')
    talking = true
  }
  async function raise(): Promise<void> {
    navigator.vibrate?.([200, 80, 200, 80, 200])
    useVoice().tones.sound('revoked')
    const fix = place.fresh
    const refused = outbox.stuck.filter((i) => i.task.kind === 'alert' || i.task.kind === 'recall')
    cleared.value = undefined
    raised.value = await outbox.write({
      kind: 'alert', ...(radio.group ? { group: radio.group } : {}), ...(fix ? { lat: fix.lat, lon: fix.lon } : {}),
    })
    for (const i of refused) await outbox.forget(i.id) // the new alert replaces them
  }
  function up(): void {
    cancelAnimationFrame(animationFrame)
    alarm.up()
    part.value = 0
    if (talking) floor.releaseOnly('emergency')
    talking = false
  }

  // A second tap on "I am safe" mustn't land on the key that undoes the alert.
  const mistake = computed(() => (safety.value ? undefined : mistakeOf(outbox.items, openAlert.value)))
  /** The seconds left to undo the alert. There is no limit while it hasn't left the phone. */
  const left = computed(() =>
    (mistake.value ? Math.max(0, Math.ceil(((mistake.value.until ?? Infinity) - now.value) / 1000)) : 0))
  async function undo(): Promise<void> {
    if (!mistake.value || !left.value) return
    const { id, until } = mistake.value
    alarm.settle()
    undoneAt.value = Date.now()
    const unsent = outbox.items.filter((i) => isPartOfSos(i) && i.state !== 'held')
    const neverSent = !until && await outbox.recall(id)
    for (const i of unsent) await outbox.forget(i.id)
    // An attempt that seemed to fail may have arrived.
    if (!neverSent) await outbox.write({ kind: 'recall', alert: id, ...(until ? {} : { unsure: true }) })
    await end()
  }
  /** Tells the duty room that the user is safe. A dispatcher then ends the matter. */
  async function saySafe(): Promise<void> {
    if (safety.value) return
    alarm.settle()
    await outbox.write({ kind: 'safe', matter: matter.value?.id })
    await end()
  }
  /** Ends our emergency call in the group; the alert stays until a dispatcher has dealt with it. */
  async function end(): Promise<void> {
    for (const talk of [...floor.emergencyTalks]) await floor.endEmergency(talk).catch(() => floor.emergencyTalks.delete(talk))
  }
  return {
    part, raised, undone, undoing, left, progress, openAlert, mayBeReal, overdue, cleared, matter, began, safety,
    down, up, undo, saySafe, end,
  }
})
