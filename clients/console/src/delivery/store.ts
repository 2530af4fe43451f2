import { defineStore } from 'pinia'
import { shallowReactive, watch } from 'vue'
import { useRecord } from '../record/store'
import { get } from '../wire/http'
import type { ID, List, Summary } from '../wire/types'

/** Changes of presence and links send no events, so unfinished deliveries are polled. */
const POLL_MS = 5000
/** Changes wait this long for others: the receipts of a large group come by the hundred. */
const BATCH_DELAY_MS = 500
/** The server's limit of IDs in one request. */
const MAX_IDS = 50

/** The summaries of the messages and orders that are in view. One request at a time asks for all that have changed. */
export const useDeliveries = defineStore('deliveries', () => {
  const record = useRecord()
  const summaries = shallowReactive(new Map<ID, Summary>())
  const followers = new Map<ID, number>()
  const stale = new Set<ID>()
  /** The IDs for which somebody wants all names. */
  const inFull = new Set<ID>()
  let fetching = false
  let pollTimer: ReturnType<typeof setInterval> | undefined

  async function fetchStale(): Promise<void> {
    const ids = [...stale].slice(0, MAX_IDS)
    for (const id of ids) stale.delete(id)
    const brief = ids.filter((id) => !inFull.has(id))
    const found = brief.length ? (await get<List<Summary>>(`/deliveries?of=${brief.join(',')}`)).items ?? [] : []
    for (const id of ids) if (inFull.has(id)) found.push(await get<Summary>(`/deliveries/${id}`))
    for (const s of found) summaries.set(s.id, s)
  }
  function scheduleFetch(): void {
    if (fetching || !stale.size || !record.loaded) return
    fetching = true
    // After a failure the last summary stays, and the next interval asks again.
    setTimeout(() => void fetchStale().catch(() => undefined).then(() => { fetching = false; scheduleFetch() }), BATCH_DELAY_MS)
  }
  function refresh(id: ID): void {
    if (followers.has(id)) { stale.add(id); scheduleFetch() }
  }
  function refreshOpen(): void {
    if (document.visibilityState !== 'hidden') for (const id of followers.keys()) if (!summaries.get(id)?.done) refresh(id)
  }
  record.watch((ev) => {
    if (['message', 'receipt', 'carriage', 'roll_call'].includes(ev.type)) refresh(ev.key.split('/')[0])
    if (ev.type === 'roll_call' && ev.data?.message) refresh(ev.data.message) // an order's message has its figures
  })
  watch(() => record.loaded, (loaded) => { if (loaded) refreshOpen(); else summaries.clear() })

  /** Keeps a summary fresh until the returned function is called. */
  function follow(id: ID): () => void {
    followers.set(id, (followers.get(id) ?? 0) + 1)
    pollTimer ??= setInterval(refreshOpen, POLL_MS)
    refresh(id)
    return () => {
      const left = followers.get(id)! - 1
      if (left) followers.set(id, left)
      else { followers.delete(id); stale.delete(id) }
      if (!followers.size) { clearInterval(pollTimer); pollTimer = undefined }
    }
  }
  /** Follows the IDs of a list that changes, as long as the caller's scope lasts. */
  function followAll(ids: () => ID[]): void {
    watch(() => ids().join(), (_, __, onChange) => {
      const stops = ids().map(follow)
      onChange(() => stops.forEach((stop) => stop()))
    }, { immediate: true })
  }
  function forget(id: ID): void {
    if (!followers.has(id)) { summaries.delete(id); inFull.delete(id) }
  }
  function listAll(id: ID): void { inFull.add(id); refresh(id) }
  /** Reads some summaries once. */
  async function load(ids: ID[]): Promise<void> {
    for (const id of ids) stale.add(id)
    while (stale.size) await fetchStale()
  }

  return { summaries, load, follow, followAll, forget, listAll }
})
