<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import DeliverySummary from '../delivery/DeliverySummary.vue'
import { darkAmong } from '../groups/cutoff'
import { useSession } from '../session/store'
import CallTime from '../lines/CallTime.vue'
import { unlessHeld, useHeldForms } from '../signoff/held'
import { useSignoffs } from '../signoff/store'
import { useSites } from '../sites/store'
import WayLines from '../thin/WayLines.vue'
import { datesAreValid } from '../ui/dates'
import DateField from '../ui/DateField.vue'
import { ask } from '../ui/ask'
import { attempt, explain } from '../ui/fault'
import { WireError, post, query } from '../wire/http'
import { newID } from '../wire/id'
import type { NoticeInfo } from '../wire/types'
import HazardField from '../wording/HazardField.vue'
import AreaFields from './AreaFields.vue'
import AudienceFields from './AudienceFields.vue'
import { overlaps } from './division'
import type { Form } from './form'
import { contradicts, draftOf, droppedTexts, lacks, reachOf, requestOf } from './form'
import { endOfPart, textOf } from './notice'
import { usePreview } from './preview'
import { furtherReaders } from './readers'
import { useWarnings } from './store'
import TextFields from './TextFields.vue'
import { colours } from './fields'
import { unreachedPerson } from './unreached'
import VoiceField from './VoiceField.vue'
import { minute, word } from './words'

/**
 * Writes a warning or an update. Only hazard and colour are needed; the template gives the rest.
 * form.earlier is the warning that is updated. form.actual marks a real warning during an exercise.
 */
const form = defineModel<Form>({ required: true })
const [warnings, session] = [useWarnings(), useSession()]
const { t } = useI18n()

/** A division that is typed but not chosen stops the form, or the whole district would be warned instead. */
const typedArea = ref('')
/** What the form still lacks. There is no preview without a hazard, complete shapes, or the named recipients. */
const missingField = computed(() => lacks(form.value) ?? (typedArea.value.trim() ? 'typed_area' : undefined))
const draft = computed(() => (missingField.value === 'hazard' || missingField.value === 'shape' || missingField.value === 'named'
  ? undefined
  : draftOf(form.value, warnings.nameOf)))
// The server makes the preview. `fresh`: it matches the form as it is now.
const { preview, fresh, failed } = usePreview(() => draft.value, () => form.value.earlier?.id)
const unsent = computed(() => draft.value && { path: '/ways/warning' + query({ updates: form.value.earlier?.id }), body: draft.value })
const speech = computed(() => (fresh.value
  ? { text: preview.value!.spoken, exercise: preview.value!.exercise }
  : undefined))
const part = computed(() => preview.value?.warning.parts?.[0])
/** The exercise that marks the warning, if any. An update keeps the mark of the earlier warning. */
const exercise = computed(() => (form.value.earlier ? form.value.earlier.exercise : !form.value.actual && session.site?.exercise))
const [signoffs, held] = [useSignoffs(), useHeldForms()]
const needsSignoff = computed(() => signoffs.needed.warnings
  && (form.value.reach !== 'named' || (!!form.value.earlier && !form.value.earlier.audience.named_only)))
const sendLabel = computed(() => {
  if (needsSignoff.value) return t('signoff.submit')
  return t(form.value.earlier ? 'warnings.form.send_update' : 'warnings.form.send')
})
const unreachableCount = computed(() => preview.value?.unreachable ?? 0)
const unreachableLines = computed(() => (preview.value?.unreached ?? []).map((r) => unreachedPerson({ ...r, site: session.site?.number ?? 0 })))
/** Calls would be silent: the server can't read texts out, and nothing was recorded. */
const noSpeech = computed(() => !!preview.value?.no_speech && !form.value.recording)
const dropped = computed(() => droppedTexts(form.value)
  .filter((x) => !Object.values(textOf(part.value)).includes(x.text)) // the template may say the same
  .map((x) => ({ ...x, note: t('warnings.form.dropped', { field: t(`warnings.text.${x.field}`), text: x.text }) })))
const readers = computed(() => furtherReaders(form.value, preview.value?.partners ?? [], !!exercise.value))
const isRecording = ref(false)
const refusal = ref('')

/** Only divisions can rule a site out: the page doesn't know which townships a shape touches. */
function isInArea(site: number): boolean {
  const { divisions, polygons, circles } = form.value
  const code = useSites().list.find((s) => s.site === site)?.code
  return !code || !divisions.length || !!(polygons.length + circles.length) || divisions.some((d) => overlaps(d, code))
}
async function issue(): Promise<void> {
  if (!datesAreValid()) return
  const f = form.value
  const summary = {
    title: (exercise.value ? t('warnings.drill') : '') + textOf(part.value).headline, place: textOf(part.value).places?.join('、'),
    at: minute(endOfPart(part.value!)), n: preview.value!.people - unreachableCount.value,
  }
  const question = [
    needsSignoff.value && t('signoff.first'), !preview.value!.only_here && darkAmong(isInArea),
    t('warnings.form.ask', summary), t(`warnings.form.${preview.value!.only_here ? 'only_here' : 'sites_below'}`),
    ...readers.value,
    preview.value!.left_out && t('warnings.form.left_out', { n: preview.value!.left_out }),
    unreachableCount.value && t('warnings.form.unreachable', { n: unreachableCount.value }),
    noSpeech.value && t('warnings.voice.mute'), ...dropped.value.map((x) => x.note),
  ].filter(Boolean).join('\n')
  if (!await ask(question, sendLabel.value, true)) return
  try {
    const path = f.earlier ? `/warnings/${f.earlier.id}/update` : '/warnings'
    const n = await unlessHeld(post<NoticeInfo>(path, requestOf(f, warnings.nameOf), f.key))
    if (n) { warnings.take(n); warnings.chosen = n.id } else held.forms.set(f.key, f)
    warnings.form = undefined
    if (n && f.settles) await attempt(() => post(`/arrivals/${f.settles}/dismiss`, {}))
  } catch (err) {
    const refused = err instanceof WireError && !err.transient
    // `key` is the request's ID. It stays while the outcome is unknown, so that a retry can't warn twice.
    if (refused) f.key = newID()
    refusal.value = refused ? explain(err) : t('refusal.press_again')
  }
}
async function discard(): Promise<void> {
  const hasEdits = Object.keys(form.value.texts).length || form.value.recording || (!form.value.earlier && form.value.polygons.length)
  if (!hasEdits || await ask(t('warnings.form.discard_ask'), t('warnings.form.discard'), true)) warnings.form = undefined
}
</script>

<template>
  <div class="page" data-testid="warning-form">
    <div class="columns">
      <section class="panel scroll col">
        <h2>{{ form.earlier ? $t('warnings.form.updates', { title: form.earlier.title }) : $t('warnings.issue') }}</h2>
        <HazardField v-model="form.hazard" />
        <div class="choice" role="group" :aria-label="$t('warnings.form.colour')">
          <button
            v-for="c in colours" :key="c" class="colour" :class="`tint-${c}`" :aria-pressed="form.colour === c" :data-testid="`colour-${c}`"
            @click="form.colour = c"
          >
            {{ form.colour === c ? '✓' : '' }} {{ word('colour', c) }}
          </button>
        </div>
        <AreaFields v-model="form" v-model:typed="typedArea" />
        <div class="form two">
          <label class="field"><span>{{ $t('warnings.form.starts') }}</span><DateField v-model="form.starts" /></label>
          <label class="field">
            <span>{{ part && !form.ends ? $t('warnings.until', { at: minute(endOfPart(part)) }) : $t('warnings.form.ends') }}</span>
            <DateField v-model="form.ends" data-testid="warning-ends" />
          </label>
        </div>
      </section>
      <section class="panel scroll col">
        <p v-for="x in dropped" :key="x.field" class="warn" data-testid="warning-dropped">
          {{ x.note }}
          <button class="small" @click="form.texts[x.field] = x.text">{{ $t('warnings.form.keep') }}</button>
        </p>
        <TextFields v-model="form.texts" :preview="preview" />
      </section>
      <section class="panel scroll col">
        <AudienceFields v-model="form" :narrowest="form.earlier && reachOf(form.earlier)" />
        <p v-for="line in readers" :key="line" class="warn" data-testid="warning-readers">{{ line }}</p>
        <WayLines class="warn" :of="unsent" />
        <DeliverySummary v-if="!missingField && unreachableCount" :tally="{}" :unreached="unreachableLines" data-testid="warning-unreached" />
        <VoiceField v-model="form.recording" v-model:busy="isRecording" :mute="preview?.no_speech" :speech="speech" />
        <label class="field"><span>{{ $t('warnings.form.issuer') }}</span><input v-model="form.issuer" :placeholder="session.site?.name" /></label>
      </section>
    </div>
    <footer class="panel row">
      <button data-testid="warning-discard" @click="discard">{{ $t('warnings.form.discard') }}</button>
      <b v-if="exercise" class="drill">{{ $t('warnings.exercise') }}</b>
      <label v-if="session.site?.exercise && !form.earlier" class="inline">
        <input v-model="form.actual" type="checkbox" />{{ $t('warnings.form.actual') }}
      </label>
      <p class="grow" role="status" data-testid="warning-count">
        <b v-if="missingField" class="warn">{{ $t(`warnings.lacks.${missingField}`) }}</b>
        <b v-else-if="failed || refusal" class="bad">{{ failed || refusal }}</b>
        <template v-else-if="preview">
          <b v-if="contradicts(form)" class="bad">{{ $t('warnings.form.contradicts') }} </b>
          <b :class="{ bad: preview.people === unreachableCount, dim: !fresh }">
            {{ $t('warnings.form.people', { n: preview.people - unreachableCount }) }}
          </b>
          <b v-if="unreachableCount" class="bad">{{ ' ' + $t('warnings.form.unreachable', { n: unreachableCount }) }}</b>
          <small v-if="preview.unknown" class="dim">{{ $t('warnings.form.unknown', { n: preview.unknown }) }}</small>
          <CallTime v-if="preview.calls" :calls="preview.calls" />
        </template>
      </p>
      <button
        class="primary send" :disabled="!!missingField || !fresh || isRecording"
        data-testid="warning-send" @click="issue"
      >{{ sendLabel }}</button>
    </footer>
  </div>
</template>

<style scoped>
.columns { flex: 1; min-height: 0; display: grid; grid-template: minmax(0, 1fr) / minmax(0, 1.1fr) minmax(0, 1.1fr) minmax(0, 1fr); gap: .6rem; }
.columns .col > :deep(*) { flex: none; } h2 { overflow-wrap: anywhere; }
.choice { display: grid; grid-template-columns: repeat(4, minmax(0, 1fr)); gap: .3rem; } .choice button { padding: .3rem .1rem; }
.colour { border-bottom: .35rem solid var(--tint); font-weight: 700; } .colour[aria-pressed=true] { background: var(--tint); color: var(--tint-ink); }
footer { padding: .4rem .8rem; } footer p { margin: 0; text-align: right; font-size: 1.1rem; } footer small { margin-left: .5rem; }
.send { min-width: 9rem; min-height: 2.7rem; font-size: 1.15rem; }
.drill { padding: 0 .6rem; border-radius: .3rem; background: var(--drill); color: var(--drill-ink); }
@media (max-width: 820px) { .columns { display: flex; flex-direction: column; } }
</style>
