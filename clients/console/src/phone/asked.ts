import { defineStore } from 'pinia'
import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { useFloor } from '../floor/store'
import { now } from '../ui/time'
import { lifts, standing } from '../warnings/own'
import type { ID, OwnNotice } from '../wire/types'
import { useAccount } from './account'
import { useEmergency } from './emergency'
import { useFeed } from './feed'
import { useOutbox } from './outbox/store'
import { useRadio } from './radio'
import type { Urgent } from './urgent'
import { lists as listsOf, urgent } from './urgent'

const KEPT = 'guantong.seen'
const MOST = 200
/** A press so soon after an order has appeared was meant for something else. */
const REACTION_MS = 700

/** What this phone's user has still to confirm. A confirmation counts at once, and reaches the server by the outbox. */
export const useAsked = defineStore('asked', () => {
  const feed = useFeed()
  const outbox = useOutbox()
  const account = useAccount()
  const done = reactive(new Set<ID>(JSON.parse(localStorage.getItem(KEPT) ?? '[]') as ID[]))
  const minute = computed(() => Math.floor(now.value / 60e3) * 60e3)
  const [floor, radio, emergency] = [useFloor(), useRadio(), useEmergency()]
  /**
   * An exercise's orders and warnings wait while the user calls for help. Messages don't, since the dispatcher's
   * answer has the mark too. No screen comes or goes under a held key.
   */
  const exerciseWaits = ref(false)
  watch(() => [emergency.mayBeReal, emergency.part > 0 || floor.view.state !== 'idle'], ([calls, held]) => {
    if (!held) exerciseWaits.value = calls
  }, { immediate: true })
  const open = computed(() => urgent({
    orders: feed.orders.values(), alerts: feed.alerts.values(), messages: feed.messages.values(), receipts: feed.receipts, done, since: feed.since,
    notices: feed.notices.values(), exerciseOver: feed.exerciseOver,
  }, account.unit, minute.value).filter((u) => !(exerciseWaits.value && u.drill && (u.kind === 'order' || u.kind === 'notice'))))

  /** A press confirms the order at once. Its screen stays until the release, or the key would go from under the finger. */
  const spokenTo = shallowRef<Urgent>()
  watch(() => floor.view.state !== 'idle', (pressed) => {
    spokenTo.value = pressed && open.value[0]?.kind === 'order' ? open.value[0] : undefined
  }, { flush: 'sync' })
  const list = computed(() => {
    const u = spokenTo.value
    return !u || done.has(u.id) || open.value.some((x) => x.id === u.id) ? open.value : [u, ...open.value]
  })
  /** Under an order every talk key talks in the ordered group. The user's own emergency call comes first. */
  const ordered = computed(() => {
    const u = list.value[0]
    if (u?.kind !== 'order' || u.groups.includes(radio.group) || floor.emergencyTalks.size) return undefined
    const mine = u.groups.filter((n) => feed.groups.has(n))
    return mine.find((n) => radio.scanned.includes(n)) ?? mine[0]
  })
  watch([ordered, () => floor.view.state], ([group, state]) => {
    if (state !== 'idle') return // a press stays in the group where it began
    floor.answering = group ? String(group) : undefined
    if (group && !radio.scanned.includes(group)) radio.listen(group, true)
  }, { immediate: true })

  const lists = computed(() => listsOf(feed.orders.values()).map((l) => ({ ...l, away: [...l.missing.map(feed.nameOf), ...l.names] })))

  async function confirm(u: Urgent): Promise<void> {
    if (u.kind === 'notice') await outbox.write({ kind: 'notice', notice: u.id, state: 'confirmed' })
    else if (u.kind !== 'alert') await outbox.write({ kind: 'receipt', message: u.message, state: 'signed', ...(u.kind === 'order' ? { order: u.id } : {}) })
    done.add(u.id)
    localStorage.setItem(KEPT, JSON.stringify([...done].slice(-MOST)))
  }

  // The server takes a press only from people who heard the signal. For an order that came late, the page signs.
  let shownAt = 0
  watch(() => list.value[0]?.id, () => { shownAt = Date.now() }, { immediate: true })
  let answered: Urgent | undefined
  let seen = false
  watch(() => floor.view.state, (state, before) => {
    if (before === 'idle') seen = document.visibilityState === 'visible' && Date.now() - shownAt >= REACTION_MS
    if (state === 'granted' && seen && !floor.emergencyTalks.size) answered = spokenTo.value
    if (state !== 'idle') return
    const u = open.value.find((x) => x.id === answered?.id)
    answered = undefined
    if (u) void confirm(u).catch(() => undefined) // after a failure the screen stays, with its button
  })

  const notices = computed(() => standing(feed.notices.values()))
  /** The warnings that are in force. They can be read again after they were confirmed. */
  const warnings = computed(() => notices.value.filter((n) => !lifts(n) && n.kind !== 'call_list'))
  const told = new Set<string>()
  function tell(n: OwnNotice, state: 'delivered' | 'read'): void {
    if (n[state] || done.has(n.id) || told.has(n.id + state)) return
    told.add(n.id + state)
    void outbox.write({ kind: 'notice', notice: n.id, state }).catch(() => undefined)
  }
  // The server sends a text or calls unless it hears soon that the phone has the warning.
  watch(notices, (all) => { for (const n of all) tell(n, 'delivered') }, { immediate: true })

  /** The phone's next user has confirmed nothing yet. */
  function forget(): void {
    done.clear()
    told.clear()
    localStorage.removeItem(KEPT)
  }
  watch(() => account.phone?.id, forget, { flush: 'sync' })

  return { list, lists, warnings, confirm, tell }
})
