<script setup lang="ts">
import { computed } from 'vue'
import { play, replay } from '../journal/player'
import AttachedSound from '../messages/AttachedSound.vue'
import { openDialog } from '../queue/dialog'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import { minute } from '../warnings/words'
import { get } from '../wire/http'
import type { Burst, QueuePart } from '../wire/types'
import { messageOf, readText } from './deeds'
import EndDialog from './EndDialog.vue'
import { isGathered, type OpenMatter } from './open'
import { saidIn, senderOf, wordsOf } from './words'

/** A row's texts, each whole, its missed calls and its latest speech. In the gathered row each has its own button. */
const { matter } = defineProps<{ matter: OpenMatter }>()
const record = useRecord()
const gathered = computed(() => isGathered(matter))
const said = computed(() => saidIn(matter))
const speech = computed(() => matter.parts.filter((p) => p.object === 'burst').sort((a, b) => b.since - a.since).at(0))
const soundOf = (p: QueuePart) => messageOf(p)?.attachments?.find((file) => file.type.startsWith('audio/'))
const isMarked = (p: QueuePart) => !gathered.value && !matter.waits && matter.unread.includes(p)
const hear = ({ key }: QueuePart) => attempt(async () => play(await get<Burst>(`/bursts/${key}`)))
/** A matter's latest words matter most, while the gathered texts are worked off from the top. */
const vEnd = (list: HTMLElement, { value, oldValue }: { value: number; oldValue: number | null }) => {
  if (value && value !== oldValue) list.scrollTop = list.scrollHeight
}
</script>

<template>
  <div v-if="said.length" v-end="gathered ? 0 : said.length" class="scroll texts" tabindex="0" data-testid="text-list">
    <div v-for="p in said" :key="p.key" class="text" :data-testid="`outside-${p.key}`">
      <p class="grow">
        <span class="dim">{{ `${minute(messageOf(p)?.written ?? p.since)} ` }}</span>
        <b v-if="isMarked(p)" class="warn" data-testid="part-new">{{ `${$t('matter.new')} ` }}</b>
        <b>{{ senderOf(p) }}</b>
        {{ wordsOf(p) }}
        <b v-if="messageOf(p) && !record.messages.has(p.key)" class="warn">{{ $t('warnings.outside.held') }}</b>
      </p>
      <AttachedSound v-if="soundOf(p)" :file="soundOf(p)!" />
      <button
        v-if="gathered && p.object === 'message'" class="small" data-testid="outside-read"
        @click="attempt(() => readText(p))"
      >
        {{ $t('queue.take') }}
      </button>
      <button
        v-else-if="gathered && p.matter" class="small" data-testid="missed-end"
        @click="openDialog(EndDialog, { part: p.key })"
      >
        {{ $t('queue.close') }}
      </button>
    </div>
  </div>
  <p v-if="speech">
    <span class="dim">{{ `${minute(speech.since)} ` }}</span>
    <button class="link" data-testid="matter-speech" @click="hear(speech)">
      {{ $t(replay.playing && replay.id === speech.key ? 'matter.stop' : 'matter.hear') }}
    </button>
  </p>
</template>

<style scoped>
.texts { max-height: 14rem; }
/* The button stands at a text's end, so that nobody takes lines that are out of view. */
.text { display: flex; gap: var(--space-2); align-items: flex-end; padding: .1rem 0; }
p { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; }
</style>
