<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSession } from '../session/store'
import { cleanName } from '../input/text'
import { ask } from '../ui/ask'
import { useWindow } from '../ui/element'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import Modal from '../ui/Modal.vue'
import { post, save } from '../wire/http'
import type { Report } from '../wire/types'
import { wordFile } from './docx/document'
import { photoOf } from './docx/photo'
import FieldNews from './FieldNews.vue'
import { paperOf } from './paper'
import ReportSheet from './ReportSheet.vue'
import { useReports } from './store'
import { severeExceedsInjured } from './typed'

/** A report as it is printed. A draft is signed here, so that the signer sees what goes out. */
const props = defineProps<{ report: Report; others?: Report[] }>()
const emit = defineEmits<{ close: []; edit: [] }>()
const { t } = useI18n()
const reports = useReports()
const session = useSession()
const signer = ref(session.me?.unit.name ?? '')
/** Signing names this revision, so that it fails if somebody else has changed the draft meanwhile. */
const reviewedRevision = ref(props.report.revision)
const signing = computed(() => props.report.state === 'draft' && reports.signs)
async function sign() {
  const { counts = {} } = props.report.form
  if (severeExceedsInjured(counts) && !await ask(t('reports.severe_exceeds', counts), t('reports.sign'), true)) return
  if (await attempt(() => post(`/reports/${props.report.id}/sign`, {
    revision: reviewedRevision.value, signer: cleanName(signer.value),
  }))) await reports.reload()
  reviewedRevision.value = props.report.revision
}
const lackingPhotos = ref(0)
async function saveForWord() {
  const paper = paperOf(props.report, reports.rules, reports.kinds)
  const photos = await Promise.all((props.report.form.photos ?? []).map(photoOf))
  lackingPhotos.value = photos.filter((x) => !x.image).length
  save(URL.createObjectURL(wordFile(paper, photos)), `${paper.marks}${paper.title}${paper.stage}.docx`)
}
const ownWindow = useWindow()
const print = () => ownWindow.print()
</script>

<template>
  <Modal :title="$t(signing ? 'reports.review' : 'reports.sheet')" wide @close="emit('close')">
    <div class="row tools noprint">
      <template v-if="signing">
        <label class="inline">{{ $t('reports.signer') }}<input v-model="signer" maxlength="20" size="10" data-testid="report-signer" /></label>
        <button class="primary" data-testid="report-sign" :disabled="!signer.trim()" @click="sign">{{ $t('reports.sign') }}</button>
        <small class="dim">{{ $t('reports.sign_hint') }}</small>
      </template>
      <b v-else-if="report.signed && !report.incoming" class="good" data-testid="report-signed">
        ● {{ $t(report.to ? 'reports.signed_sent' : 'reports.on_paper', { to: report.to_name }) }}
      </b>
      <span class="grow"></span>
      <button v-if="signing" @click="emit('close'); emit('edit')">{{ $t('ui.edit') }}</button>
      <button v-if="session.has('export')" data-testid="report-docx" @click="saveForWord">
        <Icon name="down" /> {{ $t('docx.save') }}
      </button>
      <button data-testid="report-print" @click="print"><Icon name="print" /> {{ $t('ui.print') }}</button>
    </div>
    <p v-if="lackingPhotos" class="warn noprint" role="status">{{ $t('docx.lacks', { n: lackingPhotos }) }}</p>
    <FieldNews v-if="signing && others" :reports="others" :counts="report.form.counts" :filled-at="report.at" />
    <ReportSheet :report="report" :rules="reports.rules" :kinds="reports.kinds" />
  </Modal>
</template>

<style scoped>.tools { position: sticky; top: -1rem; z-index: 1; background: var(--panel); padding: .4rem 0; }</style>
