import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { locate } from '../alerts/locate'
import { refusedForGood } from '../alerts/send'
import { Again } from '../wire/again'
import { post } from '../wire/http'
import type { ID } from '../wire/types'
import { useAccount, type Phone } from './account'
import type { Item } from './outbox/item'
import { useOutbox } from './outbox/store'

const RETRY_MS = 1000

/** Calls for help while the site refuses this phone's log-in. Nothing comes back but the word that it has arrived. */
export const useEnded = defineStore('ended', () => {
  const [account, outbox] = [useAccount(), useOutbox()]
  /** The enrolment in whose name this phone can still call. */
  const caller = computed(() => (account.phone ? account.disabled && account.phone : account.former) || undefined)
  /** When the site last took a call from here. */
  const raisedAt = ref<number>()
  /** The texts that the site has read. It decides which of them call for help. */
  const offered = new Set<ID>()
  const retry = new Again(() => void send())
  let busy = false

  function next(by: Phone): Item | undefined {
    const isText = (i: Item) => i.task.kind === 'message' && i.by === by.user && !offered.has(i.id)
    return outbox.waiting.find((i) => i.task.kind === 'alert') ?? outbox.waiting.find(isText)
  }
  async function offer({ id, secret, name }: Phone, item: Item): Promise<void> {
    const { task } = item
    const key = task.kind === 'alert'
    const { lat, lon } = key && task.lat !== undefined ? task : await locate()
    const text = 'text' in task ? task.text : undefined
    const body = { id, secret, name, key, text, lat, lon, age_ms: Math.max(0, Date.now() - item.at) }
    try {
      if ((await post<{ raised: boolean }>('/phones/alert', body, item.id)).raised) raisedAt.value = Date.now()
      if (key) await outbox.forget(item.id)
    } catch (err) {
      if (!refusedForGood(err)) throw err
      if (key) await outbox.refuseAlerts(err.reason)
    }
    offered.add(item.id)
  }
  async function send(): Promise<void> {
    if (busy) return
    busy = true
    try {
      for (let item; caller.value && (item = next(caller.value));) await offer(caller.value, item)
      retry.done()
    } catch { retry.after(RETRY_MS) } finally { busy = false }
  }
  watch([caller, () => outbox.items], () => void send(), { immediate: true })
  watch(caller, () => { raisedAt.value = undefined })
  return { caller, raisedAt }
})
