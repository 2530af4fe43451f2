import { computed, onScopeDispose, reactive, ref, watch } from 'vue'
import { useRecord } from '../record/store'
import { WireError } from '../wire/http'
import type { Burst, ID, Message, Num } from '../wire/types'
import { useMessages } from './store'

export type Item = { id: ID; at: number } & ({ message: Message; burst?: never } | { burst: Burst; message?: never })

const PAGE = 50
const RETRY_MS = 3000

/** Puts the bursts between the messages by their time. The messages keep their order, which no wrong clock upsets. */
export function interleave(messages: Message[], bursts: Burst[]): Item[] {
  const waiting = bursts.map((burst): Item => ({ id: burst.id, at: burst.start, burst })).sort((a, b) => b.at - a.at)
  const items: Item[] = []
  for (const message of messages) {
    while (waiting.length && waiting.at(-1)!.at <= message.at) items.push(waiting.pop()!)
    items.push({ id: message.id, at: message.at, message })
  }
  return items.concat(waiting.reverse())
}

/** All that was said and written in a group. For a person: their thread, and what they said and wrote elsewhere. */
export function useHistory(number: Num) {
  const [record, messages] = [useRecord(), useMessages()]
  const isPerson = record.units.has(number)
  const items = computed(() => {
    const elsewhere = isPerson ? [...record.messages.values()].filter((m) => m.from === number) : []
    const written = [...new Set([...messages.threads.get(number) ?? [], ...elsewhere])].sort((a, b) => a.hlc - b.hlc)
    const spokenBursts = [...record.bursts.values()].filter((b) => b.talker === number || b.groups?.includes(number))
    return interleave(written, spokenBursts)
  })

  type Read = (page: { before?: ID; limit: number }) => Promise<(Message | Burst)[]>
  const lists: Read[] = [
    (page) => record.loadMessages({ ...page, to: number }, PAGE),
    (page) => record.loadBursts({ ...page, [isPerson ? 'talker' : 'group']: number }, PAGE),
  ]
  if (isPerson) lists.push((page) => record.loadMessages({ ...page, from: number }, PAGE))
  /** The lists that may have older items, each with the oldest that was read. */
  const unfinished = reactive(new Map<Read, Message | Burst | undefined>(lists.map((read) => [read, undefined])))
  const readOlder = () => Promise.all([...unfinished].map(async ([read, oldest]) => {
    const page = await read({ before: oldest?.id, limit: PAGE })
    if (page.length < PAGE) unfinished.delete(read); else unfinished.set(read, page.at(-1))
  }))
  /** Before this time a list has unread pages, so the history has gaps. */
  const wholeSince = computed(() => {
    const times = [...unfinished.values()].map((x) => (x && ('start' in x ? x.start : x.at)) ?? 0)
    return Math.max(0, ...times)
  })
  /** Only a history that was read can be called empty. */
  const reading = ref<'under_way' | 'failed' | 'done'>('under_way')
  let retryTimer: ReturnType<typeof setTimeout> | undefined
  let readings = 0
  function stopReading(): void { clearTimeout(retryTimer); readings++ }
  async function readNewest(): Promise<void> {
    const thisReading = readings
    for (const read of lists) unfinished.set(read, undefined)
    const error = await readOlder().then(() => undefined, (err: unknown) => err)
    if (thisReading !== readings) return
    reading.value = error ? 'failed' : 'done'
    if (error instanceof WireError && error.transient) retryTimer = setTimeout(() => void readNewest(), RETRY_MS)
  }
  // The record empties its lists before it loads them again.
  watch(() => record.emptyings, () => { stopReading(); reading.value = 'under_way'; void readNewest() }, { immediate: true })
  onScopeDispose(stopReading)
  return { items, wholeSince, readOlder, reading, more: computed(() => unfinished.size > 0) }
}
