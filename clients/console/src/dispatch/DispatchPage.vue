<script setup lang="ts">
import { ref, shallowRef, useTemplateRef, watch } from 'vue'
import GroupList from '../groups/GroupList.vue'
import LinksPanel from '../links/LinksPanel.vue'
import DeskMap from '../map/DeskMap.vue'
import PositionList from '../map/PositionList.vue'
import OrgTree from '../people/OrgTree.vue'
import { useRecord } from '../record/store'
import TrackLayer from '../tracks/TrackLayer.vue'
import { useWindow } from '../ui/element'
import { view } from '../ui/view'
import type { TrackPoint } from '../wire/types'
import ActionColumn from './ActionColumn.vue'

/** The working screen (指挥一张图): groups and people, the map, and what needs action. No column ever widens. */
const tabs = { groups: 'groups.title', people: 'people.tree', plot: 'plot.title' }
/** A second window has only the map and its points, since the rest stays at the desk. */
const isDesk = useWindow() === window
const tab = ref<keyof typeof tabs>(isDesk ? 'groups' : 'plot')
const positions = useTemplateRef('positions')
const track = shallowRef<TrackPoint[]>()
watch(tab, useRecord().needNames)
watch(view, () => { // the address #plot names that tab
  if (view.value !== 'plot') return
  tab.value = 'plot'
  history.replaceState(null, '', '#dispatch')
  view.value = 'dispatch'
}, { immediate: true })
/** People are dragged into groups. The timer is for Chromium, which cancels a drag whose source is hidden at once. */
const showGroups = () => setTimeout(() => { tab.value = 'groups' })
</script>

<template>
  <div class="dispatch" :class="{ desk: isDesk }">
    <DeskMap @double="positions?.measureAt($event)">
      <template #default="{ frame }">
        <TrackLayer v-if="tab === 'plot' && track?.length" :frame="frame" :points="track" />
      </template>
      <template #side>
        <template v-if="isDesk">
          <LinksPanel v-if="tab !== 'plot'" />
          <div class="tabs" role="tablist">
            <button
              v-for="(title, name) in tabs" :key="name" role="tab" :aria-selected="tab === name"
              :data-testid="`tab-${name}`" @click="tab = name"
            >
              {{ $t(title) }}
            </button>
          </div>
          <GroupList v-show="tab === 'groups'" />
          <OrgTree v-show="tab === 'people'" @dragstart="showGroups" @dragend="tab = 'people'" />
        </template>
        <PositionList v-if="tab === 'plot'" ref="positions" v-model:track="track" />
      </template>
    </DeskMap>
    <ActionColumn v-if="isDesk" />
  </div>
</template>

<style scoped>
.dispatch { height: 100%; display: grid; grid-template: minmax(0, 1fr) / minmax(0, 1fr); }
.dispatch.desk { grid-template-columns: minmax(0, 1fr) 24rem; }
.tabs { flex: none; display: flex; padding: 0 var(--space-1); }
.tabs button { padding: 0 var(--space-2); border: 0; border-radius: 0; color: var(--dim); outline-offset: -3px; }
.tabs [aria-selected=true] { color: var(--text); font-weight: 600; box-shadow: inset 0 -2px var(--accent); }
</style>
