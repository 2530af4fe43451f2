import type { Ref } from 'vue'
import { shallowRef, watch } from 'vue'
import { useLink } from '../session/link'
import { now } from '../ui/time'
import { get, post } from '../wire/http'
import type { FileWay, ID, List, ThinWay, WayRequest } from '../wire/types'

/** The pause in typing after which a draft's way is asked for. */
const PAUSE_MS = 600
const THIN_POLL_MS = 5000
const FAST_POLL_MS = 15_000

/** How long after a message was sent its fast link may turn out to be broken. */
const UNSURE_MS = 5 * 60e3

/** Asks for a list again and again, until it is empty and `isSettled`. It returns the function that ends that. */
function follow<T>(into: Ref<T[]>, request: () => Promise<List<T>>, isSettled = () => false): () => void {
  let [timer, ended] = [setTimeout(() => void ask(), PAUSE_MS), false]
  async function ask(): Promise<void> {
    const reply = await request().catch(() => undefined) // an old estimate is worse than none
    if (ended) return
    into.value = reply?.items ?? []
    if (reply && !into.value.length && isSettled()) return
    const soon = into.value.length > 0 && document.visibilityState !== 'hidden' && !isSettled()
    timer = setTimeout(() => void ask(), soon ? THIN_POLL_MS : FAST_POLL_MS)
  }
  return () => { ended = true; clearTimeout(timer) }
}

/** Follows the thin ways of a draft, or of a message or an alert by its ID. There are none on fast links. */
export function useWays(of: () => WayRequest | ID | undefined): Ref<ThinWay[]> {
  const [link, ways] = [useLink(), shallowRef<ThinWay[]>([])]
  const subject = () => (link.up ? of() : undefined)
  // While only the text changes, the last answer stays, so that the line doesn't flicker.
  watch(() => { const x = subject(); return typeof x === 'object' ? x.to.join() : x }, () => { ways.value = [] })
  watch(() => JSON.stringify(subject()), (_now, _before, onCleanup) => {
    const x = subject()
    if (x) onCleanup(follow(ways, () => (typeof x === 'string' ? get(`/ways/${x}`) : post('/ways', x))))
  }, { immediate: true })
  return ways
}

/** Follows the ways of a message's attachments. */
export function useFileWays(message: () => ID, sent: () => number): Ref<FileWay[]> {
  const [link, ways] = [useLink(), shallowRef<FileWay[]>([])]
  watch(() => link.up && message(), (id, _before, onCleanup) => {
    ways.value = []
    if (id) onCleanup(follow(ways, () => get(`/ways/${id}/files`), () => now.value - sent() > UNSURE_MS))
  }, { immediate: true })
  return ways
}
