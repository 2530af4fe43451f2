<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { plain } from '../input/text'
import { attempt } from '../ui/fault'
import { toast } from '../ui/toast'
import { get, put } from '../wire/http'
import type { ReportRules } from '../wire/types'

/** The administrator's rules for incident reports: deadlines, signers, and the words of the print-out. */
const { t } = useI18n()
const rules = ref<ReportRules>()
const signers = ref('')
const names = computed(() => plain(signers.value).toLowerCase().split(/[ ,;]+/).filter(Boolean))
function show(x: ReportRules): void { rules.value = x; signers.value = x.signers?.join(' ') ?? '' }
onMounted(() => attempt(async () => show(await get<ReportRules>('/report-rules'))))
const save = () => attempt(async () => {
  const limits = rules.value!.limits.map((l) => ({ phone: l.phone || 0, written: l.written || 0 }))
  show(await put<ReportRules>('/report-rules', { ...rules.value, limits, signers: names.value }))
  toast(t('reports.rules.saved'))
})
</script>

<template>
  <form v-if="rules" class="panel scroll grow rules" data-testid="report-rules" @submit.prevent="save">
    <div class="col">
      <p class="dim">{{ $t('reports.rules.how') }}</p>
      <table>
        <thead><tr><th>{{ $t('duty.level') }}</th><th>{{ $t('reports.rules.phone_limit') }}</th><th>{{ $t('reports.rules.written_limit') }}</th></tr></thead>
        <tbody>
          <tr v-for="n in [1, 2, 3, 4, 0]" :key="n">
            <td>{{ $t(`duty.level_${n}`) }}</td>
            <td v-for="k in ['phone', 'written'] as const" :key="k">
              <input
                v-model.number="rules.limits[n][k]" type="number" min="0" max="10080" :aria-label="`${$t(`duty.level_${n}`)} ${$t(`reports.rules.${k}_limit`)}`"
              />
            </td>
          </tr>
        </tbody>
      </table>
    </div>
    <div class="form">
      <label class="field"><span>{{ $t('reports.rules.signers') }}</span><input v-model="signers" /></label>
      <label v-for="k in ['masthead', 'to', 'copies', 'phone'] as const" :key="k" class="field">
        <span>{{ $t(`reports.rules.${k}`) }}</span><input v-model.trim="rules[k]" :maxlength="k === 'masthead' ? 14 : 40" />
      </label>
      <button class="primary">{{ $t('ui.save') }}</button>
    </div>
  </form>
</template>

<style scoped>
.rules { display: grid; grid-template-columns: repeat(auto-fit, minmax(20rem, 36rem)); gap: 2rem; align-items: start; }
.primary { justify-self: end; min-width: 6rem; }
</style>
