<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { marked } from '../../plans/marked'
import Icon from '../../ui/Icon.vue'
import Toasts from '../../ui/Toasts.vue'
import GapNotice from '../GapNotice.vue'
import MarkList from '../MarkList.vue'
import { usePlayer } from '../player/player'
import TimelinePlayer from '../player/TimelinePlayer.vue'
import ReviewReport from '../ReviewReport.vue'
import { fullMoment } from '../words'
import type { Index, Load } from './folder'
import { folderAtlas, folderSource } from './folder'

/** The page of an export. */
const props = defineProps<{ index: Index; load: Load }>()
const { overview, figures, maps } = props.index
const player = usePlayer(folderSource(props.index, props.load), () => overview, overview.exercise ? 'exercise' : '')
player.goToFirstRow()
const by = props.index.who ?? props.index.by
const atlas = folderAtlas(props.index, props.load)
const imagery = ref(false)
const ground = computed(() => ({ atlas, imagery: imagery.value }))
const tab = ref<'timeline' | 'report'>('timeline')
watch(tab, () => { player.playing.value = false })
document.title = overview.timeline.title
const print = () => { window.print() }
</script>

<template>
  <main class="page">
    <div class="row noprint">
      <h1>{{ marked(overview, overview.timeline.title) }}</h1>
      <span class="segments">
        <button
          v-for="name in (['timeline', 'report'] as const)" :key="name" :class="{ on: tab === name }"
          :aria-pressed="tab === name" :data-testid="`review-tab-${name}`" @click="tab = name"
        >{{ $t(`review.tab.${name}`) }}</button>
      </span>
      <label v-if="maps.some((m) => m.role === 'imagery')" class="inline">
        <input v-model="imagery" type="checkbox" /> {{ $t('review.viewer.imagery') }}
      </label>
      <button v-if="tab === 'report'" class="small" @click="print"><Icon name="print" /> {{ $t('ui.print') }}</button>
      <small class="dim grow about">
        {{ $t('review.viewer.made', { site: overview.site_name, by, at: fullMoment(index.at) }) }}
        {{ index.masked ? $t('review.viewer.masked') : '' }}
        <b v-if="index.absent" class="warn">{{ $t('review.viewer.absent', { n: index.absent }) }}</b>
        <br />{{ $t('review.viewer.verify') }} <code>guantong export verify</code>
      </small>
    </div>
    <template v-if="tab === 'timeline'">
      <GapNotice :overview="overview" />
      <TimelinePlayer :player="player" :overview="overview" :ground="ground">
        <MarkList :marks="overview.marks" @go="player.seek" />
      </TimelinePlayer>
    </template>
    <div v-else class="panel scroll grow" tabindex="0"><ReviewReport :overview="overview" :figures="figures" /></div>
    <Toasts />
  </main>
</template>

<style scoped>
.page { height: 100vh; } h1 { font-size: var(--type-title); } .about { text-align: right; }
@media print { .panel { border: 0; padding: 0; } }
</style>
