<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import PersonAnswers from '../answers/PersonAnswers.vue'
import { resultOf as resultOfCall } from '../calls/direction'
import { useCalls } from '../calls/store'
import LaterOrders from '../groups/LaterOrders.vue'
import { noticeTitle } from '../messages/text'
import PersonName from '../people/PersonName.vue'
import { usePeople } from '../people/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import Modal from '../ui/Modal.vue'
import { stamp } from '../ui/time'
import { isHeld, postWithUndo } from '../ui/undo'
import { all, get, post } from '../wire/http'
import type { Notice, NoticeInfo, Placing, Recipient } from '../wire/types'
import { lifts } from './own'
import { keyOf, settled } from './recipients'
import { useWarnings } from './store'
import { whoCalls } from './unreached'
import { meansOf, resultOf, word } from './words'
import RealMark from '../plans/RealMark.vue'

/**
 * One person's evidence. The dispatcher calls the person here and records their spoken confirmation.
 * takes: the call begins as soon as the dialog opens.
 */
const props = defineProps<{ notice: Notice; person: Recipient; takes?: boolean }>()
const emit = defineEmits<{ close: [] }>()
const [warnings, session, record, people, calls] = [useWarnings(), useSession(), useRecord(), usePeople(), useCalls()]
const { t } = useI18n()
/** The recipient, kept up to date by events. */
const recipient = shallowRef(props.person)
onUnmounted(warnings.follow((p) => {
  if (p.notice === props.notice.id) recipient.value = p.recipients?.find((x) => keyOf(x) === keyOf(recipient.value)) ?? recipient.value
}))
/** The order for which the notice is a call list. */
const order = ref<string>()
if (props.notice.kind === 'call_list') {
  void attempt(async () => { order.value = (await get<NoticeInfo>(`/notices/${props.notice.id}`)).order })
}
const path = `/notices/${props.notice.id}/recipients/${props.person.unit}`
const atOwnSite = props.person.site === session.site?.number
/** A person who has confirmed may still have to answer a request to stand in. */
const canAct = computed(() => atOwnSite && warnings.writes && (!recipient.value.confirmed || !!recipient.value.stand_in?.open))
const note = ref('')
const mobiles = ref<string[]>([])
/** What can be dialled: the unit's own number if it takes calls, then the person's mobiles. */
const phones = computed((): Placing[] => [
  ...(people.rings(recipient.value.unit) ? [{ to: recipient.value.unit }] : []),
  ...mobiles.value.map((digits) => ({ digits })),
])
/** The dispatcher's own call. A call that is refused at once would otherwise leave no trace here. */
const callID = ref('')
const liveCall = computed(() => calls.live.get(callID.value))
const endedCall = computed(() => record.calls.get(callID.value))
const steps = ['sent', 'delivered', 'read', 'confirmed'] as const

/** Takes the person over, so that the system doesn't ring meanwhile. A call that is under way is connected here. */
async function call(to?: Placing): Promise<void> {
  const noticeEnded = !!props.notice.cause
  const takenByMe = recipient.value.taken?.by === session.name
  if (!settled(recipient.value) && !noticeEnded && !takenByMe) {
    recipient.value = await post<Recipient>(`${path}/take`)
    if (recipient.value.calling) return
  }
  if (!to) return
  try {
    callID.value = (await calls.place({ ...to, notice: props.notice.id })).id
  } catch (err) {
    // The call failed: release the person, so that they aren't shown as being called and automatic calls resume.
    if (recipient.value.taken?.by === session.name) recipient.value = await post<Recipient>(`${path}/release`).catch(() => recipient.value)
    throw err
  }
}
const answers = ref<{ sendTyped: () => Promise<boolean> }>()
async function finish(verb: 'confirm' | 'release'): Promise<void> {
  if (answers.value && !await answers.value.sendTyped()) return
  if (verb === 'confirm') {
    const words = t('order.confirming', { name: props.person.name })
    postWithUndo({ about: path, words, path: `${path}/confirm`, body: { note: note.value } })
  } else if (!await attempt(() => post(`${path}/release`))) return
  emit('close')
}
onMounted(async () => {
  if (atOwnSite) await attempt(async () => { mobiles.value = await all<string>(`/contacts/${recipient.value.unit}/telephones`) })
  if (props.takes && (recipient.value.calling || phones.value.length)) await attempt(() => call(phones.value[0]))
})
</script>

<template>
  <Modal
    :title="[recipient.name, recipient.duty, recipient.division && warnings.nameOf(recipient.division)].filter(Boolean).join(' · ')"
    @close="emit('close')"
  >
    <form id="person" class="form" @submit.prevent="finish('confirm')">
      <p class="dim">
        <RealMark :mark="notice.exercise" />
        {{ notice.exercise ? $t('warnings.drill') : '' }}{{ noticeTitle(notice) }} · {{ word('why', recipient.why) }}
        <PersonName v-if="atOwnSite" class="chip" :unit="recipient.unit" name="">{{ $t('card.facts') }}</PersonName>
      </p>
      <p v-if="notice.kind === 'call_list' && notice.text">{{ notice.text }}</p>
      <LaterOrders v-if="order" :order="order" />
      <p v-if="!atOwnSite" class="warn">{{ whoCalls(recipient, notice.id) }}</p>
      <p v-if="recipient.unreachable" class="bad">{{ word('unreached', recipient.unreachable) }} · {{ word('advice', recipient.unreachable) }}</p>
      <b v-if="recipient.stand_in?.open" class="warn">{{ $t('warnings.board.tell_deputy', { names: recipient.stand_in.for }) }}</b>
      <div v-if="canAct" class="row">
        <button v-for="p in phones" :key="p.digits ?? ''" type="button" @click="attempt(() => call(p))">
          <Icon name="phone" /> {{ p.digits ?? $t('people.call') }}
        </button>
        <b v-if="!phones.length" class="warn">{{ $t('warnings.board.no_phone') }}</b>
        <span v-if="recipient.taken" class="good">{{ $t('warnings.board.taken', { by: record.personOf(recipient.taken.by) }) }}</span>
      </div>
      <b v-if="liveCall" role="status">{{ $t(`calls.state.${liveCall.state}`) }}</b>
      <b v-else-if="endedCall" class="warn" role="status" data-testid="person-called">
        {{ $t('warnings.board.call_ended', { result: resultOfCall(endedCall) }) }}
      </b>
      <label v-if="canAct" class="field"><span>{{ $t('warnings.board.note') }}</span><input v-model="note" maxlength="40" data-testid="person-note" /></label>
      <div class="history">
        <template v-for="s in steps" :key="s">
          <p v-if="recipient[s]">{{ stamp(recipient[s].at) }} <b>{{ $t(`warnings.step.${s}`) }}</b> {{ meansOf(recipient[s]) }} {{ recipient[s].note }}</p>
        </template>
        <p v-for="a in recipient.attempts" :key="a.id" class="dim">{{ stamp(a.began) }} {{ meansOf(a) }} {{ resultOf(a) }}</p>
        <p v-if="recipient.deputy">
          {{ $t('warnings.board.deputy', { name: record.nameOf(recipient.deputy) }) }}
          {{ recipient.covered ? $t('warnings.covered') : '' }}
        </p>
      </div>
    </form>
    <PersonAnswers
      v-if="!lifts(notice)" ref="answers" :answers="recipient.answers" :division="recipient.division"
      :path="atOwnSite && warnings.writes ? path : ''"
    />
    <template v-if="canAct" #actions>
      <button v-if="recipient.taken" data-testid="person-release" @click="finish('release')">{{ $t('warnings.board.release') }}</button>
      <button class="primary" form="person" :disabled="isHeld(path)" data-testid="person-confirm">
        {{ $t('warnings.board.confirm') }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>p { margin: 0; } .history { max-height: 9rem; overflow: auto; }</style>
