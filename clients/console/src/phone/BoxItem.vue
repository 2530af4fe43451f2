<script setup lang="ts">
import { computed } from 'vue'
import DeliveryMark from '../delivery/DeliveryMark.vue'
import { clock } from '../ui/time'
import { useAccount } from './account'
import HelpNumbers from './HelpNumbers.vue'
import { lacksRoom, type Item } from './outbox/item'
import { useOutbox } from './outbox/store'
import { deliveryOf } from './progress'
import { reasonOf } from './reasons'
import { shownText } from './text'
import { words } from './words'

/** One item of the outbox, with the reason why the server doesn't have it yet. */
const props = defineProps<{ item: Item }>()
const outbox = useOutbox()
const account = useAccount()
const task = computed(() => props.item.task)
const reason = computed(() => {
  const w = words.value.box
  const fractionSent = outbox.parts[props.item.id]
  const why = props.item.reason ?? ''
  if (props.item.state === 'refused') return words.value.refusal[why] ?? w.refused(reasonOf(why))
  if (lacksRoom(props.item)) return w.no_room
  if (account.disabled) return words.value.refusal.user_disabled
  if (props.item.state === 'held') return w.held
  return fractionSent !== undefined ? w.sending(Math.floor(fractionSent * 100)) : ''
})
const state = computed(() => (account.disabled ? 'unreachable' : deliveryOf(props.item)))
/** The item won't be sent unless the user retries it. */
const stuck = computed(() => outbox.stays(props.item))
</script>

<template>
  <article class="mine waiting" :class="{ stuck }" :data-testid="`waiting-${item.id}`">
    <small>{{ clock(item.at).slice(0, 5) }} <DeliveryMark :state="state" :reason="reason" /></small>
    <p>
      {{ task.kind === 'message' ? shownText(task)
        : task.kind === 'report' ? task.form.title : words.box.kinds[task.kind] }}<small
        v-if="task.kind === 'message' && task.files"
      > · {{ words.box.files(task.files) }}</small>
    </p>
    <template v-if="stuck || lacksRoom(item)">
      <p class="bad" data-testid="stays">{{ stuck ? words.box.stays : words.box.tried_again }}</p>
      <HelpNumbers />
    </template>
    <div v-if="stuck" class="row">
      <button @click="outbox.retry(item)">{{ words.box.again }}</button>
      <button @click="outbox.forget(item.id)">{{ words.remove }}</button>
    </div>
  </article>
</template>
