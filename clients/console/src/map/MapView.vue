<script setup lang="ts">
import { computed, onMounted, provide, ref, shallowRef, watch } from 'vue'
import { useSize } from '../ui/element'
import Icon from '../ui/Icon.vue'
import type { Atlas } from './atlas'
import { useCamera } from './camera'
import type { Place } from './geo'
import { distance, metresPerPixel, place, round125 } from './geo'
import { gestures, spotOf } from './gestures'
import type { Renderer } from '../ui/settings'
import { usesMapLibre } from './ground/maplibre'
import MapLibreGround from './ground/MapLibreGround.vue'
import PaintedGround from './ground/PaintedGround.vue'
import { covering } from './ground/tiles'
import type { Look } from './ground/rules'
import { inks, stack } from './ground/rules'
import { layerPlaces, placesInView } from './places'

/**
 * A map, north up. It owns the camera and the gestures; the ground below and the slot above only follow its frame.
 * So every function is the same with and without WebGL. It uses no store, because the large screen has none.
 */
const props = defineProps<{
  atlas: Atlas
  /** The places to keep in sight until somebody moves the map. */
  around: () => Place[]
  theme?: string
  renderer?: Renderer
  imagery?: boolean
  /** The IDs of the maps and layers that are switched off. */
  hidden?: string[]
  /** A drag draws a stroke, and doesn't move the map. */
  draws?: boolean
  /** It has no buttons: nobody operates it, or its page has its own. */
  unattended?: boolean
  /** Its name on a page without the console's texts. */
  label?: string
}>()
const emit = defineEmits<{ pick: [Place]; double: [Place]; stroke: [from: Place, to: Place, done: boolean] }>()
const box = ref<HTMLElement>()
const camera = useCamera(() => props.around())
const { frame } = camera
const handlers = gestures(camera, {
  draws: () => !!props.draws,
  pick: (at) => { camera.move({}); emit('pick', at) }, // the map must not move away under a drawing
  stroke: (...stroke) => { camera.move({}); emit('stroke', ...stroke) },
})

const look = shallowRef<Look>()
function readLook(): void {
  const style = getComputedStyle(box.value!)
  const colours = Object.fromEntries(inks.map((ink) => [ink, style.getPropertyValue(`--map-${ink}`).trim()]))
  const now = { ratio: devicePixelRatio, size: parseFloat(style.fontSize), font: style.fontFamily, inks: colours }
  if (JSON.stringify(now) !== JSON.stringify(look.value)) look.value = now as Look
}
function measure({ width, height }: DOMRectReadOnly): void {
  if (!width || !height) return
  camera.resize(width, height)
  readLook()
}
useSize(box, measure)
onMounted(() => measure(box.value!.getBoundingClientRect())) // a busy page may not draw for a while
watch(() => props.theme, readLook, { flush: 'post' })

const maps = computed(() => stack(props.atlas.maps.value, !!props.imagery, props.hidden ?? []))
const layers = computed(() => [...props.atlas.drawings.keys()].filter((id) => !props.hidden?.includes(id)))
const places = computed(() => layers.value.flatMap((id) => props.atlas.places.get(id) ?? []))
provide(layerPlaces, computed(() => placesInView(places.value, frame.value)))
/** The plain painter draws the first map, and goes on until MapLibre has drawn its own. */
const drawnBy = ref<'plain' | 'maplibre'>()
const mapLibreFailed = ref(false)
const withMapLibre = computed(() => !!drawnBy.value && !mapLibreFailed.value && usesMapLibre(props.renderer ?? 'auto'))
watch(withMapLibre, () => { drawnBy.value = 'plain' })
const paintedMaps = computed(() => (drawnBy.value === 'maplibre' ? [] : maps.value))

const em = computed(() => look.value?.size ?? 16)
const scaleMetres = computed(() => round125(metresPerPixel(frame.value) * 7 * em.value))
const inView = computed(() => maps.value.filter((map) => covering(map, frame.value).length))
const credits = computed(() => [...new Set(inView.value.map((map) => map.attribution || map.name))].join(' · '))
const COUNTY_ZOOM = 8.5
const onlyOverview = computed(() => frame.value.zoom > COUNTY_ZOOM
  && props.atlas.maps.value.every((m) => m.source === 'builtin' || !covering(m, frame.value).length))
defineExpose({ camera })
</script>

<template>
  <div ref="box" class="map-view" :data-drawn-by="drawnBy">
    <div
      class="surface" tabindex="0" role="application" :aria-label="label ?? $t('plot.picture')" data-testid="plot"
      v-on="handlers"
      @dblclick="emit('double', place(frame, spotOf($event)))"
    >
      <template v-if="look">
        <MapLibreGround
          v-if="withMapLibre" :frame="frame" :maps="maps" :look="look" @drawn="drawnBy = 'maplibre'"
          @failed="mapLibreFailed = true"
        />
        <PaintedGround
          :atlas="atlas" :frame="frame" :maps="paintedMaps" :layers="layers" :look="look" @drawn="drawnBy ??= 'plain'"
        />
      </template>
      <slot :frame="frame" :em="em"></slot>
    </div>
    <div class="foot">
      <span class="ellipsis">{{ onlyOverview && !unattended ? $t('map.only_overview') : credits }}</span>
      <span class="scale" :style="{ width: `${scaleMetres / metresPerPixel(frame)}px` }">
        {{ distance(scaleMetres) }}
      </span>
    </div>
    <div v-if="!unattended" class="zoom floating">
      <button class="plain" :aria-label="$t('plot.nearer')" data-always @click="camera.zoom(1)"><Icon name="plus" /></button>
      <button class="plain" :aria-label="$t('plot.farther')" data-always @click="camera.zoom(-1)"><Icon name="minus" /></button>
      <button
        class="plain" :aria-label="$t('plot.fit')" :title="$t('plot.fit')" data-testid="plot-fit" @click="camera.fit"
      >
        <Icon name="fit" />
      </button>
    </div>
  </div>
</template>

<style scoped>
.map-view {
  position: relative; z-index: 0; overflow: hidden; min-height: 0; background: var(--map-land); cursor: grab;
}
.surface {
  position: absolute; inset: 0; overflow: hidden; touch-action: none; user-select: none; outline-offset: -3px;
}
.foot {
  position: absolute; right: 0; bottom: 0; max-width: 100%; display: flex; gap: .8em; padding: .15em .7em .3em;
  font-size: .75em; color: var(--dim); background: var(--map-land); border-top-left-radius: var(--round);
  pointer-events: none;
}
.scale { flex: none; border: 1px solid; border-top: 0; text-align: center; white-space: nowrap; }
.zoom { position: absolute; right: var(--space-2); bottom: 2rem; display: grid; }
@media not all and (pointer: coarse) { .map-view:not(:hover):not(:focus-within) .zoom { opacity: 0; } }
.zoom button { min-height: 2rem; padding: 0 var(--space-2); }
</style>
