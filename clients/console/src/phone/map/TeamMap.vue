<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import AnnotationLayer from '../../annotations/AnnotationLayer.vue'
import { pointMarkers } from '../../annotations/points'
import type { Camera } from '../../map/camera'
import { majority } from '../../map/geo'
import { stack } from '../../map/ground/rules'
import MapView from '../../map/MapView.vue'
import type { Marker } from '../../map/marker'
import { ageOf, alertMarker } from '../../map/marker'
import MarkerLayer from '../../map/MarkerLayer.vue'
import Icon from '../../ui/Icon.vue'
import { useTheme } from '../../ui/theme'
import { now } from '../../ui/time'
import type { Annotation } from '../../wire/types'
import { useFeed } from '../feed'
import { usePlace } from '../place'
import { useRescue } from '../rescue'
import type { Mate } from '../team'
import { words } from '../words'
import { usePhoneMap } from './store'

/** The team, calls for help and the desks' drawings on the site's base map. This file is loaded on demand. */
const props = defineProps<{ mates: Mate[] }>()
const [map, feed, place, rescue, theme] = [usePhoneMap(), useFeed(), usePlace(), useRescue(), useTheme()]
const shown = ref<{ camera: Camera }>()
const imagery = ref(false)
void map.load()
watch(() => map.stale, (stale) => { if (stale) void map.load() })

const marked = (x: { exercise?: string }, text: string) => (x.exercise ? words.value.report.exercise : '') + text
const captionOf = (a: Annotation) => marked(a, a.text || (a.symbol ? words.value.map.symbols[a.symbol] : ''))
const minute = computed(() => Math.floor(now.value / 60e3) * 60e3)
const person = { kind: 'person', icon: 'person' } as const
const me = computed((): Marker[] =>
  (place.here ? [{ ...person, id: 'me', at: place.here, name: words.value.write.me, colour: 'blue' }] : []))
const team = computed(() => props.mates.flatMap(({ unit, name, online }): Marker[] => {
  const at = rescue.places.get(unit)
  if (!at) return []
  return [{ ...person, id: `u${unit}`, at, name, colour: 'green', hollow: !online, age: ageOf(minute.value - at.at) }]
}))
const alerts = computed(() => [...feed.alerts.values()].flatMap((a) => {
  const at = a.state !== 'cleared' && rescue.placeOf(a)
  return at ? alertMarker(a.id, at, marked(a, feed.senderOf(a.unit)), a.state === 'acknowledged') : []
}))
const markers = computed(() =>
  [...me.value, ...team.value, ...alerts.value, ...pointMarkers(map.annotations, captionOf)])
function around() {
  const people = [...[...me.value, ...alerts.value].map((m) => m.at), ...majority(team.value.map((m) => m.at))]
  if (people.length) return people
  return [...map.annotations.flatMap((a) => a.points), ...[...map.atlas.drawings.values()].flat()]
}
function zoomTo(some: Marker[]) {
  const { camera } = shown.value!
  camera.move(camera.framing(some.map((m) => m.at), Math.min(17, camera.frame.value.zoom + 3)))
}
const save = () => map.save(stack(map.atlas.maps.value, imagery.value, []), shown.value!.camera.frame.value)
const busy = computed(() => typeof map.saving === 'number')
watch(() => shown.value?.camera.frame.value, () => { if (!busy.value) map.saving = undefined }) // another area
const news = computed(() => {
  const w = words.value.map
  if (map.saving !== undefined) return typeof map.saving === 'number' ? w.saving(map.saving) : w[map.saving]
  return map.layersLeftOut ? w.left_out(map.layersLeftOut) : ''
})
</script>

<template>
  <div class="team-map" data-testid="team-map">
    <MapView
      ref="shown" v-slot="{ frame, em }" :atlas="map.atlas" :around="around" :theme="theme.now" :imagery="imagery"
      :label="words.map.title" renderer="plain" unattended
    >
      <AnnotationLayer :frame="frame" :em="em" :list="map.annotations" :caption-of="captionOf" passive />
      <MarkerLayer :frame="frame" :em="em" :markers="markers" selected="me" @open="zoomTo" />
    </MapView>
    <small v-if="news" class="floating" role="status" data-testid="map-news">{{ news }}</small>
    <div class="map-keys floating">
      <button :aria-label="words.map.nearer" data-always @click="shown?.camera.zoom(1)"><Icon name="plus" /></button>
      <button :aria-label="words.map.farther" data-always @click="shown?.camera.zoom(-1)"><Icon name="minus" /></button>
      <button :aria-label="words.map.fit" @click="shown?.camera.fit()"><Icon name="fit" /></button>
      <button
        v-if="map.atlas.maps.value.some((m) => m.role === 'imagery')" :aria-label="words.map.imagery"
        :aria-pressed="imagery" @click="imagery = !imagery"
      >
        <Icon name="layers" />
      </button>
    </div>
    <button class="map-save floating" data-testid="map-save" :disabled="busy" @click="save">
      <Icon name="down" /> {{ words.map.save }}
    </button>
  </div>
</template>
