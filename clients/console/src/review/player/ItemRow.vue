<script setup lang="ts">
import { computed } from 'vue'
import Icon from '../../ui/Icon.vue'
import { clock } from '../../ui/time'
import type { TimelineItem } from '../../wire/types'
import { idOf } from '../source'
import { labelOf, notesOf, partiesOf } from '../words'
import ItemFile from './ItemFile.vue'
import type { Player } from './player'
import { cameBy } from './scene'

const props = defineProps<{ item: TimelineItem; player: Player; ownSite: number; siteName?: string }>()
const id = computed(() => idOf(props.item))
const isSpeech = computed(() => props.item.kind === 'speech')
const notes = computed(() => notesOf(props.item, props.ownSite).join(' · '))
const lacks = computed(() =>
  ['unreached', 'unconfirmed', 'missed', 'step_failed', 'step_cancelled'].includes(props.item.what ?? ''))
function hear(): void {
  const { options, play } = props.player
  options.sound = true
  play(props.item.at)
}
</script>

<template>
  <li class="item" :class="{ sounding: player.voices.sounding.has(id) }" :data-kind="item.kind" :data-at="item.at">
    <button class="link num" :title="$t('review.go_here')" @click="player.seek(item.at)">{{ clock(item.at) }}</button>
    <div class="words">
      <div class="row head">
        <span class="chip" :class="{ bad: item.urgent, warn: lacks }">{{ labelOf(item) }}</span>
        <b v-if="item.exercise">{{ $t('warnings.drill') }}</b>
        <b class="parties">{{ partiesOf(item) }}</b>
        <small v-if="siteName" class="dim">{{ siteName }}</small>
        <button
          v-if="isSpeech && item.files?.[0]?.ref" class="small plain" :aria-label="$t('review.hear')"
          data-testid="review-hear" @click="hear"
        >
          <Icon :name="player.voices.sounding.has(id) ? 'speak' : 'play'" />
        </button>
        <small v-else-if="isSpeech" class="warn">{{ $t('review.no_recording') }}</small>
        <small v-if="player.voices.failed.has(id)" class="bad">{{ $t('review.unplayable') }}</small>
      </div>
      <p v-if="item.text" class="text">{{ item.text }}</p>
      <div v-if="!isSpeech && item.files" class="row">
        <template v-for="(file, i) in item.files" :key="i">
          <ItemFile v-if="!player.options.knew || cameBy(file, player.at.value)" :file="file" :source="player.source" />
          <small v-else class="warn">{{ $t('review.late.file', { name: file.name }) }}</small>
        </template>
      </div>
      <small v-if="notes" class="dim">{{ notes }}</small>
    </div>
  </li>
</template>

<style scoped>
.item { display: flex; gap: var(--space-2); align-items: baseline; padding: .3rem var(--space-2); }
.sounding { background: var(--talk-bg); }
.words { flex: 1; min-width: 0; } .head { gap: .1rem .4rem; } .parties { overflow-wrap: anywhere; }
.text { margin: .1rem 0 0; max-height: 24em; overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; }
</style>
