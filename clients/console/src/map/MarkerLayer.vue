<script setup lang="ts">
import { computed, inject, ref } from 'vue'
import { i18n } from '../i18n'
import type { Frame, Spot } from './geo'
import { inFrame, spot, worldCorner } from './geo'
import type { Box } from './labels'
import { names as layOutNames, textWidth } from './labels'
import type { Marker } from './marker'
import MarkerSign from './MarkerSign.vue'
import type { Merged } from './merge'
import { isCrowd, merge, standsOut, statusOf } from './merge'
import type { PlaceLabel } from './places'
import { isTownship, layerPlaces } from './places'

/** Draws markers and the names of places, so that no name lies under a marker or under another name. */
const props = defineProps<{
  frame: Frame; em: number; markers: Marker[]; selected?: string; passive?: boolean
  /** Names keep clear of these parts of the map. */
  covered?: Box[]
  /** Places to name, besides those of the layers. */
  labels?: PlaceLabel[]
}>()
const emit = defineEmits<{ open: [Marker[]] }>()
const ofLayers = inject(layerPlaces, ref([]))

const [NAME_SIZE, NAME_PADDING, MAX_IN_TOOLTIP] = [0.85, 0.4, 12]
/** With more marks in view, people's names would hide the ground. */
const MAX_NAMED = 45
/** Up to this many urgent names are written even where they cover something. */
const MAX_FORCED = 4
/** With more untaken alerts in view, crowds are only shown. They touch the alerts, and would catch their clicks. */
const MAX_UNTAKEN = 4

const zoom = computed(() => props.frame.zoom)
const merged = computed(() => merge(props.markers, zoom.value, props.em, props.selected))
const visible = computed(() => {
  const corner = worldCorner(props.frame)
  return merged.value.map((m) => ({ ...m, at: { x: m.at.x + corner.x, y: m.at.y + corner.y } }))
    .filter(({ at }) => inFrame(props.frame, at, -props.em))
})
const isUntaken = (m: Marker) => m.kind === 'alert' && !m.hollow
function colourOf(of: Marker[]): string {
  if (of.some(isUntaken)) return 'red'
  return of.every((m) => m.colour === of[0].colour) ? of[0].colour : 'grey'
}
const isBusy = computed(() => visible.value.filter(({ of }) => of.some(isUntaken)).length > MAX_UNTAKEN)
const marks = computed(() => visible.value.map(({ at, of }) => ({
  at, all: of, first: of[0], colour: colourOf(of), tag: isBusy.value && isCrowd(of) ? 'span' : 'button',
  tooltip: of.slice(0, MAX_IN_TOOLTIP).map((m) => m.name + statusOf(m)).join('、') + (of.length > MAX_IN_TOOLTIP ? '…' : ''),
})).reverse())

const isUrgent = ({ of: [first] }: Merged) => standsOut(first) || first.kind === 'alert' || first.id === props.selected
/** A place is named once, and a person, their SOS and their camera need one name. */
function needsName(mark: Merged, places: PlaceLabel[]): boolean {
  const { at, of, name } = mark
  const isNear = ({ x, y }: Spot, ems: number) => Math.hypot(x - at.x, y - at.y) < ems * props.em
  if (isCrowd(of)) {
    return !places.some((p) =>
      !!p.text && (name.includes(p.text) || p.text.startsWith(name)) && isNear(spot(props.frame, p.at), 6))
  }
  if (isUrgent(mark) || !['person', 'camera'].includes(of[0].kind)) return true
  return visible.value.length <= MAX_NAMED && !visible.value.slice(0, visible.value.indexOf(mark)).some((top) =>
    top.of.length === 1 && isNear(top.at, 2) && of[0].name.split(' ')[0] === top.of[0].name)
}
/** Urgent marks get their names first, then the places, then the other marks. */
const names = computed(() => {
  const { frame, em, labels = [], covered = [] } = props
  const named = [...labels.map((p) => p.text), ...visible.value.filter((m) => m.of[0].kind === 'site').map((m) => m.name)]
  const places = [...labels, ...ofLayers.value.filter((p) => !named.some((name) => name.startsWith(p.text)))]
    .filter((p) => inFrame(frame, spot(frame, p.at)))
  // A crowd's bare name would be read as the name of the ground.
  const nameOf = ({ of, name }: Merged) => (name && isCrowd(of) ? i18n.global.t('map.people_of', { name }) : name)
  const ofMark = (m: Merged, forced: boolean) => ({
    at: m.at, text: needsName(m, places) ? nameOf(m) : '', forced, wider: m.of.length > 1 ? 0.7 * em : 0,
    look: [`of-${m.of[0].kind}`, { life: m.of.some(isUntaken) || m.of[0].urgent }],
  })
  const wanted = [
    ...visible.value.filter(isUrgent).map((m, i) => ofMark(m, i < MAX_FORCED || m.of[0].id === props.selected)),
    ...places.map((p) => ({
      at: spot(frame, p.at), text: p.note ? `${p.text} ${p.note}` : p.text, bare: true,
      look: [p.tone, { township: p.note || isTownship(p.text) }],
    })),
    ...visible.value.filter((m) => !isUrgent(m)).map((m) => ofMark(m, false)),
  ].map((x) => ({ ...x, w: x.text ? (textWidth(x.text) + NAME_PADDING) * NAME_SIZE * em : 0 }))
  const boxes = layOutNames(wanted, 1.1 * em, 1.2 * em, { ...frame, covered })
  return wanted.flatMap(({ text, look }, i) => (boxes[i] ? [{ text, look, box: boxes[i] }] : [])).reverse()
})
const position = (at: { x: number; y: number }) => `left: ${Math.round(at.x)}px; top: ${Math.round(at.y)}px`
</script>

<template>
  <div class="over-map markers" :class="{ passive }">
    <span v-for="({ text, look, box }, i) in names" :key="i" class="name" :class="look" :style="position(box)">
      {{ text }}
    </span>
    <component
      :is="tag" v-for="{ tag, at, all, first, colour, tooltip } in marks" :key="first.id" data-moves tabindex="-1"
      class="spot" :class="[`of-${first.kind}`, { chosen: first.id === selected, untaken: all.some(isUntaken) }]"
      :style="position(at)" :title="tooltip" :data-testid="`mark-${first.id}`" :data-count="all.length"
      @click="emit('open', all)" @dblclick.stop
    >
      <MarkerSign
        :icon="first.icon" :colour="colour" :square="first.kind !== 'person'" :hollow="first.hollow" :age="first.age"
        :count="all.length > 1 ? all.length : 0"
      />
    </component>
  </div>
</template>

<style scoped>
.markers > * { position: absolute; }
.markers .spot {
  display: flex; min-height: 0; padding: 0; border: 0; border-radius: 1em; background: none;
  transform: translate(-50%, -50%); pointer-events: auto;
}
.passive .spot, .markers span.spot { pointer-events: none; }
.markers button:not(.of-person) { border-radius: .4em; }
.markers .untaken { box-shadow: 0 0 0 .35em var(--mark-glow); }
.chosen { outline: 3px solid var(--accent); }
.name {
  padding: 0 .2em; border-radius: .2em; background: var(--map-tag); font-size: .85em; line-height: 1.4;
  white-space: nowrap;
}
.name.of-alert { color: var(--mark-blue); } .name.of-alert, .name.of-incident, .township { font-weight: 700; }
.name.life { z-index: 1; background: var(--alarm); color: var(--alarm-ink); font-weight: 700; }
</style>
