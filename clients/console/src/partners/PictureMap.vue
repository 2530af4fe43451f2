<script setup lang="ts">
import { computed, ref } from 'vue'
import AnnotationLayer from '../annotations/AnnotationLayer.vue'
import { captionOf } from '../annotations/symbols'
import type { Atlas } from '../map/atlas'
import { createAtlas } from '../map/atlas'
import type { Camera } from '../map/camera'
import type { Place } from '../map/geo'
import MapView from '../map/MapView.vue'
import type { Marker } from '../map/marker'
import { incidentMarker } from '../map/marker'
import MarkerLayer from '../map/MarkerLayer.vue'
import { now } from '../ui/time'
import type { Picture } from '../wire/types'
import { withMark } from './mark'
import { drawingsOf, markersOf } from './markers'

/** The places of a picture. Without an atlas it has no ground: base maps aren't disclosed. */
const props = defineProps<{ picture: Picture; atlas?: Atlas }>()
const ground = props.atlas ?? createAtlas(() => '')
const view = ref<{ camera: Camera }>()
const minute = computed(() => Math.floor(now.value / 60e3) * 60e3)

const drawings = computed(() => drawingsOf(props.picture))
const markers = computed((): Marker[] => [
  ...markersOf(props.picture, minute.value),
  ...props.picture.incidents.flatMap((x) => (x.point ? [incidentMarker(x.id, x.point, withMark(x, x.title))] : [])),
])
const around = (): Place[] => [...markers.value.map((m) => m.at), ...drawings.value.flatMap((a) => a.points)]
defineExpose({ show: (centre: Place) => view.value?.camera.move({ centre }) })
</script>

<template>
  <MapView ref="view" v-slot="{ frame, em }" :atlas="ground" :around="around" :unattended="!atlas">
    <AnnotationLayer :frame="frame" :em="em" :list="drawings" :caption-of="captionOf" passive />
    <MarkerLayer :frame="frame" :em="em" :markers="markers" passive />
  </MapView>
</template>
