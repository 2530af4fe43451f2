import { onScopeDispose, ref, shallowRef, watch } from 'vue'
import { explain } from '../ui/fault'
import { get } from '../wire/http'

const POLL_MS = 3000

/** Polls an API path while the calling component exists. */
export function useReading<T>(path: () => string) {
  const value = shallowRef<T>()
  const failed = ref('')
  let timer: ReturnType<typeof setTimeout> | undefined
  let reads = 0
  async function read(): Promise<void> {
    const thisRead = ++reads
    clearTimeout(timer)
    try {
      const got = await get<T>(path())
      if (thisRead === reads) [value.value, failed.value] = [got, '']
    } catch (err) { if (thisRead === reads) failed.value = explain(err) }
    if (thisRead === reads) timer = setTimeout(() => void read(), POLL_MS)
  }
  watch(path, () => { value.value = undefined; void read() }, { immediate: true })
  onScopeDispose(() => { reads++; clearTimeout(timer) })
  return { value, failed }
}
