<script setup lang="ts">
import { computed, onUnmounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import EntryLine from '../duty/EntryLine.vue'
import type { Line } from '../duty/lines'
import { kindName, linesOf, rowsOf } from '../duty/lines'
import LineTable from '../duty/LineTable.vue'
import { useDuty } from '../duty/store'
import type { Happenings } from '../duty/lines'
import { markedTitle } from '../plans/marked'
import { folded } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import DateField from '../ui/DateField.vue'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { saveTable } from '../ui/table'
import { clock, day, fromField, now, stamp, toField } from '../ui/time'
import type { Handover, Incident, List, Position } from '../wire/types'
import { all, get, query } from '../wire/http'
import OpenMatters from './OpenMatters.vue'
import { shiftBegan } from './shift'

const POLL_MS = 15_000

/** A position's duty log for a period, with the incidents and hand-overs. */
const props = defineProps<{ position: Position }>()
const { t } = useI18n()
const record = useRecord()
const session = useSession()
const duty = useDuty()
/** The period's start as the user has chosen it. Until then it follows the shift. */
const chosenFrom = ref<string>()
const shiftFrom = ref('')
const from = computed({ get: () => chosenFrom.value ?? shiftFrom.value, set: (text) => { chosenFrom.value = text } })
const to = ref('')
const kind = ref('')
const search = ref('')
const lines = ref<Line[]>([])
/** When the lines were read, and whether a later reading has failed. */
const readAt = ref(0)
const stale = ref(false)
const handovers = ref<Handover[]>([])
const opened = ref<Incident[]>([])
/** The incidents of the period, and the earlier ones that are still open. */
const incidents = computed(() => [...opened.value, ...duty.open.filter((x) => x.opened < (fromField(from.value) ?? 0))])

const rangeQuery = () => query({ from: fromField(from.value), to: fromField(to.value) })
async function readLines() {
  const requested = rangeQuery()
  const happenings = await get<Happenings>(`/positions/${props.position.number}/log${requested}`)
  if (requested !== rangeQuery()) return // the user has chosen another period meanwhile
  lines.value = linesOf(happenings)
  readAt.value = now.value
  stale.value = false
}
async function load() {
  await attempt(async () => {
    const past = await get<List<Handover>>(`/positions/${props.position.number}/handovers`)
    handovers.value = (past.items ?? []).sort((a, b) => b.at - a.at)
    shiftFrom.value = toField(shiftBegan(handovers.value, now.value))
    await readLines()
    if (duty.reads) opened.value = await all<Incident>(`/incidents${rangeQuery()}`)
  })
}
watch([chosenFrom, to], load, { immediate: true })
watch(() => [props.position.since, duty.changes], load)
// Lines come from many kinds of events, and some only from the passing of time.
const timer = setInterval(() => { if (!to.value) readLines().catch(() => { stale.value = true }) }, POLL_MS)
onUnmounted(() => clearInterval(timer))
function showLast(minutes: number) { from.value = toField(now.value - minutes * 60e3); to.value = '' }

const kinds = computed(() => [...new Set(lines.value.map((l) => l.kind))])
const shown = computed(() => lines.value.filter((l) => (!kind.value || l.kind === kind.value) && folded(`${l.text} ${l.by}`).includes(folded(search.value))))
const print = () => window.print()
const save = () => saveTable(`${t('duty.log')} ${props.position.name} ${day(fromField(from.value) ?? now.value)}`, rowsOf(shown.value))
</script>

<template>
  <div class="col">
    <h3>{{ $t('log.title', { name: position.name, site: session.site?.name }) }}</h3>
    <div class="row noprint">
      <button class="small" data-testid="log-last" @click="showLast(10)">{{ $t('duty.last_ten') }}</button>
      <button class="small" @click="chosenFrom = undefined; to = ''">{{ $t('duty.whole_shift') }}</button>
      <DateField v-model="from" :aria-label="$t('journal.from')" /> –
      <DateField v-model="to" :aria-label="$t('journal.to')" />
      <select v-model="kind" data-testid="log-kind" :aria-label="$t('log.kind')">
        <option value="">{{ $t('duty.all_kinds') }}</option>
        <option v-for="k in kinds" :key="k" :value="k">{{ kindName(k) }}</option>
      </select>
      <input v-model="search" type="search" class="words" data-testid="log-words" :placeholder="$t('duty.find')" />
      <button v-if="session.has('export')" data-testid="log-export" @click="save"><Icon name="down" /> {{ $t('duty.table') }}</button>
      <button data-testid="log-print" @click="print"><Icon name="print" /> {{ $t('ui.print') }}</button>
    </div>
    <EntryLine v-if="duty.writes" @written="load()" />
    <p v-if="stale && readAt" class="warn" role="status">{{ $t('duty.log_stale', { at: clock(readAt) }) }}</p>
    <LineTable :lines="shown" @changed="load" />
    <div v-if="duty.writes && !to" data-testid="log-open"><OpenMatters /></div>
    <div class="row">
      <h3 class="grow">{{ $t('duty.past') }}</h3>
      <button v-if="duty.writes" class="noprint" data-testid="incident-new" @click="duty.opening = {}">{{ $t('duty.open') }}</button>
    </div>
    <p v-for="x in incidents" :key="x.id" class="past">
      <button class="plain" @click="duty.shown = x.id">{{ stamp(x.opened) }} <b>{{ markedTitle(x) }}</b> {{ x.place }}</button> <span
        class="chip"
        :class="x.state === 'open' ? 'warn' : 'good'"
      >{{ $t(`duty.state_${x.state}`) }}</span> {{ x.result }}
    </p>
    <p v-if="!incidents.length" class="dim">{{ $t('duty.none') }}</p>
    <h3>{{ $t('handover.past') }}</h3>
    <table>
      <tbody>
        <tr v-for="h in handovers" :key="h.id">
          <td class="t">{{ stamp(h.at) }}</td>
          <td>{{ record.personOf(h.from) || '–' }} → {{ record.personOf(h.to) || '–' }}</td>
          <td>{{ $t('handover.counts', { a: h.alerts?.length ?? 0, p: h.patches?.length ?? 0, m: h.unsigned?.length ?? 0 }) }}</td>
          <td>{{ h.note }}</td>
        </tr>
      </tbody>
    </table>
    <p v-if="!handovers.length" class="dim">{{ $t('handover.none') }}</p>
  </div>
</template>

<style scoped>.t { width: 10rem; } .words { flex: 1 1 8rem; min-width: 0; max-width: 22rem; } .past { margin: .1rem 0; }</style>
