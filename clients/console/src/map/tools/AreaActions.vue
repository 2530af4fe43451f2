<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useCard } from '../../card/store'
import { cutOffFrom } from '../../groups/cutoff'
import { useLeftOut } from '../../groups/leftout'
import { aimWhenMade, muster } from '../../groups/muster'
import { callable, nameUncallable } from '../../groups/uncallable'
import { useOpenOrders } from '../../groups/unrecorded'
import { usePartners } from '../../partners/store'
import { usePeople } from '../../people/store'
import EndExercise from '../../plans/EndExercise.vue'
import { useSession } from '../../session/store'
import { isElsewhere } from '../../sites/person'
import { ask } from '../../ui/ask'
import { useDraft } from '../../ui/draft'
import DraftNote from '../../ui/DraftNote.vue'
import { attempt, explain } from '../../ui/fault'
import Icon from '../../ui/Icon.vue'
import { toast } from '../../ui/toast'
import { go } from '../../ui/view'
import CallListDialog from '../../warnings/CallListDialog.vue'
import { blank } from '../../warnings/form'
import type { Shapes } from '../../warnings/shapes'
import { extent } from '../../warnings/shapes'
import { useWarnings } from '../../warnings/store'
import { put } from '../../wire/http'
import type { AnnotationShape, ID, Num } from '../../wire/types'
import { around } from '../geo'
import { ageOf } from '../marker'
import { lastPart } from '../places'
import { useMap } from '../store'
import { contains, outlineOf } from './area'
import { useVillagers } from './villagers'

/** Acts on everybody whose last location lies in an area, also on those whom the legend hides. */
const props = defineProps<{ area: Shapes }>()
const emit = defineEmits<{ done: [] }>()
const [map, people, session, card] = [useMap(), usePeople(), useSession(), useCard()]
const { t } = useI18n()
const [FIRST_NAMES, MORE_NAMES] = [4, 100]
const named = ref(FIRST_NAMES)

const inside = computed(() => map.units
  .filter((p) => p.unit !== session.unit && contains(props.area, p.at) && people.orgOnMap(p.unit) !== undefined)
  .sort((a, b) => Number(people.online.has(b.unit)) - Number(people.online.has(a.unit))))
const located = computed(() => inside.value.map((p) => p.unit))
const { neighbours, villages, otherUnplaced } = useVillagers(() => located.value)
const unticked = reactive(new Set<Num>())
const units = computed(() => [...located.value, ...neighbours.value.map((p) => p.number).filter((n) => !unticked.has(n))])
const online = computed(() => located.value.filter((unit) => people.online.has(unit)).length)
const elsewhere = computed(() => located.value.filter((unit) => isElsewhere(unit) && !people.online.has(unit)).length)
const outdated = computed(() => inside.value.filter((p) => ageOf(map.coarseNow - p.time) === 'past').length)
const partners = usePartners()
const guests = computed(() => partners.places
  .map(({ name, locations, alerts }) => {
    const all = [...locations, ...alerts.flatMap((a) => (a.point ? [{ ...a.point, id: a.unit }] : []))]
    return { name, n: new Set(all.filter((at) => contains(props.area, at)).map((x) => x.id)).size }
  }).filter((p) => p.n))

async function placeName(): Promise<string> {
  const landmark = await map.landmarkOf(around(extent(props.area), 1, 1).centre)
  return landmark ? t('map.area.near', { name: landmark.text }) : ''
}
const areaName = async () => villages.value || await placeName()
  || t('map.nearest.and', { name: inside.value[0]?.name, n: units.value.length })
const group = async (): Promise<Num> => muster(await areaName(), units.value)
const talk = () => attempt(() => aimWhenMade(group()))
const write = () => attempt(async () => card.write(await group()))
const toCall = ref<Num[]>()
function call(): void {
  toCall.value = units.value.filter(callable)
  nameUncallable(units.value, toCall.value)
}
async function warn(): Promise<void> {
  const warnings = useWarnings()
  if (warnings.form && !(await ask(t('map.area.drop_draft'), t('warnings.issue'), true))) return
  warnings.form = { ...blank(), ...props.area, place: await placeName() }
  go('warnings')
}

/** The words belong to this area, which stays the same while corners are added to it. */
const draftName = () => `area order ${JSON.stringify(props.area.polygons[0]?.[0] ?? props.area.circles[0])}`
const [orderText, draft] = useDraft(draftName, () => t('order.text'))
const ordering = ref(false)
const failure = ref('')
/** The area stays on every map as the annotation with the order's ID, which the server marks at the call-off. */
async function drawArea(order: ID): Promise<void> {
  const points = outlineOf(props.area)
  const shape: AnnotationShape = { kind: 'area', points, colour: 'orange', text: t('map.area.drawn', { name: await areaName() }) }
  await put(`/annotations/${order}`, shape).catch((err) => toast(t('map.area.not_drawn', { why: explain(err) }), 'warn'))
}
async function order(text: string): Promise<Num> {
  const number = await group()
  void drawArea(await useLeftOut().giveOrder([number], text))
  return number
}
const evacuate = () => attempt(async () => {
  try { await aimWhenMade(order(orderText.value.trim())) } catch (err) {
    failure.value = t('map.area.not_ordered', { why: explain(err) })
    throw err
  }
  draft.clear()
  emit('done')
  go('dispatch')
  await useOpenOrders().refresh()
})
</script>

<template>
  <p data-testid="area-count" :data-count="located.length">
    <b>{{ $t('map.area.count', { n: located.length, online }) }}</b>
    <span v-if="elsewhere"> · {{ $t('map.area.elsewhere', { n: elsewhere }) }}</span>
    <span v-if="outdated" class="warn"> · {{ $t('map.area.outdated', { n: outdated }) }}</span>
  </p>
  <div v-if="located.length" class="scroll names">
    <button
      v-for="p in inside.slice(0, named)" :key="p.unit" class="link" :class="{ good: people.online.has(p.unit) }"
      @click="card.open(p.unit)"
    >
      {{ p.name }}
    </button>
    <button v-if="located.length > named" class="link dim" @click="named += MORE_NAMES">
      {{ $t('order.more', { n: located.length - named }) }}
    </button>
  </div>
  <template v-if="neighbours.length">
    <b>{{ $t('map.area.neighbours', neighbours.length) }}</b>
    <div class="scroll neighbours" data-testid="area-neighbours">
      <label v-for="p in neighbours" :key="p.number" class="inline">
        <input
          type="checkbox" :checked="!unticked.has(p.number)"
          @change="unticked.delete(p.number) || unticked.add(p.number)"
        />
        {{ p.name }} <small class="dim">{{ lastPart(p.org) }}</small>
      </label>
    </div>
  </template>
  <small v-for="p in guests" :key="p.name" class="warn">{{ $t('partners.in_area', p) }}</small>
  <small v-if="otherUnplaced" class="dim">{{ $t('map.area.unplaced', otherUnplaced) }}</small>
  <form v-if="ordering" class="row" @submit.prevent="evacuate">
    <p v-if="cutOffFrom(units)" class="warn" role="alert"><b>{{ cutOffFrom(units) }}</b></p>
    <p v-if="session.site?.exercise" class="warn">{{ $t('exercise.order_marked') }} <EndExercise class="small" /></p>
    <b v-if="failure" class="bad" role="alert">{{ failure }}</b>
    <DraftNote :draft="draft" />
    <input v-model="orderText" maxlength="100" required :aria-label="$t('order.words')" />
    <button class="alarm-key grow" :disabled="!units.length || !orderText.trim()" data-testid="area-order">
      {{ $t('map.area.order', { n: units.length }) }}
    </button>
    <button type="button" @click="ordering = false">{{ $t('ui.cancel') }}</button>
  </form>
  <div v-else class="keypad">
    <button class="primary" :disabled="!units.length" data-testid="area-talk" @click="talk">
      <Icon name="mic" />{{ $t('card.talk') }}
    </button>
    <button :disabled="!units.length" data-testid="area-call" @click="call">
      <Icon name="phone" />{{ $t('map.area.call') }}
    </button>
    <button :disabled="!units.length" data-testid="area-write" @click="write">
      <Icon name="mail" />{{ $t('card.write') }}
    </button>
    <button data-testid="area-warn" @click="warn"><Icon name="horn" />{{ $t('nav.warnings') }}</button>
    <button class="danger" :disabled="!units.length" data-testid="area-evacuate" @click="ordering = true">
      <Icon name="exit" />{{ $t('folders.order') }}
    </button>
  </div>
  <CallListDialog v-if="toCall" :units="toCall" @close="toCall = undefined" />
</template>

<style scoped>
.names {
  flex: none; display: flex; flex-wrap: wrap; gap: 0 var(--space-2); max-height: 6rem; font-size: var(--type-small);
}
.names button { height: 1.5rem; } .names .good { color: var(--talk); }
.neighbours { display: grid; gap: var(--space-1); min-height: 1.5rem; max-height: 10rem; }
form input { width: 100%; } form button { white-space: normal; }
.keypad { flex-wrap: wrap; } .keypad > button { flex-basis: 30%; }
</style>
