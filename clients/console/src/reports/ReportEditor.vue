<script setup lang="ts">
import { computed, ref } from 'vue'
import ProposedFigures from '../answers/ProposedFigures.vue'
import { upload } from '../messages/upload'
import { useRecord } from '../record/store'
import { parsePlace } from '../input/place'
import { visible } from '../input/text'
import { datesAreValid } from '../ui/dates'
import DateField from '../ui/DateField.vue'
import { useDraft } from '../ui/draft'
import DraftNote from '../ui/DraftNote.vue'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { fromField, now, toField } from '../ui/time'
import { WireError, get, post, put } from '../wire/http'
import type { IncidentReports, Report, ReportForm } from '../wire/types'
import FieldNews from './FieldNews.vue'
import { dueOf, higherLevel, nextStage, prefilled, urgency } from './next'
import ReportPhoto from './ReportPhoto.vue'
import { useReports } from './store'
import { countsOf, filled, keptDetails } from './typed'
import { supplies, supplyStates } from './supplies'
import { countdown, stageWord, word } from './words'

/** Writes the next report about an incident, changes its draft, or reports a new incident. */
const props = defineProps<{ of?: IncidentReports; draft?: Report; final?: boolean }>()
const emit = defineEmits<{ close: [] }>()
const reports = useReports()
const record = useRecord()
const initial: ReportForm = props.draft?.form
  ?? (props.of ? prefilled(props.of) : { kind: 'OTHER', title: '', learned: now.value })
/** The form's fields, as the inputs hold them. */
const [{ value: fields }, kept] = useDraft(`report ${props.of?.incident.id ?? ''}`, () => ({
  ...initial, level: initial.level ?? 0, final: props.final ?? props.draft?.stage === 'final', details: { ...initial.details },
  supplies: Object.fromEntries(supplies.map((k) => [k, initial.supplies?.[k] ?? ''])),
  counts: Object.fromEntries(Object.entries(initial.counts ?? {}).map(([k, n]) => [k, String(n)])),
  occurred: initial.occurred ? toField(initial.occurred) : '', learned: initial.learned ? toField(initial.learned) : '',
  position: initial.lat === undefined ? '' : `${initial.lat.toFixed(5)}, ${initial.lon?.toFixed(5)}`,
  // `record.contents` lists the files that are still arriving. Those photos can't be passed on yet.
  photos: (initial.photos ?? []).filter((a) => !record.contents.has(a.hash)),
}), !!props.of)
/** The time of the newest information that the form began with. */
const filledAt = props.draft?.at ?? Math.max(0, ...(props.of?.reports ?? []).map((r) => r.at))
const kind = computed(() => reports.kinds.find((k) => k.code === fields.kind))
/** A kind that we don't know asks for the same as 其他事件, so casualties can always be entered. */
const asked = computed(() => kind.value ?? reports.kinds.find((k) => k.code === 'OTHER'))
/** The fields that the kind asks for, plus any that have a value, so that no hidden figure is sent. */
const visibleKeys = (keys: string[] | undefined, values: Record<string, string>) => [...new Set([...(keys ?? []), ...Object.keys(filled(values))])]
const known = props.of && prefilled(props.of)
const [earlier, earlierDetails] = [known?.counts ?? {}, keptDetails(known?.details)]
const counted = computed(() => countsOf(fields.counts, earlier))
const ifEmpty = (key: string) => (key in earlier ? `${word('field', 'still')} ${earlier[key]}` : word('field', 'unknown'))
const suggestedLevel = computed(() => higherLevel(counted.value.counts, fields.level))
const position = computed(() => parsePlace(fields.position))
/** The first invalid field, or ''. */
const invalidField = computed(() => {
  if (!fields.title.trim()) return 'title'
  if (counted.value.bad.length) return 'count'
  return fields.position.trim() && !position.value ? 'position' : ''
})
/** The deadline of the written report. That of the report by telephone is left out. */
const due = computed(() => props.of?.chain && dueOf({ ...props.of.chain, phone_due: undefined, receipt_due: undefined }))
/** A missing title isn't pointed out until the user has typed something. */
const showInvalid = computed(() => !!invalidField.value && (invalidField.value !== 'title' || kept.changed))
const texts = ['text', 'measures', 'trend', 'requests'] as const
/** Final and follow-up reports each have another label for one of the texts. */
function labelKey(field: string): string {
  if (field === 'trend' && fields.final) return 'assessment'
  return field === 'text' && props.of?.chain?.sent && !fields.final ? 'news' : field
}
const MAX_PHOTOS = 16
const busy = ref(false)

function form(): ReportForm {
  const line = (text?: string) => visible(text ?? '') || undefined
  // The input has no seconds. Keep the original time if it is unchanged, or the deadline would move earlier.
  const time = (text: string, was?: number) => (was && text === toField(was) ? was : fromField(text))
  return {
    kind: fields.kind, title: visible(fields.title), level: fields.level || undefined, place: line(fields.place), division: fields.division, ...position.value,
    occurred: time(fields.occurred, initial.occurred), learned: time(fields.learned, initial.learned),
    source: line(fields.source), contact: line(fields.contact),
    counts: counted.value.counts, supplies: filled(fields.supplies), photos: fields.photos,
    details: { ...earlierDetails, ...filled(fields.details) },
    text: fields.text?.trim(), measures: fields.measures?.trim(), trend: fields.trend?.trim(), requests: fields.requests?.trim(),
  }
}
/** The stored draft that saving replaces, if any. */
let storedDraft = props.draft
/** On a conflict with somebody else's draft the form stays open, and saving again replaces that draft. */
async function saveDraft(): Promise<void> {
  const body = { final: fields.final, form: form() }
  try {
    const r = storedDraft
      ? await put<Report>(`/reports/${storedDraft.id}`, { ...body, revision: storedDraft.revision })
      : await post<Report>('/reports', { ...body, incident: props.of?.incident.id })
    reports.chosen = r.incident
    await reports.reload() // the sheet must open with this revision
    reports.reviewing = reports.signs ? r.id : undefined
  } catch (err) {
    if (!(err instanceof WireError) || err.transient) throw err
    if (!['revision_conflict', 'draft_exists', 'report_signed', 'report_unknown'].includes(err.reason) || !props.of) throw err
    storedDraft = (await get<IncidentReports>(`/incidents/${props.of.incident.id}/reports`)).reports.find((r) => r.state === 'draft')
    throw new WireError('conflict', storedDraft ? 'draft_changed' : 'draft_gone')
  }
}
async function runExclusive(work: () => Promise<void>): Promise<boolean> {
  if (busy.value) return false
  busy.value = true
  try { return await attempt(work) } finally { busy.value = false }
}
async function save() {
  if (invalidField.value || !datesAreValid() || !await runExclusive(saveDraft)) return
  kept.clear()
  emit('close')
}
async function attach(e: Event) {
  const field = e.target as HTMLInputElement
  await runExclusive(async () => {
    for (const file of [...field.files ?? []].slice(0, MAX_PHOTOS - fields.photos.length)) {
      const photo = await upload(file, () => undefined)
      if (!fields.photos.some((a) => a.hash === photo.hash)) fields.photos.push(photo)
    }
  })
  field.value = ''
}
</script>

<template>
  <Modal :title="$t('reports.write', { stage: stageWord(nextStage(of?.chain, fields.final)) })" wide long @close="emit('close')">
    <DraftNote :draft="kept" />
    <FieldNews v-if="of" :reports="of.reports" :counts="counted.counts" :filled-at="filledAt" />
    <ProposedFigures :of="of" @take="fields.counts.moved = String($event)" />
    <div class="sheet-form" data-testid="report-form">
      <label class="field two">
        <span>{{ word('field', 'title') }}</span><input v-model="fields.title" maxlength="40" data-testid="report-title" :placeholder="$t('duty.title_hint')" />
      </label>
      <label class="field">
        <span>{{ word('field', 'kind') }}</span>
        <select v-model="fields.kind" data-testid="report-kind">
          <option v-if="!kind" :value="fields.kind">{{ fields.kind }}</option>
          <option v-for="k in reports.kinds" :key="k.code" :value="k.code">{{ reports.kindName(k.code) }}</option>
        </select>
      </label>
      <label class="field">
        <span>{{ $t('duty.level') }} <b v-if="suggestedLevel" class="bad">{{ $t('reports.suggested', {
          level: $t(`duty.level_${suggestedLevel}`),
        }) }}</b></span>
        <select v-model.number="fields.level">
          <option v-for="n in [0, 4, 3, 2, 1]" :key="n" :value="n">{{ $t(`duty.level_${n}`) }}</option>
        </select>
      </label>
      <label class="field"><span>{{ word('field', 'place') }}</span><input v-model="fields.place" maxlength="40" /></label>
      <label class="field"><span>{{ word('field', 'position') }}</span><input v-model="fields.position" :aria-invalid="invalidField === 'position'" /></label>
      <label class="field"><span>{{ word('field', 'occurred') }}</span><DateField v-model="fields.occurred" /></label>
      <label class="field"><span>{{ word('field', 'learned') }}</span><DateField v-model="fields.learned" /></label>
      <div class="all figures">
        <label v-for="k in visibleKeys([...asked?.counts ?? [], ...Object.keys(earlier)], fields.counts)" :key="k" class="field">
          <span>{{ word('count', k) }}</span>
          <input
            v-model="fields.counts[k]" inputmode="numeric" :placeholder="ifEmpty(k)" :aria-invalid="counted.bad.includes(k)"
            :data-testid="`count-${k}`"
          />
        </label>
        <label v-for="k in visibleKeys(asked?.supplies ? [...supplies] : [], fields.supplies)" :key="k" class="field">
          <span>{{ word('supply', k) }}</span>
          <select v-model="fields.supplies[k]">
            <option value="">{{ word('field', 'unknown') }}</option><option v-for="s in supplyStates" :key="s" :value="s">{{ word('supply_state', s) }}</option>
          </select>
        </label>
      </div>
      <label v-for="k in texts" :key="k" class="field two">
        <span>{{ word('field', labelKey(k)) }}</span>
        <textarea v-model="fields[k]" :rows="k === 'text' || k === 'measures' ? 3 : 1" maxlength="2700" :data-testid="`report-${k}`"></textarea>
      </label>
      <div class="all details">
        <label v-for="k in visibleKeys(asked?.details, { ...fields.details, ...earlierDetails })" :key="k" class="field">
          <span>{{ word('detail', k) }}</span>
          <input
            v-model="fields.details[k]" maxlength="40"
            :placeholder="earlierDetails[k] && `${word('field', 'still')} ${earlierDetails[k]}`"
          />
        </label>
        <label class="field"><span>{{ word('field', 'source') }}</span><input v-model="fields.source" maxlength="40" /></label>
        <label class="field"><span>{{ word('field', 'contact') }}</span><input v-model="fields.contact" maxlength="40" /></label>
      </div>
      <div class="all row photos">
        <span v-for="(a, i) in fields.photos" :key="a.hash" class="row">
          <ReportPhoto :photo="a" /><button class="plain small" :aria-label="$t('ui.remove')" @click="fields.photos.splice(i, 1)">✕</button>
        </span>
        <button class="small" :disabled="busy || fields.photos.length >= MAX_PHOTOS" @click="($refs.files as HTMLElement).click()">
          {{ $t('reports.add_photos') }}
        </button>
        <input ref="files" type="file" accept="image/*" multiple hidden @change="attach" />
      </div>
    </div>
    <template #actions>
      <b v-if="due" :class="urgency(due, now)">{{ countdown(due, now) }}</b>
      <label class="inline"><input v-model="fields.final" type="checkbox" />{{ $t('reports.is_final') }}</label>
      <span class="grow bad" role="status">{{ showInvalid ? $t(`reports.wrong_${invalidField}`) : '' }}</span>
      <button class="primary" data-testid="report-save" :disabled="busy || !!invalidField" @click="save">
        {{ $t(reports.signs ? 'reports.save_review' : 'reports.save_draft') }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>
.sheet-form { display: grid; grid-template-columns: repeat(4, minmax(0, 1fr)); gap: .35rem .6rem; }
.field { grid-template-columns: minmax(0, 1fr); gap: 0; } .two { grid-column: span 2; } .all { grid-column: 1 / -1; }
.figures, .details { display: grid; grid-template-columns: repeat(auto-fit, minmax(4.5rem, 1fr)); gap: .35rem; }
.figures select { padding-left: .3rem; padding-right: 1.2em; }
.details { grid-template-columns: repeat(auto-fit, minmax(10rem, 1fr)); gap: .6rem; }
.photos { --photo: 2.6rem; } .photos .row { gap: 0; } [aria-invalid=true] { border-color: var(--bad); background: var(--bad-bg); }
@media (max-width: 820px) { .sheet-form { grid-template-columns: repeat(2, minmax(0, 1fr)); } }
</style>
