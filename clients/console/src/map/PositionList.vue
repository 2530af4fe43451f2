<script setup lang="ts">
import { computed, nextTick, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { ofZone } from '../alerts/zone'
import { useCard } from '../card/store'
import { find } from '../record/find'
import { useRecord } from '../record/store'
import HomeSite from '../sites/HomeSite.vue'
import { useSession } from '../session/store'
import { places } from '../input/place'
import TrackPanel from '../tracks/TrackPanel.vue'
import Icon from '../ui/Icon.vue'
import { attempt } from '../ui/fault'
import LongList from '../ui/LongList.vue'
import NameList from '../ui/NameList.vue'
import UnitField from '../ui/UnitField.vue'
import { now as exactNow, span, stamp } from '../ui/time'
import UnitPictures from '../video/UnitPictures.vue'
import { put } from '../wire/http'
import type { Fix, Num, TrackPoint } from '../wire/types'
import type { Datum } from './datum'
import { datums, toWGS84 } from './datum'
import type { Place } from './geo'
import { coordinates, distance, wind } from './geo'
import LayerDialog from './LayerDialog.vue'
import { ageOf } from './marker'
import type { Point } from './store'
import { useMap } from './store'
import { ago } from './words'

/**
 * The map's points (units and alerts), with their distances from an origin.
 * `map.from` is the origin in use, `map.chosen` the one that the user set, and `map.selected` the ID of
 * the highlighted point.
 */
const map = useMap()
const record = useRecord()
const session = useSession()
const card = useCard()
const { t } = useI18n()
const layerDialogOpen = ref(false)
const trackOpen = ref(false)
const track = defineModel<TrackPoint[]>('track')
const typed = ref('')
const site = computed(() => session.site?.number ?? 0)
const error = ref('')
const list = ref<HTMLElement>()
const longList = ref<{ draw: (id: string) => void }>()
const now = computed(() => map.coarseNow)
map.follow()
/** The datum of typed coordinates. */
const datum = ref<Datum>('WGS84')

/** Names the hemispheres, so that the user can check the coordinates against what a caller has said. */
const inWords = (p: Place) => t('plot.place', {
  lat: `${t(p.lat < 0 ? 'plot.south' : 'plot.northern')} ${Math.abs(p.lat).toFixed(5)}°`,
  lon: `${t(p.lon < 0 ? 'plot.west' : 'plot.east')} ${Math.abs(p.lon).toFixed(5)}°`,
})
/** The typed coordinates in the other order, if that is possible too. */
const swapped = ref<Place>()
function setOrigin(at: Place): void { map.chosen = { at, name: inWords(at) } }
function swap(): void { const at = swapped.value!; swapped.value = map.chosen?.at; setOrigin(at) }
const named = computed(() => map.points.map((p) => ({ number: p.unit, name: p.name, p })))
/** Sets the origin from the typed text: coordinates, or the name or number of something on the map. */
function setTypedOrigin(): void {
  const [at, other] = places(typed.value).map((p) => toWGS84(p, datum.value))
  const matches = at ? [] : find(named.value, typed.value, site.value)
  const unitCount = new Set(matches.map((f) => f.number)).size // a unit with an alert has two points: the alert comes first
  const found = unitCount === 1 ? matches[0].p : undefined
  if (!typed.value.trim() || at || found) error.value = ''
  else error.value = unitCount ? t('journal.several', { n: unitCount }) : t('plot.not_found')
  swapped.value = other
  if (at) setOrigin(at)
  else if (found) map.chosen = { id: found.id, at: found.at, name: found.name }
  if (at || found) map.region = [map.chosen!.at]
  if (!error.value) typed.value = ''
}
const unit = ref<Num>()
/**
 * The origin (`map.chosen`), if it is bare coordinates and not a unit or alert. A dispatcher may put a unit
 * there.
 */
const pickedPlace = computed(() =>
  (map.chosen && !map.chosen.id && session.has('talk_anywhere') ? map.chosen.at : undefined))
/** Records a location that a unit has reported by radio. With `at: 0`, the server sets the time. */
async function saveFix(): Promise<void> {
  const at = pickedPlace.value
  const n = unit.value
  if (!n || !at) return
  const saved = await attempt(async () => {
    record.fixes.set(n, await put<Fix>(`/units/${n}/fix`, { unit: n, lat: at.lat, lon: at.lon, at: 0 }))
  })
  if (!saved) return
  unit.value = undefined
  map.chosen = undefined
  map.selected = `u${n}` // the ID of the unit's point
}
const measureFrom = (p: Point) => { map.chosen = { id: p.id, at: p.at, name: p.name } }
/**
 * A point's direction from the origin, as a compass point and in degrees. `way` is its distance and bearing.
 */
const heading = (p: Point) => (p.way && p.way.metres >= 1 ? bearingText(p.way.bearing) : '')
function bearingText(bearing: number): string {
  const compassPoint = t(`plot.wind.w${wind(bearing)}`)
  const degrees = String(Math.round(bearing) % 360).padStart(3, '0')
  return `${compassPoint} ${degrees}°`
}
/** A call for help counts the seconds, as its row in the queue does. */
function ageText({ alert, time }: Point): string {
  if (!alert || ofZone(alert)) return ago(now.value - time)
  const age = span(exactNow.value - time)
  return alert.carries ? age : t('plot.alerted', { t: age })
}
function moveFocus(e: KeyboardEvent): void {
  if (e.key !== 'ArrowDown' && e.key !== 'ArrowUp') return
  const direction = e.key === 'ArrowDown' ? 1 : -1
  const rows = [...(list.value?.querySelectorAll<HTMLElement>('.line') ?? [])]
  const at = rows.indexOf(document.activeElement as HTMLElement)
  if (at < 0) return
  e.preventDefault()
  rows[at + direction]?.focus()
}
function toggle(p: Point): void { if (map.selected === p.id) map.selected = ''; else map.show([p.at], p.id) }
watch(() => map.selected, async (id) => {
  await nextTick()
  longList.value?.draw(id) // the list draws only the rows in view
  await nextTick()
  list.value?.querySelector(`[data-point="${id}"]`)?.scrollIntoView({ block: 'nearest' })
}, { immediate: true })
defineExpose({ measureAt: (at: Place) => { swapped.value = undefined; setOrigin(at) } })
</script>

<template>
  <section class="positions" data-testid="plot-page">
    <header class="row">
      <h2 class="grow">{{ $t('plot.title') }} <small class="num">{{ map.points.length }}</small></h2>
      <button class="small" data-testid="track-open" @click="trackOpen = !trackOpen">
        {{ $t(trackOpen ? 'tracks.close' : 'tracks.title') }}
      </button>
      <button class="small" data-testid="layers-open" @click="layerDialogOpen = true">
        {{ $t('layers.title') }} {{ record.layers.size || '' }}
      </button>
    </header>
    <TrackPanel v-if="trackOpen" v-model="track" />
    <form v-else class="from" @submit.prevent="setTypedOrigin">
      <p>
        <span class="dim">{{ $t('plot.from') }}</span> <b data-testid="plot-from">{{ map.from?.name
          ?? $t('plot.nowhere') }}</b> <button
          v-if="map.chosen" type="button" class="plain small" :aria-label="$t('ui.remove')"
          @click="map.chosen = swapped = undefined"
        >✕</button> <button
          v-if="swapped && map.chosen && !map.chosen.id" type="button" class="small"
          data-testid="plot-swap" @click="swap"
        >
          {{ $t('plot.swap', { place: inWords(swapped) }) }}
        </button>
      </p>
      <div class="row">
        <input v-model="typed" class="grow" list="plot-names" :placeholder="$t('plot.from_hint')" data-testid="plot-origin" @input="error = ''" />
        <button>{{ $t('plot.measure') }}</button>
      </div>
      <select v-model="datum" :aria-label="$t('layers.datum')">
        <option v-for="d in datums" :key="d" :value="d">{{ $t(`map.datum.${d}`) }}</option>
      </select>
      <NameList id="plot-names" :typed="typed" :rows="named" :value="(p) => p.name" />
      <small :class="error ? 'bad' : 'dim'">{{ error || $t('plot.how') }}</small>
    </form>
    <form v-if="pickedPlace" class="row enter" @submit.prevent="saveFix">
      <UnitField v-model="unit" class="grow" :placeholder="$t('plot.is_here')" data-testid="plot-who" />
      <button data-testid="plot-enter" :disabled="!unit">{{ $t('plot.enter') }}</button>
    </form>
    <div ref="list" class="scroll grow" @keydown="moveFocus">
      <LongList ref="longList" v-slot="{ row: p }" :rows="map.points" :by="(p) => p.id" :height="52">
        <article
          :class="{ on: map.selected === p.id, alert: p.alert?.state === 'raised' }" :data-point="p.id"
          :data-testid="`point-${p.id}`"
        >
          <button class="line plain" :aria-expanded="map.selected === p.id" @click="toggle(p)">
            <b class="ellipsis"><Icon v-if="p.alert" name="siren" /> {{ p.name }} <HomeSite :number="p.unit" /></b>
            <b class="far">{{ p.way ? distance(p.way.metres) : '' }}</b>
            <span class="age" :class="p.alert ? 'dim' : ageOf(now - p.time)">
              {{ ageText(p) }}
            </span>
            <span class="dim far">{{ heading(p) }}</span>
          </button>
          <div v-if="map.selected === p.id" class="more">
            <UnitPictures :unit="p.unit" />
            <p>
              {{ coordinates(p.at) }}<template v-if="p.fix?.accuracy_m"> ± {{ distance(p.fix.accuracy_m) }}</template> · {{ stamp(p.time) }}<template
                v-if="p.fix?.exercise"
              > · {{ $t('exercise.mark', { name: p.fix.exercise }) }}</template>
              <template v-if="p.alert?.text"> · {{ p.alert.text }}</template>
            </p>
            <div class="row">
              <button class="small" data-testid="measure-here" @click="measureFrom(p)">{{ $t('plot.measure_here') }}</button>
              <button class="small primary" @click="card.open(p.unit)">{{ $t('people.reach') }}</button>
            </div>
          </div>
        </article>
      </LongList>
      <p v-if="!map.points.length" class="empty">{{ $t('plot.none') }}</p>
    </div>
    <LayerDialog v-if="layerDialogOpen" @close="layerDialogOpen = false" />
  </section>
</template>

<style scoped>
.positions { flex: 1; display: flex; flex-direction: column; gap: .5rem; min-height: 0; padding: .7rem; }
.from { display: grid; grid-template-columns: minmax(0, 1fr); gap: .3rem; border-bottom: 1px solid var(--line); padding-bottom: .5rem; }
.from p { margin: 0; font-size: 1.05rem; } .from input { min-width: 0; }
.enter { flex-wrap: nowrap; } .enter input { min-width: 0; } .enter { border-bottom: 1px solid var(--line); padding-bottom: .5rem; }
article { border-bottom: 1px solid var(--line); } article.on { background: var(--on); } article.alert { background: var(--bad-bg); }
.line {
  display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: 0 .5rem; width: 100%; text-align: left; border-radius: 0; padding: .3rem .4rem;
  font-size: 1.05rem;
}
.far { text-align: right; } .line span { font-size: .92rem; }
.fresh { color: var(--talk); } .old { color: var(--wait); } .past { color: var(--dim); } .more { padding: 0 .4rem .5rem; font-size: .92rem; }
.more p { margin: 0 0 .3rem; }
</style>
