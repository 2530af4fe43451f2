<script setup lang="ts">
import { computed, onMounted, ref, shallowRef, watch } from 'vue'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { noticeTitle } from '../messages/text'
import RulesButton from '../roster/RulesButton.vue'
import LedgerButton from '../ledger/LedgerButton.vue'
import EmptyPanel from '../ui/EmptyPanel.vue'
import Modal from '../ui/Modal.vue'
import { span, stamp } from '../ui/time'
import type { Notice, Recipient } from '../wire/types'
import BoardList from './BoardList.vue'
import CallListDialog from './CallListDialog.vue'
import NoticeActions from './NoticeActions.vue'
import NoticeBadge from './NoticeBadge.vue'
import NoticeDelivery from './NoticeDelivery.vue'
import PersonDialog from './PersonDialog.vue'
import { useWarnings } from './store'

/** The call board (叫应): who is overdue, who is being called, who is left, and who has confirmed. */
const warnings = useWarnings()
const dialog = ref<'list' | 'rules'>()
/** The person whose dialog is open. takes: the dispatcher takes over calling them. */
const opened = shallowRef<{ notice: Notice; person: Recipient; takes: boolean }>()
const involvesCalls = (n: Notice) => {
  const tally = warnings.tallyOf(n.id)
  return n.kind === 'call_list' || tally.must_confirm + tally.to_call > 0
}
const boards = computed(() => warnings.open.filter(involvesCalls))
const shown = computed(() => boards.value.find((n) => n.id === warnings.chosen))
// Start with a notice that has somebody overdue, and don't switch away from it automatically.
const first = () => boards.value.find((n) => warnings.tallyOf(n.id).overdue) ?? boards.value[0]
watch(() => shown.value ?? first(), (n) => { if (n) warnings.chosen = n.id }, { immediate: true })
onMounted(warnings.readPlaces)
const open = (person: Recipient, takes: boolean) => { opened.value = { notice: shown.value!, person, takes } }
/**
 * A rule's waits: until the first call (if unread, if read), between rounds, and until a person is overdue.
 */
const ruleDurations = ['unread_s', 'read_s', 'again_s', 'overdue_s'] as const
</script>

<template>
  <div class="page">
    <header class="row">
      <div class="row grow notices">
        <button
          v-for="n in boards" :key="n.id" class="row" :class="{ on: n === shown }" :aria-pressed="n === shown" :title="noticeTitle(n)"
          :data-testid="`board-of-${n.id}`" @click="warnings.chosen = n.id"
        >
          <NoticeBadge :of="n" /><span class="ellipsis">{{ noticeTitle(n) }}</span>
          <small v-if="boards.some((x) => x !== n && x.title === n.title)">{{ stamp(n.at) }} {{ n.text?.slice(0, 12) }}</small>
          <b v-if="warnings.tallyOf(n.id).overdue" class="warn">{{ $t('warnings.overdue', { n: warnings.tallyOf(n.id).overdue }) }}</b>
          <DeliveryMark v-if="warnings.unreachedOf(n)" state="unreachable" :count="warnings.unreachedOf(n)" />
          <b>{{ $t('warnings.board.to_call', { n: warnings.tallyOf(n.id).to_call }) }}</b>
        </button>
      </div>
      <template v-if="shown">
        <LedgerButton :notice="shown.id" />
        <NoticeActions v-if="warnings.writes && shown.kind === 'call_list'" :key="shown.id" :notice="shown" />
        <button data-testid="board-details" @click="warnings.show(shown.id)">{{ $t('warnings.board.details') }}</button>
        <button v-if="shown.rules" data-testid="board-rules" @click="dialog = 'rules'">{{ $t('warnings.rules.title') }}</button>
      </template>
      <RulesButton v-if="warnings.writes" />
      <button v-if="warnings.writes" data-testid="list-new" @click="dialog = 'list'">{{ $t('warnings.list.new') }}</button>
    </header>
    <NoticeDelivery v-if="shown" :key="`delivery-${shown.id}`" class="panel" :notice="shown" @open="open($event, false)" />
    <div v-if="shown" :key="shown.id" class="lists">
      <BoardList v-for="list in (['overdue', 'calling', 'left', 'unreached', 'confirmed'] as const)" :key="list" :notice="shown" :list="list" @open="open" />
    </div>
    <p v-else-if="warnings.failed" class="panel bad" role="alert">{{ $t('warnings.failed') }} {{ warnings.failed }}</p>
    <EmptyPanel v-else class="panel" icon="phone">
      {{ $t(warnings.loaded ? 'warnings.board.none' : 'ui.loading') }}
    </EmptyPanel>
    <PersonDialog v-if="opened" v-bind="opened" @close="opened = undefined" />
    <CallListDialog v-if="dialog === 'list'" @close="dialog = undefined" />
    <Modal v-if="dialog === 'rules' && shown" wide :title="$t('warnings.rules.title')" @close="dialog = undefined">
      <table>
        <thead><tr><th v-for="h in ['name', 'goal', ...ruleDurations, 'rounds']" :key="h">{{ $t(`warnings.rules.${h}`) }}</th></tr></thead>
        <tbody>
          <tr v-for="(r, i) in shown.rules" :key="i">
            <td>{{ r.name }}</td><td>{{ $t(r.confirm ? 'warnings.step.confirmed' : 'warnings.step.delivered') }}</td>
            <td v-for="t in ruleDurations" :key="t">{{ t === 'overdue_s' && !r[t] ? '–' : span(r[t] * 1000) }}</td><td>{{ r.rounds }}</td>
          </tr>
        </tbody>
      </table>
      <p class="dim note">{{ $t('warnings.rules.where') }}</p>
    </Modal>
  </div>
</template>

<style scoped>
header { flex-wrap: nowrap; align-items: start; } header > .row:not(.notices) { flex: none; } .notices { gap: .3rem; max-height: 5rem; overflow: auto; }
.notices button { flex-wrap: nowrap; gap: .4rem; max-width: 100%; } .notices .ellipsis { max-width: 16rem; }
.page { overflow: auto; }
.lists { flex: 1; min-height: 26rem; display: flex; gap: .5rem; } .note { margin-top: .6rem; }
@media (max-width: 820px) { header { flex-wrap: wrap; } .lists { flex-direction: column; } .lists > .list { flex: none; } }
</style>
