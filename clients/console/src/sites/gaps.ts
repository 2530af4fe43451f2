import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { reachWords } from '../delivery/summary'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { get } from '../wire/http'
import type { Edits, SharingGap } from '../wire/types'
import { useSites } from './store'

/**
 * Whether a message's progress entry is for a site that isn't enrolled here, so that nothing is sent to it.
 * Lists have such entries, but events don't.
 */
export const notEnrolled = (c: { state: string }): boolean => c.state === 'not_enrolled'

/** Other sites' replies cause no events, so the gaps are polled while there are any. */
const POLL_MS = 15000
const DEBOUNCE_MS = 1000

/**
 * A gap means that a site's messages don't reach another site of a shared group. This store has our own gaps and,
 * for groups that we own, those between other sites.
 */
export const useGaps = defineStore('gaps', () => {
  const [record, session, sites] = [useRecord(), useSession(), useSites()]
  const all = shallowRef<SharingGap[]>([])
  const siteNames = shallowRef(new Map<number, string>())
  const own = computed(() => new Map(all.value.filter((g) => g.from === session.site?.number).map((g) => [g.group, g.not_reached ?? []])))
  let timer: ReturnType<typeof setTimeout> | undefined

  function loadIn(ms: number): void { clearTimeout(timer); timer = setTimeout(() => void load(), ms) }
  async function load(): Promise<void> {
    if (!record.loaded || !session.has('see_status')) { all.value = []; return }
    try {
      const answer = await get<Edits>('/groups/edits')
      all.value = answer.gaps ?? []
      siteNames.value = new Map(answer.sites?.map((s) => [s.site, s.name]))
      if (all.value.length) loadIn(POLL_MS)
    } catch { loadIn(POLL_MS) }
  }
  record.watch((ev) => { if (ev.type === 'group' || ev.type === 'peer') loadIn(DEBOUNCE_MS) })
  watch(() => record.loaded, load, { immediate: true })

  const nameOf = (site: number): string => siteNames.value.get(site) || sites.names.get(site) || reachWords.value.site(site)
  const namesOf = (list: number[]): string => list.map(nameOf).join('、')
  return { all, own, load, nameOf, namesOf }
})
