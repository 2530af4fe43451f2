import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { useFloor } from '../floor/store'
import { local, now } from '../ui/time'
import { useVoice } from '../voice/store'
import type { Alert, ID } from '../wire/types'
import { useAccount } from './account'
import { Alarm } from './alarm'
import { useFeed } from './feed'
import { useOutbox } from './outbox/store'
import { usePlace } from './place'
import { isUndoing, progressOf } from './progress'
import { useRadio } from './radio'

const TALKS_KEY = 'guantong.emergency_talks'
const UNDONE_SHOWN_MS = 4000
/** If nobody has taken an alert after this time, its sender is told to telephone as well. */
const OVERDUE_MS = 60e3

/** The phone's emergency key. Its alert is stored and sent at once, and can be undone for a few seconds. */
export const useEmergency = defineStore('emergency', () => {
  const floor = useFloor()
  const outbox = useOutbox()
  const radio = useRadio()
  const place = usePlace()
  const [feed, account] = [useFeed(), useAccount()]
  /** Times the holding of the key, and the seconds in which the alert can be undone. */
  const alarm = new Alarm()
  /** Progress of holding the key, 0 to 1. */
  const part = ref(0)
  /** The ID of the alert that undo would withdraw. */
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
  watch(openAlert, (current, before) => {
    const takenByDispatcher = current?.state === 'acknowledged'
    const nothingToUndo = !current && !progress.value
    if (takenByDispatcher || nothingToUndo) closeUndoWindow()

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
    const isFirstAlert = !progress.value || progress.value.state === 'unreachable'
    cleared.value = undefined
    const id = await outbox.write({
      kind: 'alert', ...(radio.group ? { group: radio.group } : {}), ...(fix ? { lat: fix.lat, lon: fix.lon } : {}),
    })
    if (isFirstAlert) raised.value = id
    else closeUndoWindow() // a further alert is merged into the first, and can't be undone alone
    for (const i of refused) await outbox.forget(i.id) // the new alert replaces them
  }
  function closeUndoWindow(): void { alarm.settle(); raised.value = undefined }
  function up(): void {
    cancelAnimationFrame(animationFrame)
    alarm.up()
    part.value = 0
    if (talking) floor.releaseOnly('emergency')
    talking = false
  }

  /** The seconds left to undo the alert. Reading `local` recomputes this at each clock tick. */
  const left = computed(() => { void local.value; return raised.value ? Math.ceil(alarm.left(performance.now()) / 1000) : 0 })
  async function undo(): Promise<void> {
    const id = raised.value
    if (!id || !alarm.undo(performance.now())) return
    raised.value = undefined
    undoneAt.value = Date.now()
    const neverSent = await outbox.recall(id)
    if (!neverSent) await outbox.write({ kind: 'recall', alert: id })
    await end()
  }
  /** Ends our emergency call in the group; the alert stays until a dispatcher has dealt with it. */
  async function end(): Promise<void> {
    for (const talk of [...floor.emergencyTalks]) await floor.endEmergency(talk).catch(() => floor.emergencyTalks.delete(talk))
  }
  return { part, raised, undone, undoing, left, progress, openAlert, mayBeReal, overdue, cleared, down, up, undo, end }
})
