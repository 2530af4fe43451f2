<script setup lang="ts">
import { computed } from 'vue'
import { marked } from '../plans/marked'
import type { Frame } from './geo'
import { clusters, inFrame, median, mercator, worldCorner, worldPixels } from './geo'
import type { Box } from './labels'
import { names as layOutNames, textWidth } from './labels'
import type { Marker } from './marker'
import { markerKinds } from './marker'
import MarkerSign from './MarkerSign.vue'

/** Draws markers. Close ones of one kind merge into a count, so an SOS never hides in a crowd. */
const props = defineProps<{
  frame: Frame; em: number; markers: Marker[]; selected?: string; passive?: boolean
  /** Names keep clear of these parts of the map. */
  covered?: Box[]
}>()
const emit = defineEmits<{ open: [Marker[]] }>()

/** How close markers may come, in em. Crowds get more room, so that the ground shows between them. */
const spacing = (count: number) => (count > 100 ? 3.6 : 2.6)
const [NAME_SIZE, NAME_PADDING] = [0.85, 0.4]
const [MAX_NAME, MAX_IN_TOOLTIP] = [16, 12]
/** With more marks in view, people's names would hide the ground. */
const MAX_NAMED = 45

/** A count stands where most of its markers are. */
function middleOf(markers: Marker[], worldSize: number) {
  const { x, y } = mercator(median(markers.map((m) => m.at)))
  return { x: x * worldSize, y: y * worldSize }
}

/** Sites that are cut off, and people who need support, don't hide among the others. */
const standsOut = (m: Marker) => (m.kind === 'site' ? !!m.hollow : !!m.urgent)
/** The heaviest of a count gives it its name, so an exercise never names a real call for help. */
const weightOf = (m: Marker) =>
  Number(!m.name.startsWith(marked({ exercise: '-' }, ''))) * 4 + Number(!m.hollow) * 2 + Number(m.age === 'fresh')
const statusOf = (m: Marker) => (m.status ? ` ${m.status}` : '')

const zoom = computed(() => props.frame.zoom)
/** In pixels of the whole world, so that moving the map merges nothing anew. The topmost come first. */
const merged = computed(() => {
  const [size, selected] = [worldPixels(zoom.value), props.selected]
  const merge = (list: Marker[]) => clusters(list.map((m) => {
    const { x, y } = mercator(m.at)
    return { at: { x: x * size, y: y * size }, weight: weightOf(m), of: m }
  }), spacing(list.length) * props.em).map(({ of }) => ({ of, at: middleOf(of, size) }))
  return [...markerKinds].reverse().flatMap((kind) => {
    const all = props.markers.filter((m) => m.kind === kind)
    const rest = all.filter((m) => m.id !== selected)
    const groups = [rest.filter(standsOut), rest.filter((m) => !standsOut(m))]
    return [all.filter((m) => m.id === selected), ...groups].flatMap((list) => merge(list))
  })
})

function nameOf([first, ...more]: Marker[], crowded: boolean): string {
  if (first.kind === 'person' && first.id !== props.selected && !first.urgent && (more.length || crowded)) return ''
  return first.name.slice(0, MAX_NAME) + (more.length || first.name.length > MAX_NAME ? '…' : '') + statusOf(first)
}
const marks = computed(() => {
  const corner = worldCorner(props.frame)
  const visible = merged.value.map(({ at, of }) => ({ at: { x: at.x + corner.x, y: at.y + corner.y }, of }))
    .filter(({ at }) => inFrame(props.frame, at, -props.em))
  const names = visible.map(({ at, of }, i) => {
    // A person, their SOS and their camera are at one place, and need one name.
    const repeated = visible.slice(0, Math.min(i, MAX_NAMED)).some((top) => top.of.length === 1
      && Math.hypot(top.at.x - at.x, top.at.y - at.y) < 2 * props.em && of[0].name.split(' ')[0] === top.of[0].name)
    return repeated && ['person', 'camera'].includes(of[0].kind) ? '' : nameOf(of, visible.length > MAX_NAMED)
  })
  const few = visible.filter(({ of }) => standsOut(of[0])).length <= MAX_NAMED
  const wanted = visible.map(({ at, of: [first] }, i) => ({
    at, w: names[i] ? (textWidth(names[i]) + NAME_PADDING) * NAME_SIZE * props.em : 0,
    forced: (standsOut(first) && few) || ['alert', 'incident'].includes(first.kind) || first.id === props.selected,
  }))
  const boxes = layOutNames(wanted, 1.1 * props.em, 1.2 * props.em, { ...props.frame, covered: props.covered ?? [] })
  return visible.map(({ at, of }, i) => {
    const first = of[0]
    return {
      at, all: of, first, name: names[i], box: boxes[i],
      colour: of.every((m) => m.colour === first.colour) ? first.colour : 'grey',
      tooltip: of.slice(0, MAX_IN_TOOLTIP).map((m) => m.name + statusOf(m)).join('、')
        + (of.length > MAX_IN_TOOLTIP ? '…' : ''),
    }
  }).reverse()
})
const position = (at: { x: number; y: number }) => `left: ${Math.round(at.x)}px; top: ${Math.round(at.y)}px`
</script>

<template>
  <div class="over-map markers" :class="{ passive }">
    <template v-for="{ at, all, first, name, box, colour, tooltip } in marks" :key="first.id">
      <button
        data-moves tabindex="-1" :class="[`of-${first.kind}`, { chosen: first.id === selected }]" :style="position(at)"
        :title="tooltip" :data-testid="`mark-${first.id}`" :data-count="all.length" @click="emit('open', all)"
        @dblclick.stop
      >
        <MarkerSign
          :icon="first.icon" :colour="colour" :square="first.kind !== 'person'" :hollow="first.hollow" :age="first.age"
          :count="all.length > 1 ? all.length : 0"
        />
      </button>
      <span
        v-if="box" class="name" :class="[`of-${first.kind}`, { needy: first.urgent }]" :style="position(box)"
      >{{ name }}</span>
    </template>
  </div>
</template>

<style scoped>
.markers > * { position: absolute; }
.markers button {
  display: flex; min-height: 0; padding: 0; border: 0; border-radius: 1em; background: none;
  transform: translate(-50%, -50%); pointer-events: auto;
}
.passive button { pointer-events: none; }
.markers button:not(.of-person) { border-radius: .4em; }
.markers button.of-alert { font-size: 1.25em; box-shadow: 0 0 0 .4em var(--mark-glow); }
.chosen { outline: 3px solid var(--accent); }
.name {
  padding: 0 .2em; border-radius: .2em; background: var(--map-tag); font-size: .85em; line-height: 1.4;
  white-space: nowrap;
}
.name.of-alert, .name.needy { background: var(--alarm); color: var(--alarm-ink); font-weight: 700; }
.name.of-incident { background: var(--wait-bg); font-weight: 700; }
</style>
