<script setup lang="ts">
import { computed, ref } from 'vue'
import Icon from '../ui/Icon.vue'
import type { VideoSource } from '../wire/types'
import SourceLine from './SourceLine.vue'
import type { Branch } from './source'

/** A branch of the tree. If it has thousands of cameras, only the first ones are shown. */
const props = defineProps<{ branch: Branch; open?: boolean }>()
/** round: add the branch to the patrol, in which the wall shows sets of sources in turn. */
const emit = defineEmits<{ round: [Branch]; pick: [VideoSource] }>()
const opened = ref(props.open ?? false)
const MAX_SOURCES = 200
/** A branch with at most this many sources starts open. */
const SMALL_BRANCH = 12
const hiddenCount = computed(() => props.branch.sources.length - MAX_SOURCES)
</script>

<template>
  <li>
    <div class="head">
      <button class="plain grow" :aria-expanded="opened" :data-testid="`branch-${branch.name}`" @click="opened = !opened">
        <i>{{ opened ? '▾' : '▸' }}</i><b class="ellipsis">{{ branch.name }}</b>
        <small :class="branch.online ? 'good' : 'dim'">{{ branch.online }}/{{ branch.all }}</small>
      </button>
      <button
        class="small plain round" :title="$t('video.round_of', { name: branch.name })" :aria-label="$t('video.round_of', { name: branch.name })"
        @click="emit('round', branch)"
      >
        <Icon name="patrol" />
      </button>
    </div>
    <ul v-if="opened">
      <SourceBranch
        v-for="b in branch.branches" :key="b.key" :branch="b" :open="b.all <= SMALL_BRANCH"
        @round="emit('round', $event)" @pick="emit('pick', $event)"
      />
      <SourceLine v-for="s in branch.sources.slice(0, MAX_SOURCES)" :key="s.id" :source="s" @pick="emit('pick', s)" />
      <li v-if="hiddenCount > 0" class="dim rest">{{ $t('video.more', { n: hiddenCount }) }}</li>
    </ul>
  </li>
</template>

<style scoped>
ul { list-style: none; margin: 0; padding: 0 0 0 .8rem; } .head { display: flex; }
.head > .grow { display: flex; gap: .4rem; text-align: left; padding: .2rem .3rem; align-items: baseline; } .head b { flex: 1; font-weight: 600; }
i { width: .9rem; font-style: normal; color: var(--dim); } .rest { padding: .2rem .5rem; }
.round { opacity: .45; padding: 0 .35rem; } .head:hover .round, .round:focus { opacity: 1; }
</style>
