import { defineStore } from 'pinia'
import { computed, reactive } from 'vue'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useDraft } from '../ui/draft'
import { all, post } from '../wire/http'
import type { ID, Num, RollCall, TemporaryReply } from '../wire/types'

interface Entry { number: Num; name: string; units: Num[] }

/** The people who couldn't join a temporary group: those of other sites, and those only in the address book. */
export const useLeftOut = defineStore('left-out', () => {
  const record = useRecord()
  const known = reactive(new Map<Num, Entry>())
  /** The entries that this desk has yet to deal with. They outlive a reload. */
  const [owed] = useDraft<Entry[]>('left out', () => [])
  const lasts = (e: Entry) => record.groups.get(e.number)?.name === e.name
  const entries = computed(() => [...known.values(), ...owed.value].filter(lasts))
  function dismiss(groups: Num[]): void {
    owed.value = owed.value.filter((e) => lasts(e) && !groups.includes(e.number))
  }
  const of = (groups: Num[]): Num[] => [...new Set(entries.value.filter((e) => groups.includes(e.number))
    .flatMap((e) => e.units.filter((unit) => !record.members.has(`${e.number}/${unit}`))))]

  function note({ number, name, left_out: units = [] }: TemporaryReply, seen = false): void {
    if (!units.length) return
    const entry = { number, name, units: [...new Set([...of([number]), ...units])] }
    known.set(number, entry)
    if (!seen) owed.value = [...owed.value.filter((e) => e.number !== number), entry]
  }
  /** Asks for those of a group that was made at another desk, or before a reload. */
  async function load(number: Num): Promise<void> {
    const group = record.groups.get(number)
    if (group?.kind !== 'temporary' || of([number]).length || !useSession().has('patch')) return
    note({ ...group, left_out: await all<Num>(`/groups/${number}/left-out`) }, true)
  }
  /** Gives an order, and opens its row. It names the left out, since nodes of an earlier release don't know them. */
  async function giveOrder(groups: Num[], text: string): Promise<ID> {
    const also = of(groups)
    const order = await post<RollCall>('/orders', { groups, text, ...(also.length ? { also } : {}) })
    useQueue().chosen = order.id
    dismiss(groups)
    return order.id
  }
  return { unseen: computed(() => owed.value.filter(lasts)), of, note, dismiss, load, giveOrder }
})
