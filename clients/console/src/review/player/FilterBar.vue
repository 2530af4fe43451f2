<script setup lang="ts">
import type { TimelineKind, TimelineOverview } from '../../wire/types'
import { listKinds } from '../source'
import type { Player } from './player'

/** Chooses what the list shows and what is heard. */
const props = defineProps<{ player: Player; overview: TimelineOverview }>()
const emit = defineEmits<{ area: [] }>()
const { filter } = props.player
function toggle(kind: TimelineKind): void {
  filter.kinds = listKinds.filter((k) => filter.kinds.includes(k) !== (k === kind))
}
function toggleAll(): void { filter.kinds = filter.kinds.length === listKinds.length ? [] : [...listKinds] }
</script>

<template>
  <div class="row">
    <div class="row kinds">
      <button
        v-for="kind in listKinds" :key="kind" class="small" :class="{ on: filter.kinds.includes(kind) }"
        :aria-pressed="filter.kinds.includes(kind)" :data-testid="`review-kind-${kind}`" @click="toggle(kind)"
      >{{ $t(`review.kind.${kind}`) }}</button>
      <button class="small plain" @click="toggleAll">
        {{ $t(filter.kinds.length === listKinds.length ? 'review.no_kinds' : 'review.all_kinds') }}
      </button>
    </div>
    <div class="row grow texts">
      <input
        v-for="field in (['group', 'person', 'words'] as const)" :key="field" v-model="filter[field]" type="search"
        maxlength="60" :list="field === 'group' ? 'review-groups' : undefined" :placeholder="$t(`review.find.${field}`)"
        :aria-label="$t(`review.find.${field}`)" :data-testid="`review-${field}`"
      />
      <datalist id="review-groups">
        <option v-for="name in new Set(overview.groups)" :key="name" :value="name" />
      </datalist>
      <select v-model="filter.only" :aria-label="$t('review.only.all')">
        <option value="">{{ $t('review.only.all') }}</option>
        <option v-if="overview.timeline.kind === 'incident'" value="filed">{{ $t('review.only.filed') }}</option>
        <option value="real">{{ $t('review.only.real') }}</option>
        <option value="exercise">{{ $t('review.only.exercise') }}</option>
      </select>
      <button
        class="small" :class="{ on: filter.area }" :aria-pressed="!!filter.area" :title="$t('review.area_hint')"
        data-testid="review-area" @click="filter.area ? filter.area = undefined : emit('area')"
      >{{ $t('review.area') }}</button>
    </div>
  </div>
</template>

<style scoped>
.texts { min-width: 30rem; }
.kinds, .texts { gap: .25rem; } .kinds button { padding: .1rem .4rem; }
.texts input { flex: 1; width: 5rem; }
.texts input, .texts select { min-height: 1.8rem; padding-top: .1rem; padding-bottom: .1rem; }
</style>
