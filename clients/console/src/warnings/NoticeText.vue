<script setup lang="ts">
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { base, follow } from '../wire/http'
import type { Notice, WarningPart } from '../wire/types'
import FileAudio from './FileAudio.vue'
import { endOfPart, partsOf, textOf } from './notice'
import NoticeBadge from './NoticeBadge.vue'
import { useWarnings } from './store'
import { minute } from './words'

/** All that a notice says, and where it came from. */
defineProps<{ notice: Notice }>()
const warnings = useWarnings()
const MAX_PLACES = 60
function placesOf(p: WarningPart): string {
  const names = [...new Set([...textOf(p).places ?? [], ...(p.area ?? []).flatMap((z) => z.divisions ?? []).map(warnings.nameOf)])]
  return names.slice(0, MAX_PLACES).join('、') + (names.length > MAX_PLACES ? '…' : '')
}
const wording = (p: WarningPart, means: string) => textOf(p).wordings?.find((w) => w.means === means)?.text
const rows = (p: WarningPart) => Object.entries({
  'text.description': textOf(p).description, 'text.instruction': textOf(p).instruction, 'form.area': placesOf(p), 'form.issuer': textOf(p).issuer,
  'form.starts': p.period.onset && minute(Date.parse(p.period.onset)), 'form.ends': endOfPart(p) && minute(endOfPart(p)),
  'text.short': wording(p, 'SMS'), 'text.spoken': wording(p, 'SPEAKER'),
}).filter(([, value]) => value)
</script>

<template>
  <div class="scroll col" tabindex="0" data-testid="notice-text">
    <p v-if="notice.text">{{ notice.text }}</p>
    <section v-for="(p, i) in partsOf(notice)" :key="i">
      <h3 v-if="partsOf(notice).length > 1"><NoticeBadge :of="{ kind: p.all_clear ? 'cancel' : 'alert', colour: p.colour }" /> {{ textOf(p).headline }}</h3>
      <dl><template v-for="[key, value] in rows(p)" :key="key"><dt>{{ $t(`warnings.${key}`) }}</dt><dd>{{ value }}</dd></template></dl>
    </section>
    <FileAudio v-if="notice.recording" :hash="notice.recording.hash" />
    <p v-if="notice.source && notice.warning" class="dim">{{ notice.warning.id.sender }} · {{ notice.warning.id.identifier }}</p>
    <p class="row">
      <button v-for="id in notice.replaces" :key="id" class="small" @click="attempt(() => warnings.show(id))">{{ $t('warnings.earlier') }}</button>
      <a
        v-if="notice.original" :href="`${base}/files/${notice.original.hash}?name=${encodeURIComponent(notice.original.name)}`" :download="notice.original.name"
        @click="attempt(() => follow($event, `/files/${notice.original!.hash}`, notice.original!.name))"
      ><Icon name="down" /> {{ $t('warnings.original') }}</a>
      <span v-if="notice.signed" class="dim">{{ $t('warnings.signed') }}</span>
    </p>
    <details v-if="notice.notes?.length">
      <summary>{{ $t('warnings.notes', { n: notice.notes.length }) }}</summary>
      <p v-for="note in notice.notes" :key="note" class="dim" lang="en">{{ note }}</p>
    </details>
  </div>
</template>

<style scoped>
dl { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: .3rem 1rem; margin: .3rem 0; } dt { color: var(--dim); } audio { flex: none; }
dd, p { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; }
</style>
