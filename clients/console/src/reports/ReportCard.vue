<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import LiveDelivery from '../delivery/LiveDelivery.vue'
import { inWords } from '../delivery/summary'
import { useDuty } from '../duty/store'
import type { Report } from '../wire/types'
import { zh } from './form_texts'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { stamp } from '../ui/time'
import { del, post } from '../wire/http'
import LineDialog from './LineDialog.vue'
import ReportPhoto from './ReportPhoto.vue'
import SheetDialog from './SheetDialog.vue'
import { writtenAt } from './sequence'
import { useReports } from './store'
import { useUnarrived } from './unarrived'
import { stageWord, word } from './words'

/** One incoming or outgoing incident report, with its delivery state and the buttons that act on it. */
const props = defineProps<{ report: Report }>()
const emit = defineEmits<{ edit: [] }>()
const { t } = useI18n()
const reports = useReports()
const unarrived = useUnarrived()
const duty = useDuty()
const r = computed(() => props.report)
const form = computed(() => props.report.form)
/** An incoming report that nobody here has taken over yet. */
const waits = computed(() => r.value.incoming && r.value.state !== 'received')
const counts = computed(() => Object.keys(zh.count).filter((k) => form.value.counts?.[k] !== undefined))
const texts = computed(() => (['measures', 'trend', 'requests', 'contact'] as const).filter((k) => form.value[k]))
/** The latest receipt that has an instruction. */
const noted = computed(() => [r.value.receipt, r.value.brief_receipt].find((x) => x?.note))
const dialog = ref<'note' | 'confirmed'>()
const receive = (body = {}) => post(`/reports/${r.value.id}/receipt`, body)
async function discard() { if (await ask(t('reports.discard_sure'), t('reports.discard'), true)) await attempt(() => del(`/reports/${r.value.id}`)) }
/** Why the report can't reach its recipient, if it can't. */
const cutOff = computed(() => unarrived.cutOff.find((x) => x.report === r.value.id)?.delivery!.unreached.map(inWords)[0])
const delivery = computed(() => {
  if (r.value.receipt) return 'confirmed'
  if (r.value.arrived) return 'delivered'
  return r.value.to ? 'sent' : r.value.signed ? 'unreachable' : 'waiting'
})
const progress = computed(() => {
  const { state, receipt, to, to_name, arrived, incoming } = r.value
  if (receipt) return t(receipt.phoned ? 'reports.confirmed_by' : 'reports.received_by', { name: receipt.name, at: stamp(receipt.at) })
  if (state === 'draft' || incoming) return t(`reports.state_${state}`)
  return arrived ? t('reports.arrived_at', { to: to_name, at: stamp(arrived) }) : t(to ? 'reports.on_its_way' : 'reports.on_paper', { to: to_name })
})
</script>

<template>
  <article :class="{ waits, draft: r.state === 'draft' }" :data-testid="`report-${r.id}`">
    <header class="row">
      <b>{{ r.incoming ? '↓' : '↑' }} {{ stageWord(r) }} · {{ r.incoming ? r.office : $t('reports.ours') }}</b>
      <span class="dim">{{ stamp(r.incoming ? r.at : r.signed || r.at) }}</span>
      <span v-if="r.signer" class="dim">{{ $t('reports.signed_by', { name: r.signer, n: r.issue }) }}</span>
      <DeliveryMark v-if="cutOff" state="unreachable" :reason="cutOff.reason" />
      <DeliveryMark v-else-if="!r.incoming && r.signed" :state="delivery" :reason="progress" needs-confirmation />
      <span v-else class="chip" :class="r.receipt ? 'good' : waits ? 'bad' : 'warn'">{{ progress }}</span>
      <span v-if="r.late" class="chip bad">{{ $t('reports.late') }}</span>
      <span v-if="r.exercise" class="chip">{{ $t('exercise.mark', { name: r.exercise }) }}</span>
      <span class="grow"></span>
      <template v-if="duty.writes && r.state === 'draft'">
        <button class="small" @click="discard">{{ $t('reports.discard') }}</button>
        <button class="small" data-testid="report-edit" @click="emit('edit')">{{ $t('ui.edit') }}</button>
      </template>
      <button v-if="duty.writes && !r.incoming && r.signed && !r.receipt" class="small" @click="dialog = 'confirmed'">{{ $t('reports.confirmed') }}</button>
      <button v-if="r.state === 'draft' && reports.signs" class="primary" data-testid="report-review" @click="reports.reviewing = r.id">
        {{ $t('reports.review') }}
      </button>
      <button v-else class="small" data-testid="report-sheet" @click="reports.reviewing = r.id"><Icon name="print" /> {{ $t('ui.print') }}</button>
      <template v-if="duty.writes && waits">
        <button v-if="!r.message" class="small" @click="dialog = 'note'">{{ $t('reports.receive_note') }}</button>
        <button class="primary" data-testid="report-receive" @click="attempt(receive)">{{ $t('reports.receive') }}</button>
      </template>
    </header>
    <div class="body">
      <div class="grow">
        <p class="row facts">
          <b v-for="k in counts" :key="k" :class="{ bad: form.counts![k] && ['dead', 'missing', 'trapped'].includes(k) }">
            {{ word('count', k) }} {{ form.counts![k] }}
          </b>
          <span v-if="!counts.length" class="dim">{{ $t('reports.no_counts') }}</span>
          <span v-for="(state, k) in form.supplies" :key="k" :class="{ warn: state !== 'works' }">
            {{ word('supply', k) }} {{ word('supply_state', state) }}
          </span>
        </p>
        <p class="row facts dim">
          <span>{{ reports.kindName(form.kind) }}</span><span v-if="form.place || form.division">{{ form.place || form.division }}</span>
          <span v-if="form.lat !== undefined">{{ form.lat.toFixed(4) }}, {{ form.lon?.toFixed(4) }}</span>
          <span v-if="form.occurred">{{ word('field', 'occurred') }} {{ stamp(form.occurred) }}</span>
          <span v-if="r.at - writtenAt(r) > 60e3" class="warn">
            {{ $t('reports.written_at', { at: stamp(writtenAt(r)) }) }}
          </span>
          <span v-for="(text, k) in form.details" :key="k">{{ word('detail', k) }} {{ text }}</span>
        </p>
        <p v-if="r.brief" class="warn">{{ $t('reports.brief') }}</p>
        <p v-if="form.text" class="text">{{ form.text }}</p>
        <p v-for="k in texts" :key="k" class="text"><span class="dim">{{ word('field', k) }}：</span>{{ form[k] }}</p>
        <p v-if="r.brief_receipt && (!r.receipt || r.brief_receipt.note)" class="text" :class="{ warn: !r.receipt }">
          {{ $t(r.receipt ? 'reports.brief_taken' : 'reports.brief_only', { name: r.brief_receipt.name }) }}
          <template v-if="r.brief_receipt.note"><b>{{ $t('reports.note') }}：</b>{{ r.brief_receipt.note }}</template>
        </p>
        <p v-if="r.receipt?.note" class="text"><b>{{ $t('reports.note') }}：</b>{{ r.receipt.note }}</p>
        <LiveDelivery v-if="noted?.message" :id="noted.message" />
        <p v-else-if="r.incoming && noted" class="warn">{{ $t('reports.note_unconfirmed') }}</p>
      </div>
      <div v-if="form.photos?.length" class="row photos"><ReportPhoto v-for="a in form.photos" :key="a.hash" :photo="a" /></div>
    </div>
    <SheetDialog
      v-if="reports.reviewing === r.id" :report="r" :others="reports.shown?.reports"
      @edit="emit('edit')" @close="reports.reviewing = undefined"
    />
    <LineDialog
      v-if="dialog === 'note'" :title="$t('reports.receive')" :label="$t('reports.note')" optional :save="(note) => receive({ note })"
      @close="dialog = undefined"
    />
    <LineDialog
      v-if="dialog === 'confirmed'" :title="$t('reports.confirmed')" :label="$t('reports.confirmed_label')" :save="(name) => receive({ name })"
      @close="dialog = undefined"
    />
  </article>
</template>

<style scoped>
article { border: 1px solid var(--line); border-left-width: .3rem; border-radius: .4rem; padding: .4rem .7rem; flex: none; }
.waits { border-color: var(--bad); } .draft { border-color: var(--wait); }
.body { display: flex; gap: .8rem; margin-top: .2rem; } .photos { max-width: 40%; justify-content: flex-end; align-content: flex-start; }
p { margin: 0; } .facts { gap: 0 1rem; } .text { white-space: pre-wrap; overflow-wrap: anywhere; }
</style>
