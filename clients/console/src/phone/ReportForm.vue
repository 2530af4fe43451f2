<script setup lang="ts">
import { computed, onBeforeUnmount, ref, watch } from 'vue'
import { supplies, supplyStates } from '../reports/supplies'
import { severeExceedsInjured } from '../reports/typed'
import { spoken } from './compose'
import { usePlace } from './place'
import { MOST_PHOTOS, useReporting } from './reporting'
import { words } from './words'

/** The form of an incident report. A place is enough to send it; all else may follow. */
const reporting = useReporting()
const place = usePlace()
const draft = reporting.draft
const w = computed(() => words.value.form)
const previews = ref<string[]>([])
const revokePreviews = () => previews.value.forEach((url) => URL.revokeObjectURL(url))
watch(() => reporting.photos, (list) => {
  revokePreviews()
  previews.value = list.map((p) => URL.createObjectURL(new Blob([p.data], { type: p.type })))
}, { immediate: true })
onBeforeUnmount(revokePreviews)
function onPhotosChosen(e: Event) {
  const field = e.target as HTMLInputElement
  void reporting.addPhotos([...field.files ?? []]).then(() => { field.value = '' })
}
/**
 * Discards a follow-up, which has a thread. A first report keeps its text and returns to the choice of kind.
 */
const back = () => { if (draft.thread) void reporting.clear(); else draft.kind = '' }
/** Figures that contradict each other are questioned once, as on the desk. */
const question = ref('')
watch(() => reporting.counted, () => { question.value = '' })
async function send(): Promise<void> {
  const { counts } = reporting.counted
  if (question.value || !severeExceedsInjured(counts)) await reporting.send()
  else question.value = words.value.report.severe_exceeds(counts.severe, counts.injured)
}
const sendLabel = computed(() => {
  if (reporting.ready) return words.value.report[question.value ? 'send_anyway' : 'send']
  return reporting.counted.bad.length ? words.value.report.bad_count : words.value.report.needs_place
})
</script>

<template>
  <div class="reporting" data-testid="report-form">
    <header>
      <h2>{{ w.kind[draft.kind] ?? draft.kind }} · {{ w.stage[draft.stage] }}</h2>
      <button @click="back">{{ draft.thread ? words.cancel : words.report.other_kind }}</button>
    </header>
    <input v-model="draft.place" maxlength="40" :placeholder="words.report.place" :aria-label="w.field.place" data-testid="report-place" />
    <label class="small">
      <input v-model="draft.here" type="checkbox" :disabled="!place.fresh" />{{ place.fresh ? words.report.here(spoken(place.fresh)) : words.report.nowhere }}
    </label>
    <div class="counts">
      <label v-for="k in reporting.kind.counts" :key="k">
        <small>{{ w.count[k] }}</small>
        <input
          v-model="draft.counts[k]" inputmode="numeric"
          :placeholder="draft.earlier?.[k] === undefined ? w.field.unknown : `${w.field.still} ${draft.earlier[k]}`"
          :aria-invalid="reporting.counted.bad.includes(k)" :data-testid="`count-${k}`"
        />
      </label>
    </div>
    <textarea v-model="draft.text" rows="2" maxlength="2700" :placeholder="words.report.text" :aria-label="w.field.text" data-testid="report-text"></textarea>
    <div v-if="previews.length" class="taken">
      <button v-for="(url, i) in previews" :key="url" :aria-label="words.remove" @click="reporting.setPhotos(reporting.photos.filter((_, k) => k !== i))">
        <img :src="url" alt="" /><i>✕</i>
      </button>
    </div>
    <div v-if="reporting.kind.supplies" class="counts two">
      <label v-for="k in supplies" :key="k">
        <small>{{ w.supply[k] }}</small>
        <select :value="draft.supplies[k] ?? ''" @change="draft.supplies[k] = ($event.target as HTMLSelectElement).value">
          <option value="">{{ w.field.unknown }}</option><option v-for="s in supplyStates" :key="s" :value="s">{{ w.supply_state[s] }}</option>
        </select>
      </label>
    </div>
    <div class="counts two">
      <label v-for="k in reporting.kind.details" :key="k">
        <small>{{ w.detail[k] ?? k }}</small>
        <input
          v-model="draft.details[k]" maxlength="40"
          :placeholder="draft.earlierDetails?.[k] && `${w.field.still} ${draft.earlierDetails[k]}`"
        />
      </label>
      <label v-if="!draft.thread" class="whole"><small>{{ w.field.occurred }}</small><input v-model="draft.occurred" type="datetime-local" /></label>
    </div>
    <label v-if="draft.thread"><input v-model="draft.stage" type="checkbox" true-value="final" false-value="follow_up" />{{ words.report.final }}</label>
    <footer>
      <p v-if="question" class="bad" role="alert" data-testid="report-question">{{ question }}</p>
      <p v-if="reporting.full" class="bad" role="alert">{{ words.write.full }}</p>
      <label v-if="previews.length < MOST_PHOTOS" class="button">
        {{ words.report.photo(previews.length) }}<input type="file" accept="image/*" multiple data-testid="report-photos" @change="onPhotosChosen" />
      </label>
      <button class="primary" data-testid="report-send" :disabled="!reporting.ready" @click="send">
        {{ sendLabel }}
      </button>
    </footer>
  </div>
</template>
