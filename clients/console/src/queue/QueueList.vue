<script setup lang="ts">
import { computed, nextTick, ref, watch } from 'vue'
import { usePlaces } from '../ui/places'
import { useAttention } from './attention'
import { foremost } from './line'
import { urgency, type Matter } from './matter'
import MatterBody from './MatterBody.vue'
import MatterHead from './MatterHead.vue'
import { useQueue } from './store'

/** The queue's rows, of which one is open. The arrow keys open its neighbours. */
const { matters } = defineProps<{ matters: Matter[] }>()
const queue = useQueue()
const list = ref<HTMLElement>()

/**
 * A row keeps its first ID as its key, so it isn't drawn anew when the server places it, or gives it another ID for
 * an exercise's mark.
 */
let before: { id: string; matter: Matter }[] = []
const rows = computed(() => {
  const ids = new Set(matters.map((m) => m.id))
  const kept = new Map(before.map((row) => [row.matter.id, row.id]))
  const vacated = new Map(before.filter((row) => !ids.has(row.matter.id))
    .flatMap((row) => [row.matter.id, ...row.matter.formerly ?? []].map((id) => [id, row.id])))
  const taken = new Set<string>()
  before = matters.map((matter) => {
    let id = kept.get(matter.id) ?? vacated.get(matter.formerly?.find((x) => vacated.has(x)) ?? '') ?? matter.id
    while (taken.has(id)) id += '+'
    taken.add(id)
    return { id, matter }
  })
  return before
})
const { placed, hold, busy } = usePlaces(rows, (r) => urgency(r.matter))
const STEP = 100
const drawn = ref(STEP)

const { open, handsOn } = useAttention(placed, busy, list)

/** It stays in sight however far the list is scrolled. */
const firstLife = computed(() => foremost(placed.value.map((r) => r.matter).filter((m) => m.tone === 'life')))

const reveal = (selector: string) => nextTick(() => {
  const row = list.value?.querySelector<HTMLElement>(selector)
  row?.scrollIntoView?.({ block: 'nearest' })
  return row
})
watch(() => queue.chosen, (id) => id && reveal('.open'))
async function step(from: number, by: number): Promise<void> {
  queue.chosen = (placed.value[from + by] ?? placed.value[from]).matter.id
  ;(await reveal('.open'))?.focus()
}
</script>

<template>
  <div ref="list" class="scroll" data-testid="queue" v-bind="hold">
    <article
      v-for="({ id, matter }, i) in placed.slice(0, drawn)" :key="id" :class="{ open: id === open, first: matter === firstLife }"
      :tabindex="id === open ? 0 : -1" :aria-label="matter.title" :aria-current="id === open"
      data-testid="matter" :data-matter="matter.id" :data-tone="matter.tone" v-bind="handsOn(id)"
      @click.capture="queue.chosen = matter.id" @keydown.up.self.prevent="step(i, -1)" @keydown.down.self.prevent="step(i, 1)"
    >
      <div v-bind="matter.attrs">
        <MatterHead :matter="matter" :open="id === open" />
        <MatterBody v-if="id === open" :matter="matter" />
      </div>
    </article>
    <button v-if="placed.length > drawn" class="plain rest" @click="drawn += STEP">
      {{ $t('queue.rest', { n: placed.length - drawn }) }}
    </button>
    <slot></slot>
  </div>
</template>

<style scoped>
article { border-bottom: 1px solid var(--line); outline-offset: -3px; }
article:not(.open) { cursor: pointer; }
.first:not(.open) { position: sticky; top: 0; z-index: 1; }
.first ~ article { scroll-margin-top: 4.8rem; }
article:focus-visible { padding: 3px; }
.rest { width: 100%; }
</style>
