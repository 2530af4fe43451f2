import type { ShallowRef } from 'vue'
import { effect, onScopeDispose, shallowRef, stop } from 'vue'

/** The shortest time between two updates of a view made by `gather`. */
export const GATHER_MS = 1000

/**
 * A throttled view of frequently changing data, updated at most once a second. After a pause the first change
 * shows at once. Updates stop when the calling effect scope is disposed.
 */
export function gather<T>(source: () => T): Readonly<ShallowRef<T>> {
  const view = shallowRef() as ShallowRef<T>
  let refreshedAt = -Infinity
  let timer: ReturnType<typeof setTimeout> | undefined
  const read = effect(() => { view.value = source() }, {
    scheduler: () => { timer ??= setTimeout(refresh, Math.max(0, refreshedAt + GATHER_MS - performance.now())) },
  })
  function refresh(): void {
    timer = undefined
    refreshedAt = performance.now()
    read()
  }
  onScopeDispose(() => { clearTimeout(timer); stop(read) })
  return view
}
