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

/** Calls for help while the site refuses this phone's log-in. Nothing comes back but the word that it has arrived. */
export const useEnded = defineStore('ended', () => {
  const [account, outbox] = [useAccount(), useOutbox()]
  /** The enrolment in whose name this phone can still call. */
  const caller = computed(() => (account.phone ? account.disabled && account.phone : account.former) || undefined)
  /** When the site last took a call from here. */
  const raisedAt = ref<number>()
  /**
   * What an ended enrolment has left. No page shows its calls, and each is deleted once the site has read it.
   * `refusedAt` is when one couldn't be made, and `deleted` counts the other unsent items.
   */
  const left = reactive(remembered(STORAGE_KEY, { calls: [] as Call[], refusedAt: 0, deleted: 0 }))
  watch(left, () => {
    try { localStorage.setItem(STORAGE_KEY, JSON.stringify(left)) } catch { /* a full phone still sends them */ }
  }, { flush: 'sync' })
  /** The items of a disabled user that the site has read. They stay, since the user may be let in again. */
  const offered = new Set<ID>()
  const retry = new Again(() => void send())
  let busy = false

  /** Takes what may be a call for help out of an item that is about to be deleted. */
  function salvage(item: Item, writer: Phone | undefined): void {
    const call = item.state === 'waiting' && writer ? callOf(writer, item) : undefined
    if (call && !left.calls.some((c) => c.request === call.request)) left.calls.push(call)
    if (item.task.kind !== 'alert') left.deleted += Number(outbox.written.some((i) => i.id === item.id))
    else if (!call && item.state !== 'held') left.refusedAt = Date.now()
  }
  function next(): Call | undefined {
    const disabled = account.disabled && account.phone
    const unread = outbox.waiting.filter((i) => !offered.has(i.id))
    const calls = [...left.calls, ...(disabled ? unread.flatMap((i) => callOf(disabled, i) ?? []) : [])]
    return calls.find((c) => c.key) ?? calls[0]
  }
  async function offer({ request, at, ...call }: Call): Promise<void> {
    const isNextOwners = !!account.phone && account.phone.id !== call.id // the phone's place is no longer the caller's
    const { lat, lon } = call.lat !== undefined || isNextOwners ? call : await locate()
    const body = { ...call, lat, lon, age_ms: Math.max(0, Date.now() - at) }
    const isPress = outbox.waiting.some((i) => i.id === request && i.task.kind === 'alert')
    try {
      if ((await post<{ raised: boolean }>('/phones/alert', body, request)).raised) raisedAt.value = Date.now()
      if (isPress) await outbox.forget(request)
    } catch (err) {
      if (!refusedForGood(err)) throw err
      if (isPress) await outbox.refuseAlerts(err.reason); else if (call.key) left.refusedAt = Date.now()
    }
    offered.add(request)
    left.calls = left.calls.filter((c) => c.request !== request)
  }
  async function send(): Promise<void> {
    if (busy) return
    busy = true
    try {
      for (let call; (call = next());) await offer(call)
      retry.done()
    } catch { retry.after(RETRY_MS) } finally { busy = false }
  }
  watch([caller, () => outbox.items, () => left.calls.length], () => void send(), { immediate: true })
  watch(caller, () => { raisedAt.value = undefined })
  watch(() => account.phone?.id, (id) => { if (id) Object.assign(left, { refusedAt: 0, deleted: 0 }) })
  return { caller, raisedAt, left, salvage }
})
