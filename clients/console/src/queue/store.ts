import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { WireError, all } from '../wire/http'
import type { Alert, Message, QueueItem, QueuePart } from '../wire/types'

/** Links and deadlines change without an event. */
const POLL_MS = 10_000
/** A flood of events makes one reading in this time. */
const GATHER_MS = 500
const EVENTS = [
  'matter', 'alert', 'message', 'report', 'report_chain', 'call', 'roll_call', 'notice', 'arrival', 'signoff',
  'person_status', 'plan_run', 'plan_step',
]
/** These change only figures, and come by the thousand during a warning. They wait this much longer. */
const PROGRESS_EVENTS = ['notice_progress', 'receipt', 'carriage']
const PROGRESS_MS = 1000

async function withAllParts(x: QueueItem): Promise<QueueItem> {
  if (x.parts.length === Object.values(x.counts).reduce((a, b) => a + b, 0)) return x
  try {
    return { ...x, parts: await all<QueuePart>(`/queue/${x.id}/parts?limit=1000`) }
  } catch (err) {
    if (err instanceof WireError && err.reason === 'item_unknown') return x // it has ended meanwhile
    throw err
  }
}

/** The server's queue: what needs a human, and in which order. */
export const useQueue = defineStore('queue', () => {
  const [record, session] = [useRecord(), useSession()]
  /** `known` has the messages and alerts that the record had when the queue was asked. */
  const answer = shallowRef<{ items: QueueItem[]; known: WeakSet<Message | Alert> }>()
  const failed = shallowRef(false)
  /** The ID of the row that the user has opened. Without one, the most urgent row is open. */
  const chosen = shallowRef<string>()
  /** Grows whenever a row is to come into view, so that the line unfolds. */
  const showings = shallowRef(0)
  const show = (id: string): void => { chosen.value = id; showings.value++ }
  const items = computed(() => answer.value?.items ?? [])
  /** The queue can't tell what is owed: its last reading has failed, or this user may not read it. */
  const isUnknown = computed(() => failed.value || !session.has('talk_anywhere'))
  const parts = computed(() => items.value.flatMap((x) => x.parts))
  /** An item leaves its carrier out of its parts, so that has the item's place. */
  const places = computed(() => new Map(items.value
    .flatMap((item) => [...item.alert ? [{ key: item.alert }] : [], ...item.parts].map(({ key }) => ({ key, item })))
    .map(({ key, item }, place) => [key, { item, place }])))
  const partsByKey = computed(() => new Map(parts.value.map((p) => [p.key, p])))
  /** An object's place. It has none until the queue is read again after its event, or if the queue can't be read. */
  const placeOf = (key: string): number | undefined => places.value.get(key)?.place
  const itemOf = (key: string): QueueItem | undefined => places.value.get(key)?.item
  const partOf = (key: string): QueuePart | undefined => partsByKey.value.get(key)
  /** The IDs for the row of an object that a store may have before the queue does. */
  const idsOf = (key: string) => ({ id: itemOf(key)?.id ?? key, formerly: [key] })
  /** Whether the server had a message or an alert, as it is now, when it gave its answer. */
  const hasJudged = (x: Message | Alert): boolean => !!answer.value?.known.has(x)

  let [following, turn] = [false, Promise.resolve()]
  let soon: ReturnType<typeof setTimeout> | undefined

  async function read(): Promise<void> {
    soon = undefined
    if (!session.has('talk_anywhere')) return
    const [user, known] = [session.name, new WeakSet([...record.messages.values(), ...record.alerts.values()])]
    const got = await all<QueueItem>('/queue?limit=1000')
      .then((list) => Promise.all(list.map(withAllParts))).catch(() => undefined)
    if (user !== session.name) return
    failed.value = !got
    got?.forEach(record.learnNames)
    if (got) answer.value = { items: got, known }
  }
  /** Reads the whole queue. Readings take turns, so that a slow link still finishes each of them. */
  const load = (): Promise<void> => (turn = turn.then(read))
  function loadSoon(): void {
    if (following) soon ??= setTimeout(() => void load(), GATHER_MS)
  }
  /** Keeps the queue fresh until the returned function is called. */
  function follow(): () => void {
    following = true
    const poll = setInterval(loadSoon, POLL_MS)
    void load()
    return () => { following = false; clearInterval(poll) }
  }
  let later: ReturnType<typeof setTimeout> | undefined
  record.watch(({ type }) => {
    if (EVENTS.includes(type)) loadSoon()
    if (!following || !PROGRESS_EVENTS.includes(type)) return
    later ??= setTimeout(() => { later = undefined; loadSoon() }, PROGRESS_MS)
  })
  session.whenOther(() => { answer.value = chosen.value = undefined })

  return {
    items, parts, failed, isUnknown, chosen, showings, show, placeOf, itemOf, partOf, idsOf, hasJudged, load, follow,
  }
})
