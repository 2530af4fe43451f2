<script setup lang="ts">
import { computed, onMounted, onUnmounted } from 'vue'
import SideCard from '../card/SideCard.vue'
import DutyDialogs from '../duty/DutyDialogs.vue'
import PttBar from '../floor/PttBar.vue'
import { useMatters } from '../matters'
import { useNetwork } from '../network/store'
import { pages } from '../pages'
import QueueDialog from '../queue/QueueDialog.vue'
import QueueLine from '../queue/QueueLine.vue'
import { useQueue } from '../queue/store'
import SearchDialog from '../search/SearchDialog.vue'
import UrgentNews from '../status/UrgentNews.vue'
import { question } from '../ui/ask'
import AskDialog from '../ui/AskDialog.vue'
import { hasBodyClass } from '../ui/element'
import { useUi } from '../ui/ui'
import { detached, isElsewhere } from '../ui/view'
import { currentName } from './menu'
import { loadNameplate } from './nameplate'
import PageWindow from './PageWindow.vue'
import SideRail from './SideRail.vue'
import TopBar from './TopBar.vue'

/** Everything around the pages, for a user who is logged in. */
const ui = useUi()
onMounted(() => loadNameplate())
onUnmounted(useNetwork().followCuts())
onUnmounted(useQueue().follow())
const page = computed(() => pages[currentName.value])
const matters = useMatters()
const columnInSight = computed(() => currentName.value === 'dispatch' && !hasBodyClass('with-dialog'))
</script>

<template>
  <TopBar v-if="!ui.bare" />
  <div class="console">
    <SideRail v-if="!ui.bare" />
    <div class="work">
      <UrgentNews />
      <QueueLine v-if="!columnInSight" :matters="matters.rows" />
      <main class="main" tabindex="-1">
        <p v-if="isElsewhere(currentName)" class="empty">{{ $t('frame.elsewhere') }}</p>
        <component :is="page.component" v-else />
        <SideCard />
        <div id="dialogs"></div>
        <QueueDialog />
        <DutyDialogs />
        <AskDialog v-if="question" :key="question.text" :question="question" />
        <SearchDialog v-if="ui.search" @close="ui.search = false" />
      </main>
      <PttBar :slim="!page.largeTalkKey" />
    </div>
  </div>
  <PageWindow v-for="name in detached.keys()" :key="name" :name="name" />
</template>

<style scoped>
.console { flex: 1; min-height: 0; display: flex; }
.work { flex: 1; min-width: 0; min-height: 0; display: flex; flex-direction: column; }
.main { outline: none; flex: 1; min-height: 0; overflow: hidden; position: relative; }
@media print { .with-dialog .main > :first-child { display: none !important; } }
</style>
