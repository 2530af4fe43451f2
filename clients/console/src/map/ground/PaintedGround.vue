<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref, shallowRef, watch } from 'vue'
import type { BaseMap, ID } from '../../wire/types'
import type { Atlas } from '../atlas'
import type { Frame } from '../geo'
import { place, spot } from '../geo'
import type { Look } from './rules'
import { RETRY_MS } from './tiles'

/** Shows what the worker paints: the layers, and the base maps unless MapLibre draws them. */
const props = defineProps<{ atlas: Atlas; frame: Frame; maps: BaseMap[]; layers: ID[]; look: Look }>()
const emit = defineEmits<{ drawn: [] }>()
const canvas = ref<HTMLCanvasElement>()
/** The frame of the picture on the canvas. Until the next picture comes, this one is moved and scaled. */
const painted = shallowRef(props.frame)
const placement = computed(() => {
  const { x, y } = spot(props.frame, place(painted.value, { x: 0, y: 0 }))
  const magnification = 2 ** (props.frame.zoom - painted.value.zoom)
  const transform = `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px) scale(${magnification})`
  return { width: `${painted.value.width}px`, height: `${painted.value.height}px`, transform }
})

let lastJob = ''
async function paint(): Promise<void> {
  const { atlas, frame, look, layers } = props
  const sheets = props.maps.map((map) => ({ map, cells: atlas.tiles.cells(map, frame) }))
  const job = { do: 'paint' as const, frame, look, sheets, layers }
  const hasTiles = sheets.some((s) => s.cells.length)
  if (lastJob ? JSON.stringify(job) === lastJob : !hasTiles && !layers.length) return
  const picture = await atlas.work<ImageBitmap | HTMLCanvasElement>(job)
  lastJob = JSON.stringify(job)
  if (canvas.value) Object.assign(canvas.value, { width: picture.width, height: picture.height })
  canvas.value?.getContext('2d')?.drawImage(picture, 0, 0)
  if ('close' in picture) picture.close()
  painted.value = frame
  if (hasTiles) emit('drawn')
}

let [painting, stale] = [false, false]
/** While the worker is busy, only the latest change waits. */
async function repaint(): Promise<void> {
  stale = true
  if (painting) return
  painting = true
  while (stale && canvas.value) {
    stale = false
    await paint().catch(() => undefined) // the old picture stays, and the timer tries again
  }
  painting = false
}
onMounted(repaint)
watch(() => [props.frame, props.maps, props.layers, props.look, props.atlas.tiles.answers.value], repaint)
const retry = setInterval(() => void repaint(), RETRY_MS)
onUnmounted(() => clearInterval(retry))
</script>

<template><canvas ref="canvas" :style="placement"></canvas></template>

<style scoped>canvas { position: absolute; left: 0; top: 0; transform-origin: 0 0; }</style>
