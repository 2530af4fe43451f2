import { onScopeDispose, shallowRef, watch } from 'vue'
import { get } from '../wire/http'
import type { ID, List, NoticeGaps } from '../wire/types'

const POLL_MS = 5000

/** Polls for the sites and outlets that lack each open notice, since no event reports that a site is silent. */
export function useGaps(enabled: () => boolean) {
  const gaps = shallowRef(new Map<ID, NoticeGaps>())
  let timer: ReturnType<typeof setInterval> | undefined
  async function read(): Promise<void> {
    const list = await get<List<NoticeGaps>>('/notice-gaps').catch(() => undefined) // the last answer stays meanwhile
    if (list) gaps.value = new Map((list.items ?? []).map((x) => [x.notice, x]))
  }
  watch(enabled, (on) => {
    clearInterval(timer)
    if (!on) return
    void read()
    timer = setInterval(() => void read(), POLL_MS)
  }, { immediate: true })
  onScopeDispose(() => clearInterval(timer))
  return gaps
}
