<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import FoundCard from '../lookup/FoundCard.vue'
import ThreadView from '../messages/ThreadView.vue'
import { usePeople } from '../people/store'
import { isDutyRoom } from '../record/find'
import { useRecord } from '../record/store'
import { hasBodyClass, useEvent, useWindow } from '../ui/element'
import { offerFocus } from '../ui/focus'
import Icon from '../ui/Icon.vue'
import { isShown } from '../ui/view'
import DutyRoomCard from './DutyRoomCard.vue'
import PersonCard from './PersonCard.vue'
import { CARD_REM, useCard } from './store'

/** The open card. It is no dialog: the page around it stays usable. */
const [card, people, record] = [useCard(), usePeople(), useRecord()]
const person = computed(() => card.number && people.byNumber.get(card.number))
const tall = computed(() => !(person.value || card.found) || card.part === 'history')
const host = useWindow()
const onWorkingScreen = computed(() => host === window && isShown('dispatch'))
const box = ref<HTMLElement>()
watch(box, (shown) => { if (card.part !== 'history') offerFocus(shown) })
const overDialog = ref(false)
watch([() => card.key, () => hasBodyClass('with-dialog')], ([, open], [, before]) => {
  overDialog.value = open && before
})
useEvent('keydown', (e) => {
  if (e.key !== 'Escape' || !box.value || e.defaultPrevented || host.document.querySelector('[role=dialog]')) return
  e.preventDefault() // the map's tool stays open
  card.close()
})
</script>

<template>
  <aside
    v-if="card.key && card.host === host" :key="card.key" ref="box" class="side-card floating col noprint"
    tabindex="-1" data-testid="card"
    :class="{ tall, 'on-map': onWorkingScreen, 'over-dialog': overDialog }"
    :style="{ width: `${CARD_REM}rem` }"
    :aria-label="card.number ? record.nameOf(card.number) : card.found?.name"
  >
    <button class="plain small close" :aria-label="$t('ui.close')" data-testid="card-close" @click="card.close">
      <Icon name="close" />
    </button>
    <PersonCard v-if="person" :person="person" />
    <FoundCard v-else-if="card.found" :person="card.found" />
    <DutyRoomCard v-else-if="card.number && isDutyRoom(card.number)" :number="card.number" />
    <ThreadView v-else-if="card.number" :number="card.number" />
  </aside>
</template>

<style scoped>
.side-card {
  position: absolute; z-index: 10; top: var(--space-2); right: var(--space-2); max-height: calc(100% - 1rem);
  gap: var(--space-2);
  padding: var(--space-3); overflow: auto; outline: none;
}
.on-map { left: 18rem; }
/* Ctrl+K opens a card also while a dialog is open. */
.over-dialog { z-index: 31; }
.tall { height: 100%; }
.close { position: absolute; top: var(--space-2); right: var(--space-2); }
.side-card :deep(.msg), .side-card :deep(.burst) { max-width: 94%; font-size: var(--type-small); }
.side-card :deep(.opts) { gap: var(--space-1) var(--space-2); font-size: var(--type-tiny); }
.side-card :deep(.opts select) { min-height: 1.6rem; padding: 0 1.3em 0 var(--space-1); }
.side-card :deep(textarea::placeholder) { font-size: var(--type-small); }
</style>
