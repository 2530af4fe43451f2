import { defineStore } from 'pinia'
import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { useFloor } from '../floor/store'
import { hereSince, STANDS_MS } from '../record/inbox'
import { now } from '../ui/time'
import { lifts as isAllClear, standing } from '../warnings/own'
import type { ID, Num, OwnNotice } from '../wire/types'
import { useAccount } from './account'
import { useEmergency } from './emergency'
import { useFeed } from './feed'
import { useOutbox } from './outbox/store'
import { useRadio } from './radio'
import { useRescue } from './rescue'
import type { Urgent } from './urgent'
import { isCallListOf, lists as listsOf, manyAlerts, urgent } from './urgent'

const STORAGE_KEY = 'guantong.seen'
/** An order that is confirmed within this time needs no receipt for its arrival. */
const UNANSWERED_MS = 4000
const MAX_STORED_IDS = 200
/** A press so soon after an order has appeared was meant for something else. */
const REACTION_MS = 700

/** What this phone's user has still to confirm. A confirmation counts at once, and reaches the server by the outbox. */
export const useAsked = defineStore('asked', () => {
  const feed = useFeed()
  const outbox = useOutbox()
  const account = useAccount()
  /** The IDs of the items that were confirmed on this phone. */
  const done = reactive(new Set<ID>(JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '[]') as ID[]))
  const startOfMinute = computed(() => Math.floor(now.value / 60e3) * 60e3)
  const [floor, radio, emergency] = [useFloor(), useRadio(), useEmergency()]
  /**
   * An exercise's orders and warnings wait while the user calls for help. Messages don't, since the dispatcher's
   * answer is marked as exercise too. The value doesn't change while a key is held, so that the screen stays put.
   */
  const deferExercise = ref(false)
  const emergencyKeyHeld = () => emergency.part > 0
  const talkKeyHeld = () => floor.view.state !== 'idle'
  watch(() => [emergency.mayBeReal, emergencyKeyHeld() || talkKeyHeld()], ([needsHelp, keyHeld]) => {
    if (!keyHeld) deferExercise.value = needsHelp
  }, { immediate: true })
  const isDeferred = (u: Urgent) => deferExercise.value && u.drill && (u.kind === 'order' || u.kind === 'notice')
  const rescue = useRescue()
  const helping = computed(() => rescue.helping.map((r) => r.alert.id))
  const unconfirmed = computed(() => urgent({
    orders: feed.orders.values(), alerts: feed.alerts.values(), messages: feed.messages.values(), receipts: feed.receipts, done, since: feed.since,
    notices: feed.notices.values(), exerciseOver: feed.exerciseOver, helping: helping.value, open: feed.inbox.items,
  }, account.unit, startOfMinute.value).filter((u) => !isDeferred(u)))

  /** Pressing the talk key confirms an order. Its screen stays until the release, since the key is on it. */
  const orderAtPress = shallowRef<Urgent>()
  watch(talkKeyHeld, (pressed) => {
    orderAtPress.value = pressed && unconfirmed.value[0]?.kind === 'order' ? unconfirmed.value[0] : undefined
  }, { flush: 'sync' })
  /** The items to show. The first one fills the screen. */
  const list = computed(() => {
    const u = orderAtPress.value
    if (!u || done.has(u.id)) return unconfirmed.value
    return unconfirmed.value.some((x) => x.id === u.id) ? unconfirmed.value : [u, ...unconfirmed.value]
  })
  /** The talk keys talk in the group of what fills the screen, unless the user has an emergency call. */
  const orderGroup = computed(() => {
    const u = list.value[0]
    const asksForAnswer = (u?.kind === 'alert' || u?.kind === 'message')
      && !radio.helpers && !radio.helping && !radio.visited
    if (u?.kind !== 'order' && !asksForAnswer) return undefined
    if (u.groups.includes(radio.keyGroup) || floor.emergencyTalks.size) return undefined
    const knownGroups = u.groups.filter((n) => feed.groups.has(n))
    // Prefer a group that the phone already listens to (`scanned`).
    return knownGroups.find((n) => radio.scanned.includes(n)) ?? (u.kind === 'order' ? knownGroups[0] : undefined)
  })
  /** A half-duplex call gets the key, but not from an order on the screen, which a press confirms. */
  const callTalk = () => (radio.lineHasKey && list.value[0]?.kind !== 'order' ? radio.line : undefined)
  const otherGroup = () => orderGroup.value ?? radio.visited ?? radio.lent
  watch([otherGroup, callTalk, () => floor.view.state], ([group, call, state]) => {
    if (state !== 'idle') return // a press stays in the group where it began
    floor.answering = call ?? (group ? String(group) : undefined) // redirects the talk keys
    if (group && !radio.scanned.includes(group)) radio.listen(group, true)
  }, { immediate: true })

  /** Each order's progress. `away` holds the names of the people who haven't confirmed it. */
  const lists = computed(() => listsOf(feed.orders.values()).map((l) => ({ ...l, away: [...l.missing.map(feed.nameOf), ...l.names] })))

  /** The user's number at each confirmation on this page. */
  const confirmedAs = new Map<ID, Num>()
  /** Confirms an item. Somebody else's alert is only dismissed here: the server isn't told. */
  async function confirm(u: Urgent): Promise<void> {
    confirmedAs.set(u.id, account.unit)
    if (u.kind === 'notice') await outbox.write({ kind: 'notice', notice: u.id, state: 'confirmed' })
    else if (u.kind !== 'alert') await outbox.write({ kind: 'receipt', message: u.message, state: 'signed', ...(u.kind === 'order' ? { order: u.id } : {}) })
    markDone(u.id)
    confirmCallLists(u)
  }
  /** The user has read the order, so their telephone needn't ring for it any more. */
  function confirmCallLists(order: Urgent): void {
    for (const { id } of notices.value.filter((n) => isCallListOf(n, order) && !n.confirmed && !done.has(n.id))) {
      done.add(id) // at once, or it would fill the screen for a moment
      confirm({ ...order, id, kind: 'notice' }).catch(() => done.delete(id))
    }
  }
  function markDone(id: ID): void {
    done.add(id)
    localStorage.setItem(STORAGE_KEY, JSON.stringify([...done].slice(-MAX_STORED_IDS)))
  }
  // An alert that the user has dismissed as a bystander is shown again when they are sent to help.
  watch(() => rescue.helping, (rescues) => {
    for (const { alert } of rescues.filter((r) => !done.has(`sent ${r.alert.id}`))) {
      done.delete(alert.id)
      markDone(`sent ${alert.id}`)
    }
  }, { immediate: true })

  /** Other people's calls for help that are dismissed here and still open. Those being helped have a line of their own. */
  const dismissedAlerts = computed(() => [...feed.alerts.values()].filter((a) => a.state !== 'cleared' && done.has(a.id)
    && hereSince(a.raised, a.came) > startOfMinute.value - STANDS_MS && !helping.value.includes(a.id)))
  const crowdedAlerts = computed(() => manyAlerts(unconfirmed.value, helping.value))
  function dismissAlerts(): void { for (const u of crowdedAlerts.value) markDone(u.id) }
  function reopenAlerts(): void { for (const a of dismissedAlerts.value) done.delete(a.id) }

  // The server counts a press as confirmation only from people who heard the order's signal. If the order arrived
  // late, the page sends the confirmation itself.
  let shownAt = 0
  watch(() => list.value[0]?.id, () => { shownAt = Date.now() }, { immediate: true })
  let orderToConfirm: Urgent | undefined
  let seenBeforePress = false
  watch(() => floor.view.state, (state, before) => {
    if (before === 'idle') seenBeforePress = document.visibilityState === 'visible' && Date.now() - shownAt >= REACTION_MS
    if (state === 'granted' && seenBeforePress && !floor.emergencyTalks.size) orderToConfirm = orderAtPress.value
    if (state !== 'idle') return
    const u = unconfirmed.value.find((x) => x.id === orderToConfirm?.id)
    if (orderToConfirm && !u) confirmCallLists(orderToConfirm)
    orderToConfirm = undefined
    if (u) void confirm(u).catch(() => undefined) // after a failure the screen stays, with its button
  })

  const notices = computed(() => standing(feed.notices.values()))
  /** The warnings that are in force. They can be read again after they were confirmed. */
  const warnings = computed(() => notices.value.filter((n) => !isAllClear(n) && n.kind !== 'call_list'))
  const reported = new Set<string>()
  /** Reports to the server, once, that a warning was delivered or read. */
  function tell(n: OwnNotice, state: 'delivered' | 'read'): void {
    if (n[state] || done.has(n.id) || reported.has(n.id + state)) return
    reported.add(n.id + state)
    void outbox.write({ kind: 'notice', notice: n.id, state }).catch(() => undefined)
  }
  // The server sends a text or calls unless it hears soon that the phone has the warning.
  watch(notices, (all) => { for (const n of all) tell(n, 'delivered') }, { immediate: true })
  // Without this the desk would count an order that fills the screen as undeliverable.
  watch(now, () => {
    if (document.visibilityState !== 'visible' || Date.now() - shownAt < UNANSWERED_MS) return
    for (const { kind, message } of unconfirmed.value) {
      if (kind !== 'order' || !message || reported.has(message) || !feed.messages.has(message)) continue
      reported.add(message)
      void outbox.write({ kind: 'receipt', message, state: 'delivered' }).catch(() => undefined)
    }
  })
  // A user who gets a new number is listed anew, but isn't asked twice.
  watch([notices, () => account.unit, () => outbox.loaded], ([all, unit, loaded]) => {
    for (const { id, confirmed } of all) {
      const waits = outbox.items.some(({ task }) => task.kind === 'notice' && task.notice === id && task.state === 'confirmed')
      if (waits) confirmedAs.set(id, unit)
      const renumbered = unit !== account.phone?.unit || account.phone.formerly
      if (!loaded || confirmed || !done.has(id) || confirmedAs.get(id) === unit || !renumbered) continue
      confirmedAs.set(id, unit)
      void outbox.write({ kind: 'notice', notice: id, state: 'confirmed' }).catch(() => undefined)
    }
  })

  /** Forgets all confirmations: when the phone gets a new user, or a restored site may have lost them. */
  function forget(): void {
    done.clear()
    reported.clear()
    localStorage.removeItem(STORAGE_KEY)
  }
  watch(() => account.phone?.id, forget, { flush: 'sync' })

  return { list, lists, warnings, crowdedAlerts, dismissedAlerts, dismissAlerts, reopenAlerts, confirm, tell, forget }
})
