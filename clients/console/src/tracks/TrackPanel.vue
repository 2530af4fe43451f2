<script setup lang="ts">
import { computed, onBeforeUnmount, ref, watch } from 'vue'
import { useMap } from '../map/store'
import { useRecord } from '../record/store'
import DateField from '../ui/DateField.vue'
import { attempt } from '../ui/fault'
import { fromField, now, stamp, toField } from '../ui/time'
import UnitField from '../ui/UnitField.vue'
import { all, query } from '../wire/http'
import type { Num, TrackPoint } from '../wire/types'
import { gapsOf } from './gaps'

/** Loads the track of a chosen unit and span, and lists its gaps. */
const points = defineModel<TrackPoint[] | undefined>()
const MOST_POINTS = 20_000
const [map, record] = [useMap(), useRecord()]
const unit = ref<Num>()
const [from, to] = [ref(toField(now.value - 6 * 3600e3)), ref('')]
const backwards = computed(() => !!to.value && to.value <= from.value)
const name = computed(() => (unit.value ? record.nameOf(unit.value) : ''))

/** Counts the choices, so that a late answer isn't shown under another name. */
let choice = 0
function clear(): void { choice++; points.value = undefined }
watch([unit, from, to], clear, { flush: 'sync' })
onBeforeUnmount(clear)

const load = () => attempt(async () => {
  if (!unit.value || backwards.value) return
  const asked = ++choice
  const span = query({ unit: unit.value, from: fromField(from.value), to: fromField(to.value), limit: 1000 })
  const found = await all<TrackPoint>(`/tracks${span}`, MOST_POINTS)
  if (asked !== choice) return
  points.value = found
  if (found.length) map.region = found
})
watch(() => map.selected, (id) => {
  const selected = map.points.find((p) => p.id === id)
  if (!selected) return
  unit.value = selected.unit
  void load()
}, { immediate: true })
</script>

<template>
  <form class="track-panel" @submit.prevent="load">
    <UnitField v-model="unit" required :aria-label="$t('tracks.whom')" :placeholder="$t('tracks.whom')" />
    <label class="row">{{ $t('tracks.from') }} <DateField v-model="from" required /></label>
    <label class="row">{{ $t('tracks.to') }} <DateField v-model="to" /> {{ to ? '' : $t('tracks.now') }}</label>
    <small v-if="backwards" class="bad">{{ $t('tracks.backwards') }}</small>
    <button :disabled="!unit || backwards">{{ $t('tracks.show') }}</button>
    <template v-if="points">
      <b role="status">{{ $t(points.length ? 'tracks.found' : 'tracks.none', { name, n: points.length }) }}</b>
      <small v-if="points.length >= MOST_POINTS" class="bad">
        {{ $t('tracks.cut', { at: stamp(points[points.length - 1].at) }) }}
      </small>
      <div class="scroll gaps">
        <button v-for="[a, b] in gapsOf(points)" :key="b.at" type="button" class="plain small" @click="map.region = [a, b]">
          {{ $t('tracks.gap', { from: stamp(a.at), to: stamp(b.at) }) }}
        </button>
      </div>
      <small class="dim">{{ $t('tracks.elsewhere') }}</small>
    </template>
  </form>
</template>

<style scoped>
.track-panel {
  display: grid; grid-template-columns: minmax(0, 1fr); gap: .3rem; padding-bottom: .5rem;
  border-bottom: 1px solid var(--line);
}
.gaps { max-height: 6rem; }
.gaps button { display: block; color: var(--mark-orange); }
</style>
