import type { Ref } from 'vue'
import { shallowRef, watch } from 'vue'
import { useLink } from '../session/link'
import { now } from '../ui/time'
import { get, post, WireError } from '../wire/http'
import type { FileWay, ID, List, ThinWay, WayRequest } from '../wire/types'

/** The pause in typing after which a draft's way is asked for. */
const PAUSE_MS = 600
const THIN_POLL_MS = 5000
const FAST_POLL_MS = 15_000

/** How long after something was sent its fast link may turn out to be broken. */
const UNSURE_MS = 5 * 60e3

/**
 * A request for a list. Any change asks again at once, also one of `about`, which isn't sent. The last answer stays
 * meanwhile, unless the path or the recipients in `to` have changed.
 */
export interface Question { path: string; body?: object; to?: unknown; about?: unknown }

/** Asks for a list again and again, until it is empty and `isSettled`. It returns the function that ends that. */
function follow<T>(into: Ref<T[]>, { path, body }: Question, isSettled: () => boolean): () => void {
  let [timer, ended] = [setTimeout(() => void ask(), PAUSE_MS), false]
  async function ask(): Promise<void> {
    // An empty list says that nothing waits, so the last one stays while the server can't answer.
    const reply = await (body ? post<List<T>>(path, body) : get<List<T>>(path))
      .catch((err: unknown) => (err instanceof WireError && !err.transient ? { items: [] } : undefined))
    if (ended) return
    if (reply) into.value = reply.items ?? []
    if (reply && !into.value.length && isSettled()) return
    const soon = into.value.length > 0 && document.visibilityState !== 'hidden' && !isSettled()
    timer = setTimeout(() => void ask(), soon ? THIN_POLL_MS : FAST_POLL_MS)
  }
  return () => { ended = true; clearTimeout(timer) }
}

/** Follows what the server says of something that may wait for a thin link. `sent` ends that once nothing waits. */
export function useWaiting<T>(question: () => Question | undefined, sent?: () => number | undefined): Ref<T[]> {
  const [link, list] = [useLink(), shallowRef<T[]>([])]
  const isSettled = () => now.value - (sent?.() ?? Infinity) > UNSURE_MS
  watch(() => JSON.stringify([question()?.path, question()?.to]), () => { list.value = [] })
  watch(() => link.up && JSON.stringify(question()), (asks, _before, onCleanup) => {
    if (asks) onCleanup(follow(list, question()!, isSettled))
  }, { immediate: true })
  return list
}

/** Follows the thin ways of a draft, or of something sent by its ID. There are none on fast links. */
export function useWays(of: () => WayRequest | Question | ID | undefined, sent?: () => number | undefined): Ref<ThinWay[]> {
  return useWaiting(() => {
    const x = of()
    if (typeof x === 'string') return { path: `/ways/${x}` }
    return !x || 'path' in x ? x : { path: '/ways', body: x, to: x.to }
  }, sent)
}

/** Follows the ways of a message's attachments. */
export const useFileWays = (message: () => ID, sent: () => number): Ref<FileWay[]> =>
  useWaiting(() => ({ path: `/ways/${message()}/files` }), sent)
