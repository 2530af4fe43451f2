<script setup lang="ts">
import { computed, nextTick, ref, watch } from 'vue'
import { day } from '../../ui/time'
import type { TimelineOverview } from '../../wire/types'
import { idOf } from '../source'
import { moment, siteNames, travels } from '../words'
import ItemRow from './ItemRow.vue'
import type { Player } from './player'
import { repeatsOfOrders } from './repeats'
import { knownAt } from './scene'

/** Lists what happened around the moment. A line marks the moment. */
const props = defineProps<{ player: Player; overview: TimelineOverview }>()
const { rows, passed, at, options } = props.player
const names = computed(() => siteNames(props.overview))
/** Changes only when this site learns of a row, so that the list isn't drawn at every tick. */
const knownRows = computed(() => rows.items.value.filter((x) => options.knew && knownAt(x, at.value)).length)
const past = computed(() => rows.items.value.slice(0, passed.value))
const shown = ref(rows.items.value)
watch([past, knownRows, () => options.knew], () => {
  shown.value = options.knew ? past.value.filter((x) => knownAt(x, at.value)) : rows.items.value
}, { immediate: true })
const repeats = computed(() => repeatsOfOrders(shown.value))
const unknown = computed(() => past.value.filter(travels).length - shown.value.filter(travels).length)
const line = computed(() => (options.knew ? shown.value.length : passed.value))
const startsDay = (i: number) => !i || day(shown.value[i].at) !== day(shown.value[i - 1].at)
const complete = computed(() => rows.until.value >= props.overview.to)

const box = ref<HTMLElement>()
/** Only the list scrolls: scrollIntoView would move the whole page. */
async function showMoment(): Promise<void> {
  await nextTick()
  const [list, mark] = [box.value, box.value?.querySelector<HTMLElement>('.now')]
  if (list && mark) list.scrollTop = mark.offsetTop - list.clientHeight * 0.6
}
watch([line, () => options.knew], () => { if (at.value >= rows.from.value) void showMoment() })
const EARLIER_MS = 10 * 60e3
</script>

<template>
  <div ref="box" class="scroll list" tabindex="0" :aria-label="$t('review.tab.timeline')" data-testid="review-list">
    <button
      v-if="player.hasEarlier.value" class="small plain edge" @click="player.seek(rows.from.value - EARLIER_MS)"
    >{{ $t('review.earlier', { at: moment(rows.from.value) }) }}</button>
    <ol>
      <template v-for="(item, i) in shown" :key="idOf(item)">
        <li v-if="i === line" class="now"></li>
        <li v-if="startsDay(i)" class="day dim">{{ day(item.at) }}</li>
        <ItemRow
          v-if="!repeats.has(item)" :item="item" :player="player" :own-site="overview.site"
          :site-name="item.site === overview.site ? undefined : names.get(item.site)"
        />
      </template>
      <li v-if="line === shown.length" class="now"></li>
    </ol>
    <p v-if="options.knew" class="edge dim" data-testid="review-unknown">
      {{ $t('review.knew_hint') }} <b v-if="unknown" class="warn">{{ $t('review.unknown', { n: unknown }) }}</b>
    </p>
    <p v-else-if="complete" class="edge dim" data-testid="review-end">
      {{ $t(shown.length ? 'review.list_end' : 'review.nothing') }}
    </p>
    <p v-else-if="rows.busy.value" class="edge dim">{{ $t('review.searching', { at: moment(rows.until.value) }) }}</p>
    <button v-else class="small edge" data-testid="review-more" @click="player.moreRows">
      {{ $t('review.later') }}
    </button>
  </div>
</template>

<style scoped>
.list { position: relative; flex: 1; }
ol { margin: 0; padding: 0; list-style: none; }
.now { border-top: 2px solid var(--accent); }
.day { padding: .2rem var(--space-2) 0; font-size: var(--type-small); }
.edge { display: block; margin: var(--space-2) auto; text-align: center; }
</style>
