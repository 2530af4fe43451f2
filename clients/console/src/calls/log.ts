import { computed, ref, watch } from 'vue'
import { useRecord } from '../record/store'
import { get, query } from '../wire/http'
import type { CallRecord, ID, List } from '../wire/types'
import { isOutgoing } from './direction'

const PAGE = 200

/** The log of past calls. Older calls are loaded on request. */
export function useCallLog() {
  const record = useRecord()
  const only = ref<'all' | 'missed'>('all')
  const rowLimit = ref(PAGE)
  const allLoaded = ref(false)
  /**
   * The last call that the server sent. It may not be the last row, since the filter hides outgoing calls.
   */
  let cursor: ID | undefined
  watch(only, () => { allLoaded.value = false; rowLimit.value = PAGE; cursor = undefined })
  const log = computed(() => [...record.calls.values()]
    .filter((c) => only.value === 'all' || (c.result === 'missed' && !isOutgoing(c)))
    .sort((a, b) => b.start - a.start)
    .slice(0, rowLimit.value))
  const more = computed(() => record.calls.size >= PAGE && !allLoaded.value)
  /**
   * Where the second page begins. The oldest loaded call can't serve: the record also loads old missed calls
   * that nobody has returned, without the calls in between.
   */
  const lastOfFirstPage = () => [...record.calls.values()].sort((a, b) => b.start - a.start).slice(0, PAGE).at(-1)?.id
  async function older(): Promise<void> {
    const page = await get<List<CallRecord>>(`/calls/log${query({
      limit: PAGE, cursor: cursor ?? lastOfFirstPage(), result: only.value === 'missed' ? 'missed' : undefined,
    })}`)
    for (const c of page.items ?? []) if (!record.calls.has(c.id)) record.calls.set(c.id, c)
    cursor = page.items?.at(-1)?.id
    allLoaded.value = !page.next
    rowLimit.value = log.value.length + PAGE
  }
  return { only, log, more, older }
}
