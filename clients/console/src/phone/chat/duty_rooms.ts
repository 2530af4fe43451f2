import { computed, shallowRef, watch, type Ref } from 'vue'
import { dutyRoomOf, siteOf } from '../../record/find'
import { get } from '../../wire/http'
import type { List, NetworkName } from '../../wire/types'
import { useAccount } from '../account'
import { useFeed } from '../feed'

const MAX_FOUND = 20

/** The other sites' duty rooms that match a search. A province has many sites, so only a search fetches their names. */
export function useOtherDutyRooms(wanted: Ref<string>) {
  const [account, feed] = [useAccount(), useFeed()]
  const sites = shallowRef<NetworkName[]>()
  watch(wanted, async () => {
    if (sites.value || feed.units.get(account.unit)?.self_named) return // they reach only their own duty room
    sites.value = []
    sites.value = await get<List<NetworkName>>('/network/names').then((list) => list.items ?? [], () => undefined)
  })
  const matches = (s: NetworkName) => s.name.includes(wanted.value) || wanted.value.includes(s.name)
  const found = computed(() => (sites.value ?? [])
    .filter((s) => wanted.value && s.member && s.site !== siteOf(account.unit) && matches(s)).slice(0, MAX_FOUND))
  watch(found, (list) => { for (const s of list) feed.siteNames.set(s.site, s.name) }, { flush: 'sync' })
  return computed(() => found.value.map((s) => dutyRoomOf(s.site)))
}
