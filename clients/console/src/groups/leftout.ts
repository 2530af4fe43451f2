import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { useRecord } from '../record/store'
import { remembered } from '../ui/settings'
import { post } from '../wire/http'
import type { ID, Num, TemporaryReply } from '../wire/types'

const KEY = 'guantong.left_out'

/** `seen`: the dispatcher has dealt with them, or an order lists them. */
interface Entry { number: Num; name: string; units: Num[]; seen?: boolean }

/**
 * The people who couldn't join a temporary group: those of other sites, and those only in the address book. The
 * browser that made the group remembers them while it lasts.
 */
export const useLeftOut = defineStore('left-out', () => {
  const record = useRecord()
  const read = () => remembered(KEY, { entries: [] as Entry[] })
  const kept = ref(read())
  watch(kept, () => localStorage.setItem(KEY, JSON.stringify(kept.value)), { deep: true })
  window.addEventListener('storage', (e) => { if (e.key === KEY) kept.value = read() })
  const entries = computed(() => kept.value.entries.filter((e) => record.groups.get(e.number)?.name === e.name))

  function note({ number, name, left_out: units = [] }: TemporaryReply): void {
    if (units.length) {
      kept.value.entries = [...entries.value.filter((e) => e.number !== number), { number, name, units }]
    }
  }
  /** Gives an order. People left out of its groups go on its list. */
  async function giveOrder(groups: Num[], text: string, id: ID): Promise<void> {
    const concerned = entries.value.filter((e) => groups.includes(e.number))
    const extra = concerned.length ? { also: concerned.flatMap((e) => e.units) } : {}
    await post('/orders', { groups, text, ...extra }, id)
    for (const entry of concerned) entry.seen = true
  }
  return { unseen: computed(() => entries.value.filter((e) => !e.seen)), note, giveOrder }
})
