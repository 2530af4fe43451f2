import { computed, watch } from 'vue'
import { useLeftOut } from '../groups/leftout'
import { useRecord } from '../record/store'
import { isElsewhere, nameWithSite } from '../sites/person'
import type { Num } from '../wire/types'

const MAX_RECIPIENTS = 64

/** Of those left out of a message's groups: who is `added` as a recipient, and the names of the `missed`. */
export function useOutsiders(to: () => Num[]) {
  const [leftOut, record] = [useLeftOut(), useRecord()]
  watch(() => to().join(), () => void Promise.allSettled(to().map(leftOut.load)), { immediate: true })
  const all = computed(() => leftOut.of(to()).filter((unit) => !to().includes(unit)))
  const added = computed(() => all.value.filter((unit) => isElsewhere(unit) && record.units.has(unit))
    .slice(0, Math.max(0, MAX_RECIPIENTS - to().length)))
  const missed = computed(() => all.value.filter((unit) => !added.value.includes(unit)).map((n) => nameWithSite(n)))
  return { added, missed }
}
