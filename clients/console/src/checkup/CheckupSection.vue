<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import { clock, day } from '../ui/time'
import { view } from '../ui/view'
import { post } from '../wire/http'
import ResultSheet from './ResultSheet.vue'
import { useSheets } from './sheets'

const { t } = useI18n()
const session = useSession()
const { list, sheet, chosen, failed, load } = useSheets()
const last = computed(() => list.value?.[0])
const mayRun = computed(() => session.has('dial_out') || session.has('admin_objects'))
const passed = computed(() => !sheet.value?.failed && !sheet.value?.pending && !sheet.value?.unproved)
const shown = ref(false)
watch(() => view.value === 'checkup' || !!last.value?.pending, (needed) => { shown.value ||= needed }, { immediate: true })
const verdict = computed(() => {
  const s = sheet.value
  if (!s) return ''
  return s.pending ? t('checkup.running', { n: s.pending }) : t('checkup.counts', { ...s })
})
const act = (path: string, body?: unknown) => attempt(async () => {
  await post(path, body)
  chosen.value = ''
  shown.value = true
  await load()
})
const print = () => { window.print() }
</script>

<template>
  <section class="panel col">
    <h2 class="noprint">{{ $t('checkup.devices') }}</h2>
    <p v-if="failed" class="warn noprint">{{ $t('health.failed') }}</p>
    <div class="row noprint">
      <template v-if="mayRun">
        <button v-if="last?.pending" @click="act(`/checkups/${last.id}/stop`)">
          {{ $t('checkup.stop') }}
        </button>
        <button v-else class="primary" data-testid="checkup-begin" @click="act('/checkups')">
          {{ $t('checkup.begin') }}
        </button>
      </template>
      <span class="dim grow">{{ $t('checkup.hint') }}</span>
      <template v-if="sheet && shown">
        <select v-model="chosen" :aria-label="$t('checkup.sheets')">
          <option v-for="(s, i) in list" :key="s.id" :value="i ? s.id : ''">
            {{ day(s.began) }} {{ clock(s.began) }}
          </option>
        </select>
        <button :disabled="sheet.pending > 0" @click="print">{{ $t('ui.print') }}</button>
      </template>
    </div>
    <details v-if="sheet" :open="shown" @toggle="shown = ($event.target as HTMLDetailsElement).open">
      <summary class="noprint" :class="passed ? 'good' : 'warn'" data-testid="checkup-result">{{ day(sheet.began) }} {{ verdict }}</summary>
      <ResultSheet
        :key="sheet.id" :sheet="sheet" :may-confirm="mayRun && sheet.id === last?.id"
        @confirm="act(`/checkups/${sheet.id}/confirm`, $event)"
      />
    </details>
    <p v-else-if="list" class="dim">{{ $t('checkup.none') }}</p>
  </section>
</template>
