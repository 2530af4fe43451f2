<script setup lang="ts" generic="T">
import { computed, nextTick, onBeforeUnmount, onMounted, reactive, ref, toRaw } from 'vue'
import { useWindow } from './element'
import ListPart from './ListPart.vue'
import { partsOf } from './parts'

/**
 * Draws only the rows of a list that are visible or nearly so. The nearest .scroll element around it scrolls.
 * Rows may differ in height: a hidden part keeps the height it had.
 */
const props = withDefaults(defineProps<{
  rows: readonly T[]
  /** Gives a row's key. */
  by: (row: T) => string | number
  /** The element around each part: tbody for table rows. */
  tag?: string
  /** The number of rows in a part. */
  step?: number
  /** A row's estimated height in pixels, until one has been measured. */
  height?: number
}>(), { tag: 'div', step: 25, height: 40 })
defineOptions({ inheritAttrs: false })

const OVERSCAN_PX = 500
/** Drawing pauses after this time, so that a key press doesn't have to wait. */
const TIME_SLICE_MS = 10
const parts = computed<readonly (readonly T[])[]>((before) => partsOf(props.rows, props.step, before))
const drawn = reactive(new Set([0]))
/** The indexes of the parts that have come into view and aren't drawn yet. */
const waiting = new Set<number>()
const heights = reactive(new Map<number, number>())
const rowHeight = ref(props.height)
const printing = ref(false)
/** One constant function, however often the page around the list is redrawn. */
const keyOf = (row: T) => toRaw(props).by(row)
const isDrawn = (i: number) => drawn.has(i) || printing.value
const placeholderStyle = (i: number, rows: number) => `display: block; height: ${heights.get(i) ?? rowHeight.value * rows}px`

const host = useWindow()
let observer: IntersectionObserver | undefined
function onIntersection(entries: IntersectionObserverEntry[]): void {
  for (const { target, isIntersecting, boundingClientRect: { height } } of entries) {
    const i = Number((target as HTMLElement).dataset.part)
    if (isIntersecting) {
      // Estimate the row height from a drawn part, until the first part has been hidden and measured.
      if (!heights.size && drawn.has(i) && height && parts.value[i]) rowHeight.value = height / parts.value[i].length
      if (!drawn.has(i)) waiting.add(i)
    } else if (waiting.has(i)) waiting.delete(i) // it left the view before it was drawn
    else if (drawn.has(i) && height && !target.contains(document.activeElement)) { // a field in use stays
      heights.set(i, height)
      drawn.delete(i)
    }
  }
  void drawWaiting()
}
let drawing = false
async function drawWaiting(): Promise<void> {
  if (drawing) return
  drawing = true
  for (let began = performance.now(); waiting.size;) {
    const i = waiting.values().next().value!
    waiting.delete(i)
    drawn.add(i)
    await nextTick()
    if (performance.now() - began < TIME_SLICE_MS) continue
    await new Promise((r) => setTimeout(r))
    began = performance.now()
  }
  drawing = false
}
function watchPart(box: HTMLElement): void {
  observer ??= new host.IntersectionObserver(onIntersection, {
    root: box.closest('.scroll'), rootMargin: `${OVERSCAN_PX}px`,
  })
  observer.observe(box)
}
const onPrint = (e: Event) => { printing.value = e.type === 'beforeprint' }
onMounted(() => { for (const type of ['beforeprint', 'afterprint']) window.addEventListener(type, onPrint) })
onBeforeUnmount(() => {
  observer?.disconnect()
  waiting.clear()
  for (const type of ['beforeprint', 'afterprint']) window.removeEventListener(type, onPrint)
})

/** Draws a row that may be out of sight, so that it can be scrolled to after the next tick. */
function draw(key: string | number): void {
  const at = props.rows.findIndex((r) => props.by(r) === key)
  if (at >= 0) drawn.add(Math.floor(at / props.step))
}
defineExpose({ draw })
</script>

<template>
  <ListPart
    v-for="(part, i) in parts" :key="i" v-slot="{ row }" v-bind="$attrs" :rows="part" :by="keyOf" :tag="tag" :part="i"
    :drawn="isDrawn" :room="placeholderStyle" :watch="watchPart"
  >
    <slot :row="row"></slot>
  </ListPart>
</template>
