<script setup lang="ts">
import { computed, nextTick, onUnmounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import CallButton from '../people/CallButton.vue'
import { useMessages } from '../messages/store'
import { find } from '../record/find'
import { useRecord } from '../record/store'
import HomeSite from '../sites/HomeSite.vue'
import { useSession } from '../session/store'
import { places } from '../input/place'
import Icon from '../ui/Icon.vue'
import { attempt } from '../ui/fault'
import LongList from '../ui/LongList.vue'
import NameList from '../ui/NameList.vue'
import UnitField from '../ui/UnitField.vue'
import { span, stamp } from '../ui/time'
import { go } from '../ui/view'
import UnitPictures from '../video/UnitPictures.vue'
import { put } from '../wire/http'
import type { Fix, Num } from '../wire/types'
import type { Place } from './geo'
import { distance, wind } from './geo'
import LayerDialog from './LayerDialog.vue'
import PlotView from './PlotView.vue'
import type { Point } from './store'
import { ageOf, usePlot } from './store'

/**
 * The map page: the map, and a list of points (units and alerts) with their distances from an origin.
 * `plot.from` is the origin in use, `plot.chosen` the one that the user set, and `plot.selected` the ID of
 * the highlighted point.
 */
const plot = usePlot()
const record = useRecord()
const session = useSession()
const messages = useMessages()
const { t } = useI18n()
const layerDialogOpen = ref(false)
const typed = ref('')
const site = computed(() => session.site?.number ?? 0)
const error = ref('')
const list = ref<HTMLElement>()
const longList = ref<{ draw: (id: string) => void }>()
const now = computed(() => plot.minute) // the time in ms, in steps of 10 s
const stopUpdates = plot.follow()
onUnmounted(stopUpdates)

const coordinates = (p: Place) => `${p.lat.toFixed(5)}, ${p.lon.toFixed(5)}`
/** Names the hemispheres, so that the user can check the coordinates against what a caller has said. */
const inWords = (p: Place) => t('plot.place', {
  lat: `${t(p.lat < 0 ? 'plot.south' : 'plot.northern')} ${Math.abs(p.lat).toFixed(5)}°`,
  lon: `${t(p.lon < 0 ? 'plot.west' : 'plot.east')} ${Math.abs(p.lon).toFixed(5)}°`,
})
/** The typed coordinates in the other order, if that is possible too. */
const swapped = ref<Place>()
function setOrigin(at: Place): void { plot.chosen = { at, name: inWords(at) } }
function swap(): void { const at = swapped.value!; swapped.value = plot.chosen?.at; setOrigin(at) }
const named = computed(() => plot.points.map((p) => ({ number: p.unit, name: p.name, p })))
/** Sets the origin from the typed text: coordinates, or the name or number of something on the map. */
function setTypedOrigin(): void {
  const [at, other] = places(typed.value)
  const matches = at ? [] : find(named.value, typed.value, site.value)
  const unitCount = new Set(matches.map((f) => f.number)).size // a unit with an alert has two points: the alert comes first
  const found = unitCount === 1 ? matches[0].p : undefined
  if (!typed.value.trim() || at || found) error.value = ''
  else error.value = unitCount ? t('journal.several', { n: unitCount }) : t('plot.not_found')
  swapped.value = other
  if (at) setOrigin(at)
  else if (found) plot.chosen = { id: found.id, at: found.at, name: found.name }
  if (!error.value) typed.value = ''
}
const unit = ref<Num>()
/**
 * The origin (`plot.chosen`), if it is bare coordinates and not a unit or alert. A dispatcher may put a unit
 * there.
 */
const pickedPlace = computed(() => (plot.chosen && !plot.chosen.id && session.has('talk_anywhere') ? plot.chosen.at : undefined))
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
  plot.chosen = undefined
  plot.selected = `u${n}` // the ID of the unit's point
}
const measureFrom = (p: Point) => { plot.chosen = { id: p.id, at: p.at, name: p.name } }
function ago(p: Point): string {
  const ms = Math.max(0, now.value - p.time)
  if (ms < 90e3) return t('plot.now')
  if (ms < 3600e3) return t('plot.minutes', { n: Math.round(ms / 60e3) })
  if (ms < 48 * 3600e3) return t('plot.hours', { n: Math.floor(ms / 3600e3) })
  return t('plot.days', { n: Math.floor(ms / 86400e3) })
}
/**
 * A point's direction from the origin, as a compass point and in degrees. `way` is its distance and bearing.
 */
const heading = (p: Point) => (p.way && p.way.metres >= 1 ? bearingText(p.way.bearing) : '')
function bearingText(bearing: number): string {
  const compassPoint = t(`plot.wind.w${wind(bearing)}`)
  const degrees = String(Math.round(bearing) % 360).padStart(3, '0')
  return `${compassPoint} ${degrees}°`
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
function write(p: Point): void { messages.writeTo(p.unit); go('messages') }
watch(() => plot.selected, async (id) => {
  await nextTick()
  longList.value?.draw(id) // the list draws only the rows in view
  await nextTick()
  list.value?.querySelector(`[data-point="${id}"]`)?.scrollIntoView({ block: 'nearest' })
}, { immediate: true })
</script>

<template>
  <div class="page two" data-testid="plot-page">
    <PlotView @select="plot.selected = $event.id" @measure="($event) => { swapped = undefined; setOrigin($event) }" />
    <aside class="panel side">
      <header class="row">
        <h2 class="grow">{{ $t('plot.title') }} <small class="num">{{ plot.points.length }}</small></h2>
        <button class="small" data-testid="layers-open" @click="layerDialogOpen = true">
          {{ $t('layers.title') }}<template v-if="record.layers.size"> {{ record.layers.size }}</template>
        </button>
      </header>
      <form class="from" @submit.prevent="setTypedOrigin">
        <p>
          <span class="dim">{{ $t('plot.from') }}</span> <b data-testid="plot-from">{{ plot.from?.name
            ?? $t('plot.nowhere') }}</b> <button
            v-if="plot.chosen" type="button" class="plain small" :aria-label="$t('ui.remove')"
            @click="plot.chosen = swapped = undefined"
          >✕</button> <button
            v-if="swapped && plot.chosen && !plot.chosen.id" type="button" class="small"
            data-testid="plot-swap" @click="swap"
          >
            {{ $t('plot.swap', { place: inWords(swapped) }) }}
          </button>
        </p>
        <div class="row">
          <input v-model="typed" class="grow" list="plot-names" :placeholder="$t('plot.from_hint')" data-testid="plot-origin" @input="error = ''" />
          <button>{{ $t('plot.measure') }}</button>
        </div>
        <NameList id="plot-names" :typed="typed" :rows="named" :value="(p) => p.name" />
        <small :class="error ? 'bad' : 'dim'">{{ error || $t('plot.how') }}</small>
      </form>
      <form v-if="pickedPlace" class="row enter" @submit.prevent="saveFix">
        <UnitField v-model="unit" class="grow" :placeholder="$t('plot.is_here')" data-testid="plot-who" />
        <button data-testid="plot-enter" :disabled="!unit">{{ $t('plot.enter') }}</button>
      </form>
      <div ref="list" class="scroll grow" @keydown="moveFocus">
        <LongList ref="longList" v-slot="{ row: p }" :rows="plot.points" :by="(p) => p.id" :height="52">
          <article :class="{ on: plot.selected === p.id, alert: p.alert }" :data-point="p.id" :data-testid="`point-${p.id}`">
            <button class="line plain" :aria-expanded="plot.selected === p.id" @click="plot.selected = plot.selected === p.id ? '' : p.id">
              <b class="ellipsis"><Icon v-if="p.alert" name="siren" /> {{ p.name }} <HomeSite :number="p.unit" /></b>
              <b class="far">{{ p.way ? distance(p.way.metres) : '' }}</b>
              <span class="age" :class="p.alert ? 'bad' : ageOf(now - p.time)">{{ p.alert ? $t('plot.alerted', { t: span(now - p.time) }) : ago(p) }}</span>
              <span class="dim far">{{ heading(p) }}</span>
            </button>
            <div v-if="plot.selected === p.id" class="more">
              <UnitPictures :unit="p.unit" />
              <p>
                {{ coordinates(p.at) }}<template v-if="p.fix?.accuracy_m"> ± {{ distance(p.fix.accuracy_m) }}</template> · {{ stamp(p.time) }}<template
                  v-if="p.fix?.exercise"
                > · {{ $t('exercise.mark', { name: p.fix.exercise }) }}</template>
                <template v-if="p.alert?.text"> · {{ p.alert.text }}</template>
              </p>
              <div class="row">
                <button class="small" data-testid="measure-here" @click="measureFrom(p)">{{ $t('plot.measure_here') }}</button>
                <CallButton v-if="p.unit !== session.unit" :unit="p.unit" small>
                  <Icon name="phone" /> {{ $t('calls.private') }}
                </CallButton>
                <button v-if="p.unit !== session.unit" class="small" @click="write(p)"><Icon name="mail" /> {{ $t('nav.messages') }}</button>
              </div>
            </div>
          </article>
        </LongList>
        <p v-if="!plot.points.length" class="empty">{{ $t('plot.none') }}</p>
      </div>
    </aside>
    <LayerDialog v-if="layerDialogOpen" @close="layerDialogOpen = false" />
  </div>
</template>

<style scoped>
.two { display: grid; grid-template-columns: minmax(0, 1fr) minmax(19rem, 24%); grid-template-rows: minmax(0, 1fr); }
.side { display: flex; flex-direction: column; gap: .5rem; min-height: 0; padding: .7rem; }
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
