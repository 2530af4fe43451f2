import { computed, nextTick, onUnmounted, ref, watch, type Ref } from 'vue'
import { hasBodyClass } from '../ui/element'
import { foremost } from './line'
import { urgency, type Matter } from './matter'
import { useQueue } from './store'

/** How long a row counts as touched after the pointer has moved in it, or a key was pressed. */
export const TOUCHED_MS = 3000

interface Row { id: string; matter: Matter }
const foremostOf = (rows: Row[]): Row | undefined => {
  const first = foremost(rows.map((r) => r.matter).sort((a, b) => urgency(b) - urgency(a)))
  return rows.find((r) => r.matter === first)
}

/** Which row the user has touched in the last seconds, and which is under the pointer. Bind `handsOn` to each row. */
function useHands() {
  const [touched, hovered] = [ref<string>(), ref<string>()]
  let timer: ReturnType<typeof setTimeout> | undefined
  onUnmounted(() => clearTimeout(timer))
  function handsOn(id: string) {
    const touch = () => {
      touched.value = id
      clearTimeout(timer)
      timer = setTimeout(() => { touched.value = undefined }, TOUCHED_MS)
    }
    return {
      onPointermove: touch, onPointerdown: touch, onClick: touch, onKeydown: touch, onWheelPassive: touch,
      onPointerenter: () => { hovered.value = id }, onPointerleave: () => { hovered.value = undefined },
    }
  }
  return { touched, hovered, handsOn }
}

/** Decides which row of a list is open, and brings a new life at risk or a ringing call into view. */
export function useAttention(placed: Ref<Row[]>, busy: Ref<boolean>, list: Ref<HTMLElement | undefined>) {
  const queue = useQueue()
  const { touched, hovered, handsOn } = useHands()
  const open = ref<string>()
  const lives = computed(() => placed.value.filter((r) => r.matter.tone === 'life'))
  const calling = computed(() => placed.value.filter((r) => r.matter.tone === 'life' || r.matter.pinned === 'rings'))
  const elementOf = (id?: string) => list.value?.children[placed.value.findIndex((r) => r.id === id)]
  const inDialog = () => hasBodyClass('with-dialog')
  /** A dialog may be the open row's own, and would end with it. */
  const works = () => !!open.value && (inDialog() || [touched.value, hovered.value].includes(open.value)
    || !!list.value?.querySelector('.open')?.contains(list.value.ownerDocument.activeElement))

  const idsOf = (rows: Row[]) => new Set(rows.map((r) => r.id))
  let [offered, seen] = [idsOf(lives.value), idsOf(lives.value)]
  /** The life that has opened by itself. */
  let newest: string | undefined
  /** The row that the user has chosen. It stays chosen when its matter gets another ID. */
  let chosenRow: string | undefined
  watch(() => queue.chosen, (id) => {
    chosenRow = undefined
    if (id) offered = idsOf(lives.value) // the user's choice counts for more than the lives that came before it
  }, { flush: 'sync' })

  function openNewLife(): void {
    const fresh = lives.value.filter((r) => !offered.has(r.id))
    offered = idsOf(lives.value)
    const first = foremostOf([...fresh, ...lives.value.filter((r) => r.id === open.value)])
    if (!first || first.id === open.value) return
    newest = first.id
    queue.chosen = undefined
  }
  function choose(): void {
    const working = works()
    if (!working) openNewLife()
    const chosen = placed.value.find(({ matter }) => matter.id === queue.chosen)
      ?? placed.value.find(({ matter }) => matter.formerly?.includes(queue.chosen ?? ''))
      ?? placed.value.find((r) => r.id === chosenRow)
    chosenRow = chosen?.id
    const inHand = placed.value.find((r) => r.id === open.value && (working || busy.value))
    const opened = lives.value.find((r) => r.id === newest)
    open.value = (chosen ?? (working ? inHand : undefined) ?? opened ?? inHand ?? foremostOf(placed.value))?.id
  }
  /** It waits only for the hands to rest, so a pointer that was left on the list hides nothing. */
  function revealNew(): void {
    const fresh = foremostOf(calling.value.filter((r) => !seen.has(r.id)))
    // Only a call, which can't wait, pushes a more urgent life out of view.
    const first = !fresh || fresh.matter.rank === 'call' ? fresh : foremostOf([fresh, ...lives.value])
    if (touched.value && first?.id !== open.value) return
    seen = idsOf(calling.value)
    if (first) void nextTick(() => { elementOf(first.id)?.scrollIntoView?.({ block: 'nearest' }) })
  }
  watch([placed, busy, touched, hovered, inDialog, () => queue.chosen], () => {
    choose()
    revealNew()
  }, { immediate: true })
  return { open, handsOn }
}
