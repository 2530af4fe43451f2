import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import { refusedForGood } from '../../alerts/send'
import { useLink } from '../../session/link'
import { useSession } from '../../session/store'
import { grown } from '../../wire/again'
import { WireError } from '../../wire/http'
import { newID } from '../../wire/id'
import type { ID } from '../../wire/types'
import { carry } from './carry'
import type { Item, Kept, Lane, Task } from './item'
import { NO_ROOM, lacksRoom, laneOf, next, overtaken } from './item'
import type { Shelf } from './shelf'
import { memory, shelf, spilling } from './shelf'

const lanes: Lane[] = ['quick', 'files']
const AGAIN_MS = 1000

/** failed: the link does not carry it now. */
type Step = 'went' | 'none' | 'failed'

/** Positions, and word that a message or a warning was read: nobody waits for them. */
const byItself = ({ task }: Item): boolean =>
  task.kind === 'fix' || (task.kind === 'receipt' && task.state !== 'signed') || (task.kind === 'notice' && task.state !== 'confirmed')

/** Another page of this phone may send at the same time: one at a time does. */
const alone = (lane: Lane, work: () => Promise<void>): Promise<void> =>
  typeof navigator !== 'undefined' && navigator.locks ? navigator.locks.request(`guantong.outbox.${lane}`, work) as Promise<void> : work()

/** Everything that was written on this phone and that the server does not have yet. It is on the phone's disk before it is shown. */
export const useOutbox = defineStore('outbox', () => {
  const link = useLink()
  const session = useSession()
  /** Plain objects: the browser's database takes no others. */
  const items = shallowRef<Item[]>([])
  const loaded = ref(false)
  /** How much of a file has gone, 0 to 1. */
  const parts = ref<Record<ID, number>>({})
  let store = spilling(shelf)
  let carrier = carry
  const busy = new Set<Lane>()
  const carried = new Set<ID>()
  const failures: Record<Lane, number> = { quick: 0, files: 0 }
  const retries: Partial<Record<Lane, ReturnType<typeof setTimeout>>> = {}

  /** What a person has written, without positions and receipts that go by themselves. */
  const written = computed(() => items.value.filter((i) => !byItself(i)))
  const waiting = computed(() => written.value.filter((i) => i.state === 'waiting'))
  const stuck = computed(() => written.value.filter((i) => i.state === 'refused' || lacksRoom(i)))
  /** Whether an item won't go by itself: it was refused, or written under another name. */
  const stays = (i: Item): boolean => i.state === 'refused' || (!!session.name && i.by !== session.name)

  /** False if this browser keeps nothing once the page is closed. */
  const lasting = ref(true)
  async function load(): Promise<void> {
    try { items.value = await store.all() } catch { lasting.value = false; store = memory() }
    loaded.value = true
    kick()
  }

  /** Keeps it, then sends it. Fails only if the phone has no room: nothing is shown as kept that isn't. */
  async function write(task: Task, files?: Kept[], id = newID()): Promise<ID> {
    const item: Item = { id, at: Date.now(), by: session.name || owner, task, state: 'waiting' }
    await store.put(item, files)
    for (const old of overtaken(items.value, item)) if (!carried.has(old.id)) await forget(old.id)
    items.value = [...items.value.filter((i) => i.id !== id), item]
    kick()
    return id
  }
  let owner = ''
  /** In whose name is written before the server could be asked. */
  const own = (user: string): void => { owner = user }

  async function forget(id: ID): Promise<void> {
    await store.drop(id)
    items.value = items.value.filter((i) => i.id !== id)
    delete parts.value[id]
  }
  async function mark(item: Item, part: Partial<Item>): Promise<void> {
    const now = { ...item, ...part }
    items.value = items.value.map((i) => (i.id === item.id ? now : i))
    await store.put(now)
  }

  /** Takes back what has not left; false: it has, or is just leaving. */
  async function recall(id: ID): Promise<boolean> {
    if (carried.has(id) || !items.value.some((i) => i.id === id && !i.started)) return false
    await forget(id)
    return true
  }
  /** Sends again what was refused, or written under another name. A refused ID is used up. */
  async function retry(item: Item): Promise<void> {
    const files = await store.files(item)
    const fresh: Item = {
      ...item, id: item.state === 'refused' ? newID() : item.id, by: session.name || owner, state: 'waiting', reason: undefined, started: undefined,
    }
    await store.put(fresh, files)
    if (fresh.id !== item.id) await store.drop(item.id)
    items.value = items.value.map((i) => (i.id === item.id ? fresh : i))
    for (const i of items.value) if (i.task.kind === 'report_photo' && i.task.report === item.id) await mark(i, { task: { ...i.task, report: fresh.id } })
    kick()
  }

  /** The next item that can go now. An alert needs only a session: a link may be too thin for the WebSocket. */
  function due(lane: Lane, skipped?: Set<ID>): Item | undefined {
    const item = next(items.value, lane, session.name, skipped)
    return link.up || (item?.task.kind === 'alert' && session.phase === 'ready' && navigator.onLine) ? item : undefined
  }
  const kick = (): void => { for (const lane of lanes) void run(lane) }
  async function run(lane: Lane): Promise<void> {
    if (busy.has(lane) || (!link.up && !due(lane))) return
    busy.add(lane)
    clearTimeout(retries[lane])
    let how: Step = 'went'
    const skipped = new Set<ID>()
    try {
      await alone(lane, async () => {
        items.value = await store.all() // another page may have sent some
        while (how === 'went') how = await step(lane, skipped)
      })
    } catch { how = 'failed' } finally { busy.delete(lane) }
    if (!due(lane)) return
    if (how !== 'failed' && due(lane, skipped)) void run(lane) // it was written just now
    else retries[lane] = setTimeout(() => void run(lane), grown(AGAIN_MS, failures[lane]++))
  }
  /** Carries one item. If the server has no room for it, it is skipped: there is room for a call for help behind it. */
  async function step(lane: Lane, skipped: Set<ID>): Promise<Step> {
    const item = due(lane, skipped)
    if (!item) return 'none'
    carried.add(item.id)
    try {
      if (!item.started) await mark(item, { started: Date.now() })
      const left = items.value.find((i) => i.id === item.id)!
      const files = lane === 'files' ? await store.files(left) : []
      const how = await carrier(left, files, (part) => { parts.value[left.id] = part }, (smaller) => store.put(left, smaller))
      failures[lane] = 0
      if (how === 'held') await mark(left, { state: 'held' })
      else await forget(left.id)
      if (left.task.kind === 'report') void run('files') // its photos have waited for it
      return 'went'
    } catch (err) {
      if (err instanceof WireError && err.fault === 'full') {
        skipped.add(item.id)
        const left = items.value.find((i) => i.id === item.id)
        if (left && left.task.kind !== 'alert') await mark(left, { reason: NO_ROOM }) // an alert sounds without a disk
        return 'went'
      }
      if (!refusedForGood(err)) return 'failed'
      if (byItself(item)) await forget(item.id)
      else await mark(item, { state: 'refused', reason: err.reason })
      return 'went'
    } finally { carried.delete(item.id) }
  }

  /** The site has what a node held: its event says so. */
  async function arrived(id: ID): Promise<void> { if (items.value.some((i) => i.id === id && i.state === 'held')) await forget(id) }
  /** Another node may not hold it. Given again under the same ID, the site takes it once. */
  function offerHeld(): void { for (const i of items.value) if (i.state === 'held') void mark(i, { state: 'waiting' }).then(kick) }

  /** The site has shut this phone out, so a waiting alert won't go, and mustn't go by itself days later. */
  async function refuseAlerts(reason: string): Promise<void> {
    for (const i of waiting.value) if (i.task.kind === 'alert') await mark(i, { state: 'refused', reason })
  }

  watch(() => session.phase, kick)
  link.on('up', () => { failures.quick = failures.files = 0; offerHeld(); kick() })
  /** For tests. */
  function use(other: Shelf, by: typeof carry): void { store = spilling(other); carrier = by }
  return {
    items, loaded, lasting, parts, written, waiting, stuck, stays,
    load, write, own, recall, retry, forget, arrived, refuseAlerts, kick, laneOf, use,
  }
})
