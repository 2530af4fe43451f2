<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { ask } from '../ui/ask'
import { attempt, reasonText } from '../ui/fault'
import TechnicalDetail from '../ui/TechnicalDetail.vue'
import { octets } from '../ui/time'
import { del, post, query } from '../wire/http'
import type { MapJob } from '../wire/types'
import { boundsText, mayInsist, needsDecision, percent } from './status'
import { useMapUpload } from './store'

/** elsewhere: the job's node, if this page is connected to another one. */
const props = defineProps<{ job: MapJob; elsewhere?: string }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const uploading = useMapUpload()
const unattended = computed(() => props.job.state === 'uploading' && uploading.jobID !== props.job.id)
const amount = computed(() => {
  const { area, state, done, total } = props.job
  if (area) return t('basemaps.tiles_done', { done, total })
  if (state === 'checking') return `${percent(done, total)}%`
  return state === 'uploading' ? `${octets(done)} / ${octets(total)}` : octets(total)
})

async function resume(insist: boolean): Promise<void> {
  await attempt(() => post(`/maps/jobs/${props.job.id}/continue${query({ insist })}`))
  emit('changed')
}
async function remove(): Promise<void> {
  const { id, state, label } = props.job
  const question = t('basemaps.confirm_remove', { name: label.name })
  if (state !== 'refused' && !await ask(question, t('ui.remove'), true)) return
  uploading.stop(id)
  await attempt(() => del(`/maps/jobs/${id}`))
  emit('changed')
}
</script>

<template>
  <div class="panel col" data-testid="basemap-job">
    <div class="row">
      <b>{{ job.label.name }}</b>
      <span class="chip" :class="job.reason ? 'bad' : 'warn'">
        {{ unattended ? $t('basemaps.unfinished') : $t(`basemaps.job.${job.state}`) }}
      </span>
      <span class="num dim amount">{{ amount }}</span>
      <span v-if="job.failed" class="bad">{{ $t('basemaps.missing', { n: job.failed }) }}</span>
      <small v-if="elsewhere" class="dim">{{ $t('basemaps.elsewhere', { node: elsewhere }) }}</small>
      <div v-else class="row">
        <button v-if="job.state === 'stopped' && !needsDecision(job)" class="small" @click="resume(false)">
          {{ $t('basemaps.again') }}
        </button>
        <button v-if="mayInsist(job)" class="small" data-testid="basemap-insist" @click="resume(true)">
          {{ job.area ? $t('basemaps.keep_part') : $t('basemaps.insist') }}
        </button>
        <button class="small" @click="remove">{{ $t('ui.remove') }}</button>
      </div>
    </div>
    <div v-if="job.reason" class="bad" role="alert">
      {{ reasonText(job.reason) }}
      <small v-if="job.reason === 'map_elsewhere' && job.bounds" class="dim">{{ boundsText(job.bounds) }}</small>
      <TechnicalDetail v-else class="dim" :text="job.detail" folded />
    </div>
    <progress v-else :value="job.done" :max="job.total" :aria-label="job.label.name"></progress>
    <small v-if="unattended && !elsewhere" class="dim">{{ $t('basemaps.choose_again') }}</small>
  </div>
</template>

<style scoped>
progress { width: 100%; }
.amount { flex: 1 0 auto; }
</style>
