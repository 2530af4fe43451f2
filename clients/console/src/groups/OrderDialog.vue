<script setup lang="ts">
import { computed, ref, toRefs, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useFloor } from '../floor/store'
import EndExercise from '../plans/EndExercise.vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import WayLines from '../thin/WayLines.vue'
import { ask } from '../ui/ask'
import { useDraft } from '../ui/draft'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../people/NumberPicker.vue'
import type { Num } from '../wire/types'
import { cutOffFrom } from './cutoff'
import { useLeftOut } from './leftout'
import { explainOrder, orderSitesInstead } from './order_sites'
import { groupsOf, reached } from './orders'
import { useOpenOrders } from './unrecorded'

/** Gives an order (撤离) that everybody hears and confirms. */
const props = defineProps<{ to?: Num[]; words?: string }>()
const emit = defineEmits<{ close: [] }>()
const [record, session, floor, orders, leftOut] = [useRecord(), useSession(), useFloor(), useOpenOrders(), useLeftOut()]
const { t } = useI18n()

/** By default the order goes to the groups that are selected for talking, but not again to an area. */
function usualGroups(): Num[] {
  const selected = floor.selected.map(Number).filter((n) => record.groups.has(n))
  const ordered = orders.open.flatMap(groupsOf)
  const others = selected.filter((n) => !ordered.includes(n) || record.groups.get(n)?.kind !== 'temporary')
  return others.length ? others : selected
}
/** Words and receivers are one draft, or words for one village could come back with another's group. */
const [form, draft] = useDraft(`order ${props.to?.join() ?? ''} ${props.words ?? ''}`,
  () => ({ receivers: props.to ?? usualGroups(), text: props.words ?? t('order.text') }))
const { receivers, text } = toRefs(form.value)
const refusal = ref('')

/** The receivers, and the groups that are patched to them, which hear the order too. */
const groups = computed(() => reached(receivers.value, record.patchOf))
const names = computed(() => groups.value.map(record.nameOf).join('、'))
const cutOff = computed(() => cutOffFrom(groups.value))
watch(groups, () => {
  for (const n of groups.value) void Promise.allSettled([record.needMembers(n), leftOut.load(n)])
}, { immediate: true })
const unsent = computed(() => {
  const body = { groups: receivers.value, text: text.value.trim(), also: leftOut.of(receivers.value) }
  return body.groups.length && body.text ? { path: '/ways/order', body, to: body.groups } : undefined
})

function discard(): void {
  draft.clear()
  emit('close')
}
const give = () => attempt(async () => {
  const words = text.value.trim()
  const question = [cutOff.value, t('order.sure', { groups: names.value, text: words })].filter(Boolean).join('\n')
  if (!(await ask(question, t('order.give'), true))) return
  try {
    await leftOut.giveOrder(receivers.value, words)
      .catch((err: unknown) => orderSitesInstead(err, receivers.value, words))
    // People answer an order by voice, and one of them may need help.
    for (const talk of receivers.value.map(String)) if (!floor.use(talk).listen) void floor.listen(talk, true)
    discard()
  } catch (err) { refusal.value = explainOrder(err, groups.value) }
  await orders.refresh()
})
</script>

<template>
  <Modal :title="$t('order.begin')" long @close="emit('close')">
    <form id="order" class="form" data-testid="order" @submit.prevent="give">
      <b v-if="cutOff" class="verdict warn" role="alert" data-testid="order-cut-off">{{ cutOff }}</b>
      <p v-if="session.site?.exercise" class="warn" data-testid="order-marked">
        {{ $t('exercise.order_marked') }} <EndExercise class="small" />
      </p>
      <NumberPicker v-model="receivers" :kinds="['group']" data-testid="order-groups" />
      <small v-if="groups.length > receivers.length" class="dim">{{ $t('order.patched', { groups: names }) }}</small>
      <input v-model="text" maxlength="100" required data-testid="order-text" :aria-label="$t('order.words')" />
      <WayLines class="warn" :of="unsent" />
      <b v-if="refusal" class="bad" role="alert" data-testid="order-refused">{{ refusal }}</b>
    </form>
    <template #actions>
      <button @click="discard">{{ $t('ui.cancel') }}</button>
      <button class="danger" form="order" data-testid="order-give" :disabled="!receivers.length || !text.trim()">
        {{ $t('order.give') }}
      </button>
    </template>
  </Modal>
</template>
