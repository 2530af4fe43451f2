import { onScopeDispose, shallowRef, watch } from 'vue'
import { get } from '../wire/http'
import type { ID, List, NoticeGaps } from '../wire/types'

const EVERY_MS = 5000

/** The sites and outlets that lack each open notice. No event tells of a site's silence, so the page asks. */
export function useGaps(wanted: () => boolean) {
  const gaps = shallowRef(new Map<ID, NoticeGaps>())
  let timer: ReturnType<typeof setInterval> | undefined
  async function read(): Promise<void> {
    const list = await get<List<NoticeGaps>>('/notice-gaps').catch(() => undefined) // the last answer stays meanwhile
    if (list) gaps.value = new Map((list.items ?? []).map((x) => [x.notice, x]))
  }
  watch(wanted, (on) => {
    clearInterval(timer)
    if (!on) return
    void read()
    timer = setInterval(() => void read(), EVERY_MS)
  }, { immediate: true })
  onScopeDispose(() => clearInterval(timer))
  return gaps
}
