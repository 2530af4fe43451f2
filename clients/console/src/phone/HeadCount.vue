<script setup lang="ts">
import { computed, ref } from 'vue'
import { answerWords as w, peopleIn } from '../answers/words'
import { entryOf } from '../groups/orders'
import { useDraft } from '../ui/draft'
import type { ID } from '../wire/types'
import { useAccount } from './account'
import { useFeed } from './feed'
import { useOutbox } from './outbox/store'

/** The user's head count for an order. With `withConfirmation`, the key that confirms the order sends it. */
const props = defineProps<{ order: ID; withConfirmation?: boolean }>()
const [account, feed, outbox] = [useAccount(), useFeed(), useOutbox()]
const [typed] = useDraft(() => `head count ${props.order}`, () => '')
const field = ref<HTMLInputElement>()
const entry = computed(() => {
  const list = feed.orders.get(props.order)
  return list && entryOf(list, account.unit)
})
const waiting = computed(() => outbox.items
  .flatMap(({ task }) => (task.kind === 'head_count' && task.order === props.order ? [task.moved] : [])).at(-1))

/** Sends the number that is in the field, and returns whether none is left behind. */
async function send(): Promise<boolean> {
  if (!typed.value.trim()) return true
  const sent = typed.value
  const moved = peopleIn(sent)
  if (moved === undefined) {
    field.value?.setCustomValidity(w.value.digits)
    field.value?.reportValidity()
    return false
  }
  await outbox.write({ kind: 'head_count', order: props.order, moved })
  if (typed.value === sent) typed.value = ''
  return true
}
defineExpose({ send })
</script>

<template>
  <form v-if="entry" class="head-count" novalidate @submit.prevent="send">
    <div>
      <input
        ref="field" v-model="typed" inputmode="numeric" :placeholder="w.total" :aria-label="w.total"
        data-testid="head-count" @input="field?.setCustomValidity('')"
      />
      <button v-if="!withConfirmation" :disabled="!typed.trim()" data-testid="head-count-send">{{ w.send }}</button>
    </div>
    <b v-if="entry.counted" role="status" data-testid="head-count-recorded">{{ w.recorded }}{{ w.moved(entry.moved ?? 0) }}</b>
    <b v-if="waiting !== undefined" class="warn" role="status">{{ w.waiting }}{{ w.moved(waiting) }}</b>
  </form>
</template>

<style scoped>
form { flex: none; display: grid; gap: .3rem; font-size: 1rem; text-align: left; }
div { display: flex; gap: .4rem; } input { flex: 1; width: 100%; min-width: 0; min-height: 2.45rem; }
</style>
