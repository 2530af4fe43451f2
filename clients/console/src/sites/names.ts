import { shallowRef, watch } from 'vue'
import { useRecord } from '../record/store'
import { get } from '../wire/http'
import type { List, NetworkName } from '../wire/types'

/** The tree's events mostly tell of links, so they renew the names only this often, unless sites came or left. */
const SLOW_MS = 300000
const SOON_MS = 3000

/** The names of all sites of the tree, and which of them are members. */
export function useSiteNames() {
  const record = useRecord()
  const names = record.siteNames
  const members = shallowRef(new Set<number>())
  const planned = new Set<number>()
  let treeSize = 0

  async function load(): Promise<void> {
    if (!record.loaded) return
    try {
      const list = (await get<List<NetworkName>>('/network/names')).items ?? []
      for (const s of list) names.set(s.site, s.name)
      members.value = new Set(list.filter((s) => s.member).map((s) => s.site))
    } catch { loadIn(10 * SOON_MS) }
  }
  function loadIn(ms: number): void {
    if (!planned.has(ms)) setTimeout(() => { planned.delete(ms); void load() }, ms)
    planned.add(ms)
  }
  record.watch((ev) => {
    if (ev.type !== 'tree' || !ev.data) return
    loadIn(ev.data.sites === treeSize ? SLOW_MS : SOON_MS)
    treeSize = ev.data.sites
  })
  watch(() => record.loaded, load, { immediate: true })
  return { names, members }
}
