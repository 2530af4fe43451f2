<script setup lang="ts">
import { useDraft } from '../ui/draft'
import Icon from '../ui/Icon.vue'
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useCalls } from '../calls/store'
import { usePartners } from '../partners/store'
import { useQueue } from '../queue/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { toast } from '../ui/toast'
import { now, span, stamp, day } from '../ui/time'
import type { Handover, List, Me, Message, Position } from '../wire/types'
import { get, post } from '../wire/http'
import { useDuty } from '../duty/store'
import { textOf } from '../messages/text'
import HandoverNotices from './HandoverNotices.vue'
import HandoverPart from './HandoverPart.vue'
import HandoverPartners from './HandoverPartners.vue'
import HandoverPlans from './HandoverPlans.vue'
import HandoverQueue from './HandoverQueue.vue'
import HandoverReports from './HandoverReports.vue'
import { awaitedNames, failures, loadSigning, notes, toSign, unopened, unsignedOf, type Unopened } from './open'
import OpenMatters from './OpenMatters.vue'

/**
 * Lists everything that is still open when a position is taken or left.
 * With `doing` set to 'note', the occupant only writes a note for the next shift, and stays.
 */
const props = defineProps<{ position: Position; doing: 'take' | 'leave' | 'note' }>()
const emit = defineEmits<{ close: [] }>()
const record = useRecord()
const session = useSession()
const calls = useCalls()
const duty = useDuty()
const { t } = useI18n()
const [note, draft] = useDraft(`hand-over ${props.position.number}`, () => '')
const title = computed(() => (props.doing === 'note' ? t('duty.leave_note') : t(`handover.${props.doing}`, { name: props.position.name })))
const acknowledged = ref(false)
const checking = ref(true)
const patches = computed(() => [...record.patches.values()])
/** The messages that need signatures, and the position's own urgent ones. */
const messagesToCheck = ref<Message[]>([])
/** Messages that this position has yet to sign for. */
const incomingUnsigned = computed(() => toSign(messagesToCheck.value, props.position))
/** Messages from this position that somebody lacks, or hasn't signed for. */
const outgoingUnconfirmed = computed(() => unsignedOf(messagesToCheck.value, props.position))
const [siteFaults, partners] = [ref<string[]>([]), usePartners()]
const faultTitles = computed(() =>
  siteFaults.value.concat(partners.list.filter(partners.isCutOff).map(({ name }) => t('partners.cut_from', { name }))))
const unreadThreads = ref<Unopened[]>([])
const waitingCalls = computed(() => [...calls.waiting, ...calls.list.filter((c) => c.state === 'held')])
const previousNotes = ref<Handover[]>([])
const queue = useQueue()
const unconfirmedText = (m: Message) =>
  t('duty.unconfirmed', { n: awaitedNames(m).length, names: awaitedNames(m).join('、') })
// Ask the server for open items: the page's copy of the record lacks older messages.
onMounted(async () => {
  await attempt(async () => {
    await queue.load()
    previousNotes.value = notes((await get<List<Handover>>(`/positions/${props.position.number}/handovers`)).items ?? [])
    siteFaults.value = await failures()
    messagesToCheck.value = await loadSigning(props.position)
    unreadThreads.value = await unopened()
  })
  checking.value = false
})
const confirmLabel = computed(() => {
  if (props.doing === 'note') return t('ui.save')
  return props.doing === 'take' ? t('handover.confirm_take') : t('handover.confirm_leave')
})
const print = () => window.print()
async function confirm() {
  const done = await attempt(async () => {
    // A note alone is saved by taking the position again.
    await post(`/positions/${props.position.number}/${props.doing === 'leave' ? 'leave' : 'take'}`, { note: note.value.trim() })
    draft.clear()
    session.me = await get<Me>('/me')
  })
  if (done && props.doing === 'note') toast(t('duty.note_saved'))
  if (done) emit('close')
}
</script>

<template>
  <Modal :title="title" wide @close="emit('close')">
    <div class="sheet" data-testid="handover">
      <p class="dim">
        {{ day(now) }} {{ stamp(now) }} · {{ $t('handover.from') }} <b>{{ record.personOf(position.occupant) || $t('positions.empty') }}</b>
        <template v-if="doing !== 'note'"> → {{ $t('handover.to') }} <b>{{ doing === 'take' ? record.personOf(session.name) : $t('positions.empty') }}</b>
        </template>
      </p>
      <p v-if="session.site?.exercise" class="warn" data-testid="handover-exercise">
        <b>{{ $t('handover.exercise', { name: session.site.exercise }) }}</b>
      </p>
      <p v-for="h in previousNotes" :key="h.id" class="note" data-testid="handover-before">
        <b>{{ $t('duty.note_from', { who: record.personOf(h.from), at: stamp(h.at) }) }}</b> {{ h.note }}
      </p>
      <p v-if="checking" class="warn">{{ $t('handover.checking') }}</p>
      <p v-else-if="queue.failed" class="warn">{{ $t('tasks.unknown') }}</p>
      <HandoverPart
        v-slot="{ row: x }" icon="siren" level="bad" :title="$t('duty.open_incidents', { n: duty.open.length })" :rows="duty.open"
        :none="$t('duty.no_incidents')" data-testid="handover-incidents"
      >
        {{ x.title }} {{ x.place }} · {{ $t(`duty.level_${x.level ?? 0}`) }} · {{ span(now - x.began) }}
      </HandoverPart>
      <OpenMatters />
      <HandoverQueue />
      <HandoverNotices />
      <HandoverPart
        v-if="unreadThreads.length" v-slot="{ row }" icon="pen" level="warn" :rows="unreadThreads" none=""
        :title="$t('handover.unopened', { n: unreadThreads.length })" data-testid="handover-unopened"
      >
        {{ row.line }}
      </HandoverPart>
      <HandoverPlans />
      <HandoverReports />
      <HandoverPartners />
      <HandoverPart
        v-slot="{ row: p }" icon="patch" :title="$t('handover.patches', { n: patches.length })" :rows="patches" :none="$t('handover.no_patches')"
      >
        {{ p.name }}：{{ p.groups.map(record.nameOf).join(' + ') }} · {{ record.personOf(p.by) }} {{ stamp(p.at) }}
      </HandoverPart>
      <HandoverPart
        v-slot="{ row: m }" icon="pen" level="warn" :title="$t('handover.unsigned', { n: incomingUnsigned.length })" :rows="incomingUnsigned"
        :none="checking ? '…' : $t('handover.no_unsigned')"
      >
        {{ stamp(m.at) }} · {{ record.nameAt(m.from, m.at) }}：{{ textOf(m) || $t('messages.files') }}
      </HandoverPart>
      <HandoverPart
        v-if="outgoingUnconfirmed.length" v-slot="{ row: m }" icon="pen" level="warn"
        :title="$t('duty.awaited', { n: outgoingUnconfirmed.length })" :rows="outgoingUnconfirmed" none=""
        data-testid="handover-awaited"
      >
        {{ stamp(m.at) }} → {{ m.to.map(record.nameOf).join('、') }}：{{ textOf(m) || $t('messages.files') }} · {{ unconfirmedText(m) }}
      </HandoverPart>
      <HandoverPart
        v-slot="{ row: c }" icon="phone" level="warn" :title="$t('duty.waiting', { n: waitingCalls.length })" :rows="waitingCalls"
        :none="$t('duty.no_waiting')"
      >
        {{ calls.partyOf(c) }} · {{ $t(`calls.state.${c.state}`) }} {{ span(now - c.since) }}
      </HandoverPart>
      <HandoverPart
        v-slot="{ row: f }" icon="warn" level="warn" :title="$t('duty.failures', { n: faultTitles.length })" :rows="faultTitles" :none="$t('duty.no_failures')"
        data-testid="handover-failures"
      >
        {{ f }}
      </HandoverPart>
      <label class="field noprint"><span>{{ $t('handover.note') }}</span><textarea v-model="note" rows="3" data-testid="handover-note"></textarea></label>
      <p v-if="note" class="printonly">{{ $t('handover.note') }}：{{ note }}</p>
      <p class="printonly sign">{{ $t('handover.sign') }}</p>
    </div>
    <template #actions>
      <span v-if="doing === 'note'" class="grow"></span>
      <label v-else class="inline grow">
        <input v-model="acknowledged" type="checkbox" data-testid="handover-read" />{{ doing === 'take' ? $t('handover.read') : $t('handover.told') }}
      </label>
      <button @click="print"><Icon name="print" /> {{ $t('ui.print') }}</button>
      <button class="primary" data-testid="handover-confirm" :disabled="doing === 'note' ? !note.trim() : !acknowledged || checking" @click="confirm">
        {{ confirmLabel }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>
.note { border-left: .25rem solid var(--accent); padding: .3rem .6rem; background: var(--on); white-space: pre-wrap; }
.printonly { display: none; }
@media print { .printonly { display: block; } .sign { margin-top: 3rem; } }
</style>
