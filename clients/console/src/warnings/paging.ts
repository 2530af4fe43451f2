import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { explain } from '../ui/fault'
import { GATHER_MS } from '../ui/gather'
import { get, query } from '../wire/http'
import type { ID, List, Recipient } from '../wire/types'
import type { Filter, Page } from './recipients'
import { fold, matches } from './recipients'
import { useWarnings } from './store'

/** The rows per request if `Filter.only` is set, since that discards part of each answer. */
const WIDE = 500
const RELOAD_MS = 5000

async function read(notice: ID, filter: Filter, from: string | undefined, limit: number): Promise<Page> {
  const { only, ...asked } = filter
  const page: Page = { from, rows: [], next: from }
  do {
    const got = await get<List<Recipient>>(`/notices/${notice}/recipients` + query({ ...asked, limit: only ? WIDE : limit, cursor: page.next }))
    page.rows.push(...(got.items ?? []).filter((r) => !only || matches(filter, r)))
    page.next = got.next
  } while (page.next && page.rows.length < limit)
  return page
}

/** One page of a notice's recipients. It is read once and then follows the events, since a list may have 50,000. */
export function useRecipients(notice: ID, filter: () => Filter, limit: number) {
  const warnings = useWarnings()
  const page = shallowRef<Page>()
  const failed = ref('')
  /** The cursors of this page and of those before it, without the first. */
  const trail = ref<string[]>([])
  /** The recipients that events have changed, until `fold` merges them into the page. */
  let changed: Recipient[] = []
  /** Numbers the requests, so that outdated answers are ignored. */
  let loads = 0
  let loading = false
  let lastLoadAt = 0

  async function load(): Promise<void> {
    const thisLoad = ++loads
    loading = true
    changed = []
    lastLoadAt = performance.now()
    try {
      const got = await read(notice, filter(), trail.value.at(-1), limit)
      if (thisLoad === loads) {
        page.value = fold(got, changed.splice(0), filter(), limit)
        failed.value = ''
      }
    } catch (err) { if (thisLoad === loads) failed.value = explain(err) }
    if (thisLoad === loads) loading = false
  }
  function tick(): void {
    if (loading) return
    if (page.value && changed.length) page.value = fold(page.value, changed.splice(0), filter(), limit)
    // Reload a page that events have left less than half full, if more rows follow. Leave an empty last page.
    const underfilled = !!page.value?.next && page.value.rows.length < limit / 2
    if ((underfilled || failed.value) && performance.now() - lastLoadAt > RELOAD_MS) void load()
    else if (page.value?.rows.length === 0 && !page.value.next && trail.value.length) back()
  }
  function turn(to: string[]): void { trail.value = to; void load() }
  const back = () => turn(trail.value.slice(0, -1))
  const forward = () => turn([...trail.value, page.value!.next!])

  const timer = setInterval(tick, GATHER_MS / 2)
  const leave = warnings.follow((p) => { if (p.notice === notice) changed.push(...p.recipients ?? []) })
  onScopeDispose(() => { clearInterval(timer); leave(); loads++ })
  watch([filter, () => warnings.loads], () => { page.value = undefined; turn([]) }, { immediate: true })

  return { page, failed, number: computed(() => trail.value.length + 1), back, forward }
}
