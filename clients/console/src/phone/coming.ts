import type { Ref } from 'vue'
import { onScopeDispose, ref } from 'vue'
import { sketchPath } from '../thin/sketch'
import { send, WireError } from '../wire/http'

/** A phone gets no events about files, so it asks. */
const POLL_MS = 20_000

/** Why a file can't be had; empty if it can. */
const obstacle = (path: string): Promise<string> => send('GET', path, undefined, { Range: 'bytes=0-0' })
  .then(() => '', (err: unknown) => (err instanceof WireError && !err.transient ? err.reason : 'unreachable'))

/**
 * Waits for a file that another site is still to send. `check` finds out whether that is why it didn't open. `arrived` is
 * then called for the file, and before that for its sketch while `wantsSketch`.
 */
export function useComing(hash: string, wantsSketch: () => boolean, arrived: () => void):
{ coming: Ref<boolean>; check: () => Promise<void> } {
  const coming = ref(false)
  let timer: ReturnType<typeof setTimeout> | undefined
  let ended = false
  async function check(): Promise<void> {
    const [why, was] = [await obstacle(`/files/${hash}`), coming.value]
    if (why !== 'unreachable') coming.value = why === 'file_on_its_way'
    clearTimeout(timer)
    if (ended) return
    if (coming.value) timer = setTimeout(() => void poll(), POLL_MS)
    if (was && !why) arrived()
  }
  async function poll(): Promise<void> {
    await check()
    if (coming.value && wantsSketch() && !await obstacle(sketchPath(hash)) && !ended) arrived()
  }
  onScopeDispose(() => { ended = true; clearTimeout(timer) })
  return { coming, check }
}
