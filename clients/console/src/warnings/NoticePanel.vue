<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import AnswersTab from '../answers/AnswersTab.vue'
import { noticeTitle } from '../messages/text'
import PlanProposals from '../plans/PlanProposals.vue'
import SignedBy from '../signoff/SignedBy.vue'
import LedgerButton from '../ledger/LedgerButton.vue'
import { useRecord } from '../record/store'
import { attempt } from '../ui/fault'
import { go } from '../ui/view'
import type { Notice, Recipient } from '../wire/types'
import CoverageTab from './CoverageTab.vue'
import { ordersAfter, wordsOfOrder } from './later_orders'
import { endOf, flagsOf } from './notice'
import NoticeActions from './NoticeActions.vue'
import NoticeBadge from './NoticeBadge.vue'
import NoticeDelivery from './NoticeDelivery.vue'
import NoticeText from './NoticeText.vue'
import PeopleTab from './PeopleTab.vue'
import PersonDialog from './PersonDialog.vue'
import { partnersOffline } from './readers'
import type { Filter } from './recipients'
import SpreadTab from './SpreadTab.vue'
import { useWarnings } from './store'
import { minute, whenIssued, word } from './words'

/**
 * One notice: what it says, how far it has got, and what can be done with it. Its `cause` says why it ended.
 */
const props = defineProps<{ notice: Notice }>()
const [warnings, record] = [useWarnings(), useRecord()]
const tally = computed(() => warnings.tallyOf(props.notice.id))
const tabs = ['people', 'places', 'answers', 'spread', 'text'] as const
// A warning that was written elsewhere opens on its text. source: the intake that it came by. orphan: it
// updates or cancels a warning that we never got.
const tab = ref<(typeof tabs)[number]>(props.notice.source || props.notice.orphan ? 'text' : 'people')
const filter = ref<Filter>({ state: '' })
const person = shallowRef<Recipient>()
function showPeople(f: Filter): void { filter.value = f; tab.value = 'people' }
</script>

<template>
  <section class="panel col notice" data-testid="notice">
    <header class="row">
      <div class="grow">
        <h2><NoticeBadge :of="notice" /> {{ noticeTitle(notice) }}</h2>
        <span class="dim">
          {{ whenIssued(notice) }} ·
          {{ notice.source ? $t('warnings.from', { source: word('source', notice.source) }) : record.issuerOf(notice.by) }}
          <template v-if="endOf(notice)"> · {{ $t('warnings.until', { at: minute(endOf(notice)) }) }}</template>
        </span>
        <SignedBy :signature="notice.signoff" />
        <b v-if="notice.cause" class="warn" data-testid="notice-cause"> · {{ word('cause', notice.cause) }}</b>
        <button v-if="notice.replaced_by" class="small" @click="attempt(() => warnings.show(notice.replaced_by!))">{{ $t('warnings.later') }}</button>
      </div>
      <LedgerButton :notice="notice.id" />
      <NoticeActions v-if="warnings.writes" :notice="notice" />
    </header>
    <p v-for="f in flagsOf(notice)" :key="f" class="verdict warn" :data-testid="`flag-${f}`">{{ $t(`warnings.flag.${f}`, { site: notice.watched }) }}</p>
    <p v-for="line in notice.warning && !notice.cause ? partnersOffline() : []" :key="line" class="verdict bad">
      {{ line }}
    </p>
    <p v-for="o in ordersAfter(notice)" :key="o.id" class="verdict bad" data-testid="notice-later-order">
      {{ $t('warnings.later_order', wordsOfOrder(o)) }}
    </p>
    <NoticeDelivery :notice="notice" @open="person = $event" />
    <PlanProposals :notice="notice" />
    <div class="row tabs">
      <button
        v-for="t in tabs" :key="t" :class="{ on: t === tab }" :aria-pressed="t === tab" :data-testid="`notice-tab-${t}`"
        @click="tab = t"
      >
        {{ $t(`warnings.tab.${t}`) }}
      </button>
      <span class="grow"></span>
      <button v-if="tally.to_call && !notice.cause" :class="{ danger: tally.overdue }" data-testid="to-board" @click="go('callboard')">
        <b>{{ tally.to_call }}</b> {{ $t('warnings.state.to_call') }}
        <template v-if="tally.overdue">· {{ $t('warnings.overdue', { n: tally.overdue }) }}</template> →
      </button>
    </div>
    <PeopleTab v-if="tab === 'people'" v-model="filter" :notice="notice" />
    <CoverageTab v-else-if="tab === 'places'" :notice="notice" @list="showPeople({ state: '', division: $event })" />
    <AnswersTab v-else-if="tab === 'answers'" :notice="notice" @list="showPeople" />
    <SpreadTab v-else-if="tab === 'spread'" :notice="notice" />
    <NoticeText v-else :notice="notice" />
    <PersonDialog v-if="person" :notice="notice" :person="person" @close="person = undefined" />
  </section>
</template>

<style scoped>
.notice { min-height: 0; gap: .45rem; } header { align-items: start; } p { margin: 0; } .verdict { padding: .2rem .7rem; font-size: 1rem; }
h2 { font-size: 1.3rem; overflow-wrap: anywhere; max-height: 2.6em; overflow: hidden; } h2 :deep(.badge), header .small { margin: 0 .15rem; }
.tabs { gap: .3rem; }
</style>
