<script setup lang="ts">
import { computed, ref } from 'vue'
import FromBackup from '../status/FromBackup.vue'
import { useEvent } from '../ui/element'
import { stamp } from '../ui/time'
import { lifts as isAllClear, tint } from '../warnings/own'
import type { OwnNotice } from '../wire/types'
import { useAsked } from './asked'
import { useInbox } from './inbox'
import MoreBelow from './MoreBelow.vue'
import NoticeAnswers from './NoticeAnswers.vue'
import { noticeTitle } from './text'
import UrgentKeys from './UrgentKeys.vue'
import { words } from './words'
import DrillMark from './DrillMark.vue'

/** A full-screen warning. `asks`: it isn't confirmed yet. `more`: how many urgent items wait behind it. */
const props = defineProps<{ notice: OwnNotice; more?: number; asks?: boolean }>()
const emit = defineEmits<{ done: [] }>()
const [asked, inbox] = [useAsked(), useInbox()]
/** An order may have come after the all-clear, which then doesn't know of it. */
const orderStands = computed(() => isAllClear(props.notice) && (!!props.notice.order_stands
  || inbox.standing.some((r) => !r.exercise || props.notice.exercise)))
// Report "read" only after a touch: it delays the telephone call, and a lit phone may lie unattended on a table.
useEvent('pointerdown', () => asked.tell(props.notice, 'read'))
const minute = (ms: number) => stamp(ms).slice(0, -3)
const answers = ref<{ sendTyped: () => Promise<boolean> }>()
async function done(): Promise<void> { if (!answers.value || await answers.value.sendTyped()) emit('done') }
</script>

<template>
  <section
    class="urgent notice" :class="tint({ ...notice, order_stands: orderStands })" role="alertdialog"
    :aria-label="noticeTitle(notice)" data-testid="own-warning"
  >
    <div class="said" tabindex="0">
      <p class="kind">
        <DrillMark :drill="!!notice.exercise" />
        <b>{{ notice.calls_off ? words.urgent.call_off : words.notice.kinds[notice.kind] }}</b>
        <span v-if="more">{{ words.urgent.more(more) }}</span>
      </p>
      <FromBackup v-if="asks" :at="notice.at" :text="words.from_backup" :resent="words.resent" />
      <p v-if="orderStands" class="text stands" data-testid="order-stands">{{ words.urgent.order_stands }}</p>
      <p class="text" :class="{ overtaken: orderStands }">{{ noticeTitle(notice) }}</p>
      <p v-if="notice.instruction" class="todo">{{ notice.instruction }}</p>
      <p v-if="notice.description">{{ notice.description }}</p>
      <p>{{ notice.issuer }} {{ minute(notice.at) }}<template v-if="notice.ends"> · {{ words.notice.until(minute(notice.ends)) }}</template></p>
      <MoreBelow />
    </div>
    <div class="reply">
      <NoticeAnswers v-if="notice.answers" ref="answers" :notice="notice" />
      <button class="confirm" data-testid="confirm" @click="done">{{ asks ? words.urgent.confirm : words.urgent.dismiss }}</button>
    </div>
    <UrgentKeys />
  </section>
</template>

<style scoped>
.stands { word-break: keep-all; }
.reply { display: grid; gap: .4rem; }
.reply > form { padding: .3rem; gap: .3rem; } .reply > form :deep(button), .reply > form :deep(div > input) { min-height: 2.45rem; }
.reply > form + .confirm { min-height: 3.2rem; font-size: 1.5rem; }
/* On a small phone the answers must leave room for what to do. */
@media (max-height: 620px) {
  .urgent.notice .text { font-size: 1.3rem; } .urgent.notice .todo { font-size: 1.15rem; }
  .said :deep(.more-below button) { min-height: 2rem; }
}
</style>
