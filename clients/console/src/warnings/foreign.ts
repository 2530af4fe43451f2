import { shallowReactive, watch } from 'vue'
import { get } from '../wire/http'
import type { ID, Notice, NoticeInfo } from '../wire/types'

const mayHaveForeignMembers = (n: Notice): boolean =>
  (n.kind === 'call_list' || !!n.audience?.named_only) && !!n.audience?.groups?.length

/**
 * Counts, for each notice, the members of its groups who belong to other sites. The notice doesn't reach them,
 * and its tally leaves them out.
 */
export function useForeign(notices: Map<ID, Notice>) {
  const counts = shallowReactive(new Map<ID, number>())
  async function read(id: ID): Promise<void> {
    counts.set(id, 0) // prevents a second request while this one is under way
    const info = await get<NoticeInfo>(`/notices/${id}`).catch(() => undefined)
    if (info) counts.set(id, info.foreign?.length ?? 0)
    else counts.delete(id) // the next change of a notice asks again
  }
  watch(() => [...notices.values()], (all) => {
    for (const id of counts.keys()) if (!notices.has(id)) counts.delete(id)
    for (const n of all) if (mayHaveForeignMembers(n) && !counts.has(n.id)) void read(n.id)
  })
  return counts
}
