<script setup lang="ts">
import { ref, shallowRef, watch } from 'vue'
import EmptyPanel from '../ui/EmptyPanel.vue'
import { attempt, explain } from '../ui/fault'
import { all, get } from '../wire/http'
import type { Timeline, TimelineOverview } from '../wire/types'
import { chosenTimeline } from './open'
import SpanDialog from './SpanDialog.vue'
import TimelineChoice from './TimelineChoice.vue'
import TimelineView from './TimelineView.vue'

/** 复盘: chooses a timeline, and shows it. */
const list = shallowRef<Timeline[]>([])
const overview = shallowRef<TimelineOverview>()
const [creating, failure] = [ref(false), ref('')]

const loadList = () => attempt(async () => {
  const before = chosenTimeline.value
  list.value = await all<Timeline>('/timelines')
  if (chosenTimeline.value === before && !list.value.some((x) => x.id === before)) chosenTimeline.value = undefined
})
watch(chosenTimeline, async (id) => {
  overview.value = undefined
  failure.value = ''
  void loadList()
  try {
    const loaded = id && await get<TimelineOverview>(`/timelines/${id}`)
    if (loaded && id === chosenTimeline.value) overview.value = loaded
  } catch (err) { failure.value = explain(err) }
}, { immediate: true })
</script>

<template>
  <div class="page" data-testid="review-page">
    <TimelineView v-if="overview" :key="overview.timeline.id" :first="overview" @changed="loadList">
      <TimelineChoice :list="list" @create="creating = true" />
    </TimelineView>
    <template v-else>
      <div class="row"><TimelineChoice :list="list" @create="creating = true" /></div>
      <EmptyPanel icon="report">{{ failure || $t(chosenTimeline ? 'ui.loading' : 'review.intro') }}</EmptyPanel>
    </template>
    <SpanDialog v-if="creating" @close="creating = false" @saved="creating = false; chosenTimeline = $event.id" />
  </div>
</template>
