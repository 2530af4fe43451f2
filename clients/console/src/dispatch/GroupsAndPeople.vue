<script setup lang="ts">
import { ref, watch } from 'vue'
import GroupList from '../groups/GroupList.vue'
import OrgTree from '../people/OrgTree.vue'
import { useRecord } from '../record/store'

/** The talk groups and the organisation, as two tabs. */
const tabs = { groups: 'groups.title', people: 'people.tree' }
const tab = ref<keyof typeof tabs>('groups')
watch(tab, useRecord().needNames)
/** People are dragged into groups. The timer is for Chromium, which cancels a drag whose source is hidden at once. */
const showGroups = () => setTimeout(() => { tab.value = 'groups' })
</script>

<template>
  <div class="tabs" role="tablist">
    <button
      v-for="(title, name) in tabs" :key="name" role="tab" :aria-selected="tab === name" :data-testid="`tab-${name}`"
      @click="tab = name"
    >
      {{ $t(title) }}
    </button>
  </div>
  <GroupList v-show="tab === 'groups'" />
  <OrgTree v-show="tab === 'people'" @dragstart="showGroups" @dragend="tab = 'people'" />
</template>

<style scoped>
.tabs { flex: none; display: flex; padding: 0 var(--space-1); }
button { padding: 0 var(--space-2); border: 0; border-radius: 0; color: var(--dim); outline-offset: -3px; }
[aria-selected=true] { color: var(--text); font-weight: 600; box-shadow: inset 0 -2px var(--accent); }
</style>
