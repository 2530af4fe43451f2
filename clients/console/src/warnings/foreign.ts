import { shallowReactive, watch } from 'vue'
import { get } from '../wire/http'
import type { ID } from '../wire/types'
import type { Notice, NoticeInfo } from './types'

const staysHere = (n: Notice): boolean => n.kind === 'call_list' || !!n.audience?.named_only

/** Counts the other sites' members of each open notice's groups. It doesn't reach them, and lists leave them out. */
export function useForeign(open: () => Notice[]) {
  const counts = shallowReactive(new Map<ID, number>())
  async function read(id: ID): Promise<void> {
    counts.set(id, 0)
    const info = await get<NoticeInfo>(`/notices/${id}`).catch(() => undefined)
    if (info) counts.set(id, info.foreign?.length ?? 0)
    else counts.delete(id) // the next change of a notice asks again
  }
  watch(open, (notices) => {
    for (const id of counts.keys()) if (!notices.some((n) => n.id === id)) counts.delete(id)
    for (const n of notices) if (staysHere(n) && n.audience?.groups?.length && !counts.has(n.id)) void read(n.id)
  })
  return counts
}
