<script setup lang="ts">
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { noticeTitle } from '../messages/text'
import type { Notice } from '../wire/types'
import { percent } from './division'
import NoticeBadge from './NoticeBadge.vue'
import { useWarnings } from './store'
import { whenIssued, word } from './words'

/**
 * Lists notices with their progress. A notice's `cause` says why it has ended. orphan: it updates or cancels a
 * warning that we never got. elsewhere: it concerns nobody here.
 */
defineProps<{ list: Notice[] }>()
const warnings = useWarnings()

/** The number of intended recipients. An all-clear is withheld from people under a newer warning. */
function meant({ id }: Notice): number {
  const { listed, withheld = 0 } = warnings.tallyOf(id)
  return listed - withheld
}

const deliveredShare = (n: Notice): number =>
  percent({ listed: meant(n), delivered: warnings.tallyOf(n.id).delivered })
</script>

<template>
  <button
    v-for="n in list" :key="n.id" class="notice" :class="{ on: n.id === warnings.chosen }" :aria-current="n.id === warnings.chosen"
    :data-testid="`notice-${n.id}`" @click="warnings.chosen = n.id"
  >
    <span class="title"><NoticeBadge :of="n" /> <b>{{ noticeTitle(n) }}</b></span>
    <small class="row">
      <span class="dim">{{ whenIssued(n) }}</span>
      <span v-if="n.cause" class="dim">{{ word('cause', n.cause) }}</span>
      <span v-else-if="n.orphan" class="warn">{{ $t('warnings.orphan') }}</span>
      <span v-else-if="n.elsewhere" class="dim">{{ $t('warnings.elsewhere') }}</span>
      <DeliveryMark
        v-if="warnings.unreachedOf(n)" state="unreachable" :count="warnings.unreachedOf(n)"
        :reason="warnings.silentOf(n.id).slice(0, 3).map((s) => s.name).join('、')"
      />
      <span v-if="warnings.warnedAbove.get(n.id)">{{ $t('warnings.by_above', { n: warnings.warnedAbove.get(n.id) }) }}</span>
      <span v-else-if="meant(n) && !warnings.silentOf(n.id).length">
        {{ $t('warnings.step.delivered') }} {{ deliveredShare(n) }}%
      </span>
      <b v-if="!n.cause && warnings.tallyOf(n.id).overdue" class="bad">{{ $t('warnings.overdue', { n: warnings.tallyOf(n.id).overdue }) }}</b>
    </small>
  </button>
</template>

<style scoped>
.notice { display: grid; gap: .1rem; flex: none; text-align: left; white-space: normal; padding: .35rem .55rem; } .row { gap: 0 .6rem; }
.title { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden; overflow-wrap: anywhere; }
.title :deep(.badge) { margin-right: .2rem; }
</style>
