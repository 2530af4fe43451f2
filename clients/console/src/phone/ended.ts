import { defineStore } from 'pinia'
import { computed, reactive, ref, watch } from 'vue'
import { locate } from '../alerts/locate'
import { refusedForGood } from '../alerts/send'
import { remembered } from '../ui/settings'
import { Again } from '../wire/again'
import { post } from '../wire/http'
import type { ID } from '../wire/types'
import { useAccount, type Phone } from './account'
import { isPartOfSos, type Item } from './outbox/item'
import { useOutbox } from './outbox/store'

const RETRY_MS = 1000
const STORAGE_KEY = 'guantong.last_calls'
/** Texts that are written no further apart than this may be about the same thing. */
const STRETCH_GAP_MS = 10 * 60_000
/** The site cuts a longer call. */
const MAX_OCTETS = 1500

/** A call for help (`key`), or a text in which the site may find one. It carries the secret of its writer's phone. */
interface Call {
  request: ID; at: number; id: ID; secret: string; name: string; key: boolean; text?: string; lat?: number; lon?: number
}

function callOf({ id, secret, name }: Phone, item: Item): Call | undefined {
  const { task } = item
  const key = isPartOfSos(item) || (task.kind === 'status' && task.activity === 'needs_support')
    || (task.kind === 'answer' && !!task.said.help)
  const { text, lat, lon } = (task.kind === 'report' ? task.form : task) as Pick<Call, 'text' | 'lat' | 'lon'>
  return key || text ? { request: item.id, at: item.at, id, secret, name, key, text, lat, lon } : undefined
}

/** Whether the user has written or recorded an item, and the site lacks it. Receipts and statuses don't count. */
const isWriting = ({ task, spare }: Item): boolean =>
  !spare && ['message', 'report', 'report_photo', 'answer', 'head_count'].includes(task.kind)

const textOf = (calls: Call[]): string => calls.flatMap((c) => c.text || []).join('\n')

/**
 * Groups calls into stretches, in the order of writing. The site judges a stretch as a whole, so an address arrives
 * with the plea before or after it.
 */
function stretchesOf(calls: Call[]): Call[][] {
  const stretches: Call[][] = []
  for (const call of [...calls].sort((a, b) => a.at - b.at)) {
    const last = stretches.at(-1) ?? []
    const follows = last.at(-1)?.id === call.id && call.at - last.at(-1)!.at <= STRETCH_GAP_MS
    if (follows && new TextEncoder().encode(textOf([...last, call])).length <= MAX_OCTETS) last.push(call)
    else stretches.push([call])
  }
  return stretches
}

/** Calls for help while the site refuses this phone's log-in. Nothing comes back but the word that it has arrived. */
export const useEnded = defineStore('ended', () => {
  const [account, outbox] = [useAccount(), useOutbox()]
  /** The enrolment in whose name this phone can still call. */
  const caller = computed(() => (account.phone ? account.disabled && account.phone : account.former) || undefined)
  /** When the site last took a call from here. */
  const raisedAt = ref<number>()
  /**
   * What an ended enrolment has left. No page shows its calls, and each is deleted once the site has read it.
   * `refusedAt` is when one couldn't be made, and `deletedIDs` has the unsent items that the user had written.
   */
  const left = reactive(remembered(STORAGE_KEY, { calls: [] as Call[], refusedAt: 0, deletedIDs: [] as ID[] }))
  watch(left, () => {
    try { localStorage.setItem(STORAGE_KEY, JSON.stringify(left)) } catch { /* a full phone still sends them */ }
  }, { flush: 'sync' })
  /** What the site has read; false: it saw no call for help. A disabled user's items stay, as the user may return. */
  const offered = new Map<ID, boolean>()
  const retry = new Again(() => void send())
  let busy = false

  /** Takes what may be a call for help out of an item that is about to be deleted. */
  function salvage(item: Item, writer: Phone | undefined): void {
    const call = item.state === 'waiting' && writer ? callOf(writer, item) : undefined
    if (call && !offered.has(item.id) && !left.calls.some((c) => c.request === item.id)) left.calls.push(call)
    // An item may come here again, since the outbox can read its disk before the deletion has reached that.
    if (isWriting(item) && !left.deletedIDs.includes(item.id)) left.deletedIDs.push(item.id)
    if (item.task.kind === 'alert' && !call && item.state !== 'held') left.refusedAt = Date.now()
  }
  function next(): Call[] | undefined {
    const disabled = account.disabled && account.phone
    const waiting = disabled ? outbox.waiting.flatMap((i) => callOf(disabled, i) ?? []) : []
    // A text that the site has passed over goes once more with the next, which may be a plea.
    const calls = [...left.calls, ...waiting].filter((c) => !offered.get(c.request))
    const due = stretchesOf(calls).filter((stretch) => stretch.some((c) => !offered.has(c.request)))
    return due.find((stretch) => stretch.some((c) => c.key)) ?? due.at(0)
  }
  async function offer(stretch: Call[]): Promise<void> {
    // The last ID names the request, so a stretch that has grown isn't taken for a repetition.
    const { request, at, id, secret, name } = stretch.at(-1)!
    const isNextOwners = !!account.phone && account.phone.id !== id // the phone's place is no longer the caller's
    const placed = stretch.filter((c) => c.lat !== undefined).at(-1)
    const { lat, lon } = placed ?? (isNextOwners ? stretch[0] : await locate())
    const [key, text] = [stretch.some((c) => c.key), textOf(stretch) || undefined]
    const body = { id, secret, name, key, text, lat, lon, age_ms: Math.max(0, Date.now() - at) }
    const ids = stretch.map((c) => c.request)
    const presses = outbox.waiting.filter((i) => ids.includes(i.id) && i.task.kind === 'alert')
    let isSettled = true
    try {
      isSettled = (await post<{ raised: boolean }>('/phones/alert', body, request)).raised
      if (isSettled) raisedAt.value = Date.now()
      for (const press of presses) await outbox.forget(press.id)
    } catch (err) {
      if (!refusedForGood(err)) throw err
      if (presses.length) await outbox.refuseAlerts(err.reason); else if (key) left.refusedAt = Date.now()
    }
    for (const each of ids) offered.set(each, isSettled)
    left.calls = left.calls.filter((c) => !ids.includes(c.request))
  }
  async function send(): Promise<void> {
    if (busy) return
    busy = true
    try {
      for (let stretch; (stretch = next());) await offer(stretch)
      retry.done()
    } catch { retry.after(RETRY_MS) } finally { busy = false }
  }
  watch([caller, () => outbox.items, () => left.calls.length], () => void send(), { immediate: true })
  watch(caller, () => { raisedAt.value = undefined })
  watch(() => account.phone?.id, (id) => { if (id) Object.assign(left, { refusedAt: 0, deletedIDs: [] }) })
  return { caller, raisedAt, left, salvage }
})
