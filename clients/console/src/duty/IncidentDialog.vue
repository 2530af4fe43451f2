<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import Icon from '../ui/Icon.vue'
import { markedTitle } from '../plans/marked'
import { useRecord } from '../record/store'
import { useReports } from '../reports/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../ui/NumberPicker.vue'
import { saveTable } from '../ui/table'
import { now, span, stamp } from '../ui/time'
import type { ID, Incident, IncidentInfo, Num } from '../wire/types'
import EntryLine from './EntryLine.vue'
import type { Line } from './lines'
import { linesOf, rowsOf } from './lines'
import LineTable from './LineTable.vue'
import { useDuty } from './store'
import { readWhole } from './whole'

/** An incident from its report to its result. */
const props = defineProps<{ id: ID }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const duty = useDuty()
const record = useRecord()
const reports = useReports()
const session = useSession()
const info = shallowRef<IncidentInfo>()
const closing = ref(false)
const result = ref('')
const adding = ref<Num[]>()
const x = computed<Incident | undefined>(() => duty.incidents.get(props.id) ?? info.value?.incident)
const lines = computed(() => (info.value ? linesOf(info.value) : []))
const people = computed(() => (info.value?.items ?? []).filter((i) => i.kind === 'unit'))
let [loading, stale] = [false, false]
/** Changes that arrive during a load cause one more load, not one each. */
async function load(): Promise<void> {
  stale = true
  if (loading) return
  loading = true
  while (stale) {
    stale = false
    const first = !info.value
    let last: IncidentInfo | undefined
    stale = await attempt(() => readWhole(props.id, (sofar) => { last = sofar; if (first) info.value = sofar })) && stale
    info.value = last ?? info.value
  }
  loading = false
}
watch(() => duty.changes, load, { immediate: true })

const set = (q: Partial<Incident>) => attempt(() => duty.change(props.id, q))
async function finish() { if (result.value.trim() && await set({ state: 'closed', result: result.value.trim() })) closing.value = false }
const remove = (l: Line) => {
  const i = info.value?.items.find((y) => y.kind === l.thing?.kind && y.key === l.thing.key)
  if (i) void attempt(() => duty.unfile(i))
}
async function addPeople() {
  for (const n of adding.value ?? []) if (!await attempt(() => duty.file(props.id, { kind: 'unit', key: String(n) }))) return
  adding.value = undefined
}
const save = () => saveTable(`${t('duty.incident')} ${x.value ? markedTitle(x.value) : ''}`, rowsOf(lines.value))
const print = () => window.print()
</script>

<template>
  <Modal :title="x ? `${$t('duty.incident')} · ${x.title}` : $t('ui.loading')" wide @close="emit('close')">
    <div v-if="x" class="col" data-testid="incident">
      <div class="row">
        <span class="chip" :class="x.state === 'open' ? 'warn' : 'good'">{{ $t(`duty.state_${x.state}`) }}</span>
        <b class="num">{{ span((x.closed || now) - x.began) }}</b>
        <span class="dim">{{ $t('duty.opened', { at: stamp(x.opened), by: record.personOf(x.by) }) }}</span>
        <span v-if="x.exercise" class="chip">{{ $t('exercise.mark', { name: x.exercise }) }}</span>
        <span class="grow"></span>
        <template v-if="duty.writes && x.state === 'open'">
          <input
            :value="x.place" :placeholder="$t('duty.place')" :aria-label="$t('duty.place')" maxlength="40" class="noprint"
            @change="($event) => set({ place: ($event.target as HTMLInputElement).value.trim() })"
          />
          <select
            :value="x.level ?? 0" :aria-label="$t('duty.level')" data-testid="incident-relevel"
            @change="($event) => set({ level: Number(($event.target as HTMLSelectElement).value) })"
          >
            <option v-for="n in [0, 4, 3, 2, 1]" :key="n" :value="n" :disabled="!n">{{ $t(`duty.level_${n}`) }}</option>
          </select>
        </template>
        <span v-else>{{ x.place }} {{ $t(`duty.level_${x.level ?? 0}`) }}</span>
      </div>
      <p v-if="x.result">
        <b>{{ $t('duty.result') }}：</b>{{ x.result }} <small class="dim">{{ record.personOf(x.closed_by) }} {{ stamp(x.closed ?? 0) }}</small>
      </p>
      <p v-if="people.length || duty.writes" class="row people">
        <b>{{ $t('duty.people') }}</b>
        <span v-for="i in people" :key="i.key" class="chip">
          {{ record.nameOf(Number(i.key)) }}<button
            v-if="duty.writes" class="plain small noprint" :aria-label="$t('duty.unfile')"
            @click="attempt(() => duty.unfile(i))"
          >✕</button>
        </span>
        <button v-if="duty.writes" class="small noprint" @click="adding = adding ? undefined : []">{{ $t('duty.add_people') }}</button>
      </p>
      <div v-if="adding" class="row">
        <NumberPicker v-model="adding" class="grow" :kinds="['unit']" />
        <button class="primary" :disabled="!adding.length" @click="addPeople">{{ $t('duty.add_people') }}</button>
      </div>
      <LineTable :lines="lines" removable @remove="remove" />
      <EntryLine v-if="duty.writes" :incident="id" />
      <form v-if="closing" class="row" @submit.prevent="finish">
        <label class="field grow">
          <span>{{ $t('duty.result') }}</span>
          <textarea v-model="result" autofocus rows="2" maxlength="2000" data-testid="incident-result" :placeholder="$t('duty.result_hint')"></textarea>
        </label>
        <button class="primary" data-testid="incident-finish" :disabled="!result.trim()">{{ $t('duty.close') }}</button>
      </form>
    </div>
    <template #actions>
      <template v-if="x && duty.writes">
        <button
          v-if="x.state === 'open' && session.position" :class="{ on: x === duty.current }" :aria-pressed="x === duty.current" data-testid="incident-work"
          :title="$t('duty.work_hint')" @click="attempt(() => duty.workOn(x === duty.current ? undefined : id))"
        >
          {{ $t(x === duty.current ? 'duty.working' : 'duty.work') }}
        </button>
        <span class="grow"></span>
        <button v-if="x.state === 'open' && !closing" class="danger" data-testid="incident-close" @click="closing = true">{{ $t('duty.close') }}</button>
        <button v-if="x.state === 'closed'" @click="set({ state: 'open' })">{{ $t('duty.reopen') }}</button>
      </template>
      <button data-testid="incident-reports" @click="reports.open(id); emit('close')">{{ $t('reports.title') }}</button>
      <button data-testid="incident-table" @click="save"><Icon name="down" /> {{ $t('duty.table') }}</button>
      <button @click="print"><Icon name="print" /> {{ $t('ui.print') }}</button>
    </template>
  </Modal>
</template>

<style scoped>.people { gap: .4rem; margin: .2rem 0; } .people .chip button { min-height: 0; padding: 0 .2rem; } form { align-items: flex-end; }</style>
