import { defineStore } from 'pinia'
import { computed, onScopeDispose, reactive, ref } from 'vue'
import { isProvisional } from '../record/provisional'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { useStatus } from '../status/store'
import { get } from '../wire/http'
import type { ID, List, OrderSequel, RollCall } from '../wire/types'
import { groupsOf, openOrders } from './orders'

/** Orders outside the record send no events, so the node is polled. */
const POLL_MS = 2000

/** The later orders to an order's groups that no inbox can name, since one of the two isn't in the record. */
export function unknownSequels(given: RollCall, all: RollCall[], isUnrecorded: (id: ID) => boolean): OrderSequel[] {
  const follows = (r: RollCall) =>
    r.start > given.start && !r.exercise === !given.exercise && groupsOf(r).some((n) => groupsOf(given).includes(n))
  return all.filter((r) => !!r.order && (isUnrecorded(r.id) || isUnrecorded(given.id)) && follows(r))
    .map((r) => ({ id: r.id, order: r.id, at: r.start, to: groupsOf(r), text: r.order ?? '' }))
    .sort((a, b) => b.at - a.at)
}

/** The open orders, including those that only this node's memory has. */
export const useOpenOrders = defineStore('open-orders', () => {
  const [record, status, session] = [useRecord(), useStatus(), useSession()]
  const unrecorded = ref<RollCall[]>([])
  const isUnrecorded = (id: ID) => unrecorded.value.some((r) => r.id === id)
  // `record.watched` holds the recorded roll-calls and orders whose whole list this person may see.
  const all = computed(() => [...record.watched.filter((r) => !isUnrecorded(r.id)), ...unrecorded.value])
  const open = computed(() => openOrders(all.value))

  /** The orders that only one node had when the connection broke. It may have died with them. */
  const atRisk = reactive(new Map<ID, RollCall>())
  useLink().on('down', () => { for (const r of unrecorded.value) atRisk.set(r.id, r) })
  const provisional = reactive(new Map<ID, RollCall>())
  record.watch((ev) => { if (ev.type === 'roll_call' && ev.data?.order && isProvisional(ev)) provisional.set(ev.key, ev.data) })
  const lost = computed(() => [...atRisk.values(), ...record.loaded ? provisional.values() : []]
    .filter((r) => !isUnrecorded(r.id) && !record.rollcalls.has(r.id)))
  const dismiss = (id: ID): void => { atRisk.delete(id); provisional.delete(id) }

  /** After a failure the last list stays. */
  async function refresh(): Promise<void> {
    const list = await get<List<RollCall>>('/unrecorded-orders').catch(() => undefined)
    if (!list) return
    unrecorded.value = list.items ?? []
    for (const r of unrecorded.value) dismiss(r.id) // the node still has it, so it isn't at risk
  }
  const timer = setInterval(() => {
    if (!session.me) return
    if (unrecorded.value.length || status.status?.degraded?.includes('disk_full')) void refresh()
  }, POLL_MS)
  onScopeDispose(() => clearInterval(timer))
  session.whenOther(() => { unrecorded.value = []; atRisk.clear(); provisional.clear() }) // another user logs in
  return { all, open, lost, isUnrecorded, refresh, dismiss }
})
