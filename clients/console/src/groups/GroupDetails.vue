<script setup lang="ts">
import { computed } from 'vue'
import { useFloor } from '../floor/store'
import { useSession } from '../session/store'
import Icon from '../ui/Icon.vue'
import Precedence from '../ui/Precedence.vue'
import { stamp } from '../ui/time'
import type { Group } from '../wire/types'
import { useFolders } from './folders'
import GroupSeats from './GroupSeats.vue'
import GroupSound from './GroupSound.vue'

/** What a group's row shows when it is unfolded: its settings at this desk, and its people. */
const props = defineProps<{ group: Group }>()
const [floor, session, folders] = [useFloor(), useSession(), useFolders()]
const talk = computed(() => String(props.group.number))
const monitored = computed(() => floor.monitored.has(talk.value))
const favourite = computed(() => folders.isFavourite(props.group.number))
</script>

<template>
  <div class="col details">
    <div class="row">
      <span class="grow dim">
        {{ $t(`kind.${group.kind}`) }} {{ group.number }}
        {{ group.ends ? $t('temporary.until', { at: stamp(group.ends) }) : '' }}
      </span>
      <Precedence :value="group.precedence" />
      <button
        v-if="session.has('monitor') && !floor.use(talk).listen" class="small" :class="{ on: monitored }"
        :aria-pressed="monitored"
        :title="$t('groups.monitor_hint')" :data-testid="`group-${talk}-monitor`"
        @click="floor.monitor(talk, !monitored)"
      >
        {{ $t('groups.monitor') }}
      </button>
      <button
        class="plain small" :class="{ favourite }" :aria-pressed="favourite"
        :title="$t('folders.favour', { name: group.name })"
        :data-testid="`group-${talk}-favour`" @click="folders.favour(group.number)"
      >
        <Icon name="star" />
      </button>
    </div>
    <GroupSound v-if="floor.use(talk).listen" :talk="talk" />
    <GroupSeats :group="group.number" />
  </div>
</template>

<style scoped>
.details {
  gap: var(--space-1); padding: var(--space-1) var(--space-2); background: var(--raised); font-size: var(--type-small);
}
.favourite .icon { color: var(--wait); fill: currentColor; }
</style>
