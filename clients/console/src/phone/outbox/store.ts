import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import { refusedForGood } from '../../alerts/send'
import { useLink } from '../../session/link'
import { useSession } from '../../session/store'
import { serverTime } from '../../ui/time'
import { grown as backoff } from '../../wire/again'
import { WireError } from '../../wire/http'
import { newID } from '../../wire/id'
import type { ID } from '../../wire/types'
import { carry } from './carry'
import type { Item, Kept, Lane, Task } from './item'
import { NO_ROOM, lacksRoom, laneOf, next, overtaken } from './item'
import type { Shelf } from './shelf'
import { memory, shelf, spilling } from './shelf'

const lanes: Lane[] = ['help', 'quick', 'files']
const RETRY_MS = 1000
/** How long a spare item is offered to nodes that refuse it. */
const SPARE_MS = 24 * 3600_000

/** went: an item was dealt with. none: nothing is due. failed: sending failed, and is retried later. */
type SendOutcome = 'went' | 'none' | 'failed'

/** Fixes, and delivery or read receipts. The page sends these itself, and the user doesn't wait for them. */
const isAutomatic = ({ task }: Item): boolean =>
  task.kind === 'fix' || (task.kind === 'receipt' && task.state !== 'signed') || (task.kind === 'notice' && task.state !== 'confirmed')

/** Keeps two tabs of this phone from sending the same lane at once. */
const withLaneLock = (lane: Lane, work: () => Promise<void>): Promise<void> =>
  typeof navigator !== 'undefined' && navigator.locks ? navigator.locks.request(`guantong.outbox.${lane}`, work) : work()

/** All that was written on this phone and that the server lacks. An item is stored on disk before it is shown. */
export const useOutbox = defineStore('outbox', () => {
  const link = useLink()
  const session = useSession()
  /** A shallow ref, because IndexedDB can't store Vue's proxies. */
  const items = shallowRef<Item[]>([])
  const loaded = ref(false)
  /** The upload progress of each item, 0 to 1. */
  const parts = ref<Record<ID, number>>({})
  let storage = spilling(shelf)
  let sendItem = carry
  const busyLanes = new Set<Lane>()
  const inFlight = new Set<ID>()
  const failures: Record<Lane, number> = { help: 0, quick: 0, files: 0 }
  const retryTimers: Partial<Record<Lane, ReturnType<typeof setTimeout>>> = {}

  const shown = computed(() => items.value.filter((i) => !i.spare))
  /** The IDs in provisional events. An alert's may come before the reply does. */
  const seenProvisionally = new Set<ID>()
  /** The items that the user wrote, without the automatic ones. */
  const written = computed(() => shown.value.filter((i) => !isAutomatic(i)))
  const waiting = computed(() => written.value.filter((i) => i.state === 'waiting'))
  /** The items that the server has refused, or has no disk space for. */
  const stuck = computed(() => written.value.filter((i) => i.state === 'refused' || lacksRoom(i)))
  /** Whether an item won't go by itself. */
  const stays = (i: Item): boolean => i.state === 'refused'

  /** False if this browser keeps nothing once the page is closed. */
  const lasting = ref(true)
  async function load(): Promise<void> {
    try { items.value = await storage.all() } catch { lasting.value = false; storage = memory() }
    loaded.value = true
    kick()
  }

  /** Stores a task, then starts sending. Throws if the phone has no room, so that it isn't shown as saved. */
  async function write(task: Task, files?: Kept[], id = newID(), ageMs = 0): Promise<ID> {
    const [at, atServer] = [Date.now() - ageMs, serverTime()]
    const item: Item = {
      id, at, atServer: atServer && atServer - ageMs, by: session.name || owner, task, state: 'waiting',
    }
    await storage.put(item, files)
    for (const old of overtaken(items.value, item)) {
      // An attempt that is under way may fail, and "I am safe" must never be repeated after a new press.
      if (!inFlight.has(old.id) || old.task.kind === 'safe') await forget(old.id)
    }
    items.value = [...items.value.filter((i) => i.id !== id), item]
    kick()
    return id
  }
  let owner = ''
  /** Sets the author of items that are written before there is a session. */
  const own = (user: string): void => { owner = user }

  async function forget(id: ID): Promise<void> {
    await storage.drop(id)
    items.value = items.value.filter((i) => i.id !== id)
    delete parts.value[id]
  }
  /** Like forget, but the item is gone at once, and an attempt that is under way can't store it again. */
  async function discard(id: ID): Promise<void> {
    items.value = items.value.filter((i) => i.id !== id)
    await storage.drop(id)
  }
  const handOver = (item: Item, by: string): Promise<void> => update(item, { by }).then(kick)
  const save = async (item: Item, files?: Kept[]): Promise<void> => {
    if (items.value.some((i) => i.id === item.id)) await storage.put(item, files)
  }
  async function update(item: Item, changes: Partial<Item>): Promise<void> {
    const updated = { ...item, ...changes }
    items.value = items.value.map((i) => (i.id === item.id ? updated : i))
    await save(updated)
  }

  /** Withdraws an unsent item. Returns false if sending has already begun. */
  async function recall(id: ID): Promise<boolean> {
    if (inFlight.has(id) || !items.value.some((i) => i.id === id && !i.started)) return false
    await forget(id)
    return true
  }
  /** Queues an item again that was refused, under a new ID. */
  async function retry(item: Item): Promise<void> {
    const files = await storage.files(item)
    const fresh: Item = { ...item, id: newID(), state: 'waiting', reason: undefined, started: undefined }
    await storage.put(fresh, files)
    await storage.drop(item.id)
    items.value = items.value.map((i) => (i.id === item.id ? fresh : i))
    // A report's photos refer to it by ID.
    for (const i of items.value) if (i.task.kind === 'report_photo' && i.task.report === item.id) await update(i, { task: { ...i.task, report: fresh.id } })
    kick()
  }

  /** The next item that can go now. A call for help needs only a session: the WebSocket may fail on a thin link. */
  function nextDue(lane: Lane, skipped?: Set<ID>): Item | undefined {
    const item = next(items.value, lane, session.name, skipped)
    if (link.up) return item
    return lane === 'help' && session.phase === 'ready' && navigator.onLine ? item : undefined
  }
  /** Starts sending in each idle lane. */
  const kick = (): void => { for (const lane of lanes) void drainLane(lane) }
  /** Whether an idle lane has something to send, such as an item that has waited for one of another lane. */
  const isReady = (lane: Lane): boolean => !failures[lane] && !!nextDue(lane) && !lacksRoom(nextDue(lane)!)
  async function drainLane(lane: Lane): Promise<void> {
    if (busyLanes.has(lane) || (!link.up && !nextDue(lane))) return
    busyLanes.add(lane)
    clearTimeout(retryTimers[lane])
    let outcome: SendOutcome = 'went'
    const [skipped, first] = [new Set<ID>(), nextDue(lane)?.id]
    try {
      await withLaneLock(lane, async () => {
        items.value = await storage.all() // another page may have sent some
        while (outcome === 'went') outcome = await sendNext(lane, skipped)
      })
    } catch { outcome = 'failed' } finally { busyLanes.delete(lane) }
    for (const other of lanes) if (other !== lane && isReady(other)) void drainLane(other)
    if (!nextDue(lane)) return
    const added = nextDue(lane, skipped)
    const isNewAlert = added?.task.kind === 'alert' && !added.started && added.id !== first
    if (isNewAlert) failures[lane] = 0 // it mustn't wait for another item's failures
    if (added && (outcome !== 'failed' || isNewAlert)) void drainLane(lane)
    else retryTimers[lane] = setTimeout(() => void drainLane(lane), backoff(RETRY_MS, failures[lane]++))
  }
  /** Sends one item. If the server's disk is full, the item is skipped, so that it can't block an alert. */
  async function sendNext(lane: Lane, skipped: Set<ID>): Promise<SendOutcome> {
    const item = nextDue(lane, skipped)
    if (!item) return 'none'
    inFlight.add(item.id)
    try {
      if (!item.started) await update(item, { started: Date.now() })
      const current = items.value.find((i) => i.id === item.id)
      if (!current) return 'went' // it was discarded meanwhile
      const files = lane === 'files' ? await storage.files(current) : []
      const delivery = await sendItem(current, files, (part) => { parts.value[current.id] = part }, (smaller) => save(current, smaller))
      failures[lane] = 0
      // 'held': only one node has stored the item, so the phone keeps it until the site has accepted it.
      if (delivery === 'held') await hold(current)
      else await forget(current.id)
      if (current.task.kind === 'report') void drainLane('files') // its photos have waited for it
      return 'went'
    } catch (err) {
      if (err instanceof WireError && err.fault === 'full') {
        skipped.add(item.id)
        const current = items.value.find((i) => i.id === item.id)
        // An alert isn't marked: the server sounds it even if it can't store it.
        if (current && current.task.kind !== 'alert') await update(current, { reason: NO_ROOM })
        return 'went'
      }
      if (!refusedForGood(err)) return 'failed'
      if (isAutomatic(item) || (item.spare && Date.now() - item.at > SPARE_MS)) await forget(item.id)
      else if (item.spare) await hold(item) // this node lacks what it answers, and the other may hand both in yet
      else await update(item, { state: 'refused', reason: err.reason })
      return 'went'
    } finally { inFlight.delete(item.id) }
  }

  /** An alert stays visible until its event has come, since nothing else would show that help was called. */
  const hold = (item: Item): Promise<void> =>
    update(item, { state: 'held', spare: item.spare || item.task.kind !== 'alert' || seenProvisionally.has(item.id) })
  /** Takes an event's ID. A held item is dropped once the site has accepted it. */
  async function arrived(id: ID, provisionally = false): Promise<void> {
    const item = items.value.find((i) => i.id === id)
    if (item && provisionally) seenProvisionally.add(id)
    if (item?.state === 'held') await (provisionally ? hold(item) : forget(id))
  }
  /** After a reconnect the node may be another one, without the held items. Their IDs prevent duplicates. */
  function resendHeld(): void { for (const i of items.value) if (i.state === 'held') void update(i, { state: 'waiting' }).then(kick) }

  /** Marks waiting alerts as refused when they have no way to the site. Otherwise they might be sent days later. */
  async function refuseAlerts(reason: string): Promise<void> {
    for (const i of waiting.value) if (i.task.kind === 'alert') await update(i, { state: 'refused', reason })
  }

  watch(() => session.phase, kick)
  link.on('up', () => { failures.help = failures.quick = failures.files = 0; resendHeld(); kick() })
  /** For tests. */
  function use(other: Shelf, by: typeof carry): void { storage = spilling(other); sendItem = by }
  return {
    items: shown, kept: items, loaded, lasting, parts, written, waiting, stuck, stays,
    load, write, own, recall, retry, forget, discard, handOver, arrived, refuseAlerts, kick, laneOf, use,
  }
})
