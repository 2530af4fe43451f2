import { computed, onUnmounted, ref, type Ref } from 'vue'
import { useRecord } from '../record/store'
import { useStatus } from '../status/store'
import { get } from '../wire/http'
import type { ID, List, RollCall } from '../wire/types'
import { openOrders } from './orders'

/** Orders outside the record send no events, so the node is polled. */
const POLL_MS = 2000
/** The degraded states in which the record accepts no writes. */
const NO_RECORD = ['disk_full', 'no_quorum']

/** The open orders, including those that only this node's memory has. */
export function useOpenOrders(): { open: Ref<RollCall[]>; isUnrecorded: (id: ID) => boolean; refresh: () => Promise<void> } {
  const record = useRecord()
  const status = useStatus()
  const unrecorded = ref<RollCall[]>([])
  const isUnrecorded = (id: ID) => unrecorded.value.some((r) => r.id === id)
  const open = computed(() => openOrders([...record.watched.filter((r) => !isUnrecorded(r.id)), ...unrecorded.value]))

  /** After a failure the last list stays. */
  const refresh = () => get<List<RollCall>>('/unrecorded-orders').then((l) => { unrecorded.value = l.items ?? [] }, () => undefined)
  const timer = setInterval(() => {
    if (unrecorded.value.length || status.status?.degraded?.some((d) => NO_RECORD.includes(d))) void refresh()
  }, POLL_MS)
  onUnmounted(() => clearInterval(timer))
  return { open, isUnrecorded, refresh }
}
