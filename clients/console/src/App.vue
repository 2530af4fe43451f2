<script setup lang="ts">
import { computed, onMounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import Admin from './admin/AdminPage.vue'
import AlertStrip from './alerts/AlertStrip.vue'
import AuditPage from './audit/AuditPage.vue'
import CallStrip from './calls/CallStrip.vue'
import CallPage from './calls/CallPage.vue'
import CalledStrip from './conference/CalledStrip.vue'
import ConferencePage from './conference/ConferencePage.vue'
import DutyStrip from './duty/DutyStrip.vue'
import Dispatch from './groups/DispatchPage.vue'
import OrderedStrip from './groups/OrderedStrip.vue'
import GatewaysPage from './gateways/GatewaysPage.vue'
import Journal from './journal/JournalPage.vue'
import NodesPage from './nodes/NodesPage.vue'
import PeoplePage from './people/PeoplePage.vue'
import ExerciseBanner from './plans/ExerciseBanner.vue'
import PlanPage from './plans/PlanPage.vue'
import TaskStrip from './plans/TaskStrip.vue'
import PlotPage from './plot/PlotPage.vue'
import ReportPage from './reports/ReportPage.vue'
import SitesPage from './sites/SitesPage.vue'
import LoginPage from './session/LoginPage.vue'
import PasswordPage from './session/PasswordPage.vue'
import Messages from './messages/MessagePage.vue'
import OutsideStrip from './messages/OutsideStrip.vue'
import Positions from './positions/PositionPage.vue'
import NotifyHint from './notify/NotifyHint.vue'
import PttBar from './floor/PttBar.vue'
import Banner from './status/Banner.vue'
import TopBar from './status/TopBar.vue'
import UrgentNews from './status/UrgentNews.vue'
import OnAir from './video/OnAir.vue'
import VideoPage from './video/VideoPage.vue'
import CallBoardPage from './warnings/CallBoardPage.vue'
import OwnWarning from './warnings/OwnWarning.vue'
import WarningsPage from './warnings/WarningsPage.vue'
import AskDialog from './ui/AskDialog.vue'
import { question } from './ui/ask'
import { keepPage } from './ui/drop'
import { useEvent } from './ui/element'
import { keepFocus } from './ui/focus'
import { placeOf } from './ui/pagekeys'
import Toasts from './ui/Toasts.vue'
import { isTyping } from './floor/keys'
import { useDesk } from './session/desk'
import { useSession } from './session/store'
import { keepStill } from './ui/still'
import { useSettings } from './ui/settings'
import { useTheme } from './ui/theme'
import { useUi } from './ui/ui'
import type { View } from './ui/view'
import { view } from './ui/view'
import { useMine } from './warnings/mine'
import { spoken } from './ui/views'

const session = useSession()
const settings = useSettings()
const ui = useUi()
useTheme()
const mine = useMine()
const desk = useDesk()
const { locale } = useI18n()
const ready = computed(() => session.phase === 'ready')
const exercise = computed(() => session.site?.exercise ?? '')
const pages: Record<View, unknown> = {
  dispatch: Dispatch, calls: CallPage, conference: ConferencePage, messages: Messages, journal: Journal, plot: PlotPage, video: VideoPage, positions: Positions,
  people: PeoplePage, admin: Admin, audit: AuditPage, sites: SitesPage, gateways: GatewaysPage, nodes: NodesPage,
  reports: ReportPage, plans: PlanPage, warnings: WarningsPage, callboard: CallBoardPage,
}
const page = computed(() => pages[view.value])
const failed = ref('')

function digit(e: KeyboardEvent) {
  const tab = document.querySelectorAll<HTMLElement>('nav [data-testid^="nav-"]')[placeOf(e) ?? -1]
  if (tab) { e.preventDefault(); tab.click() }
}
useEvent('keydown', digit)
onMounted(() => keepStill(document.body))
onMounted(() => keepFocus(document.body))
onMounted(keepPage)
useEvent('keydown', (e) => { if (e.key === '?' && ready.value && !isTyping(e.target)) { e.preventDefault(); ui.keys = true } })
onMounted(() => session.resume().catch((e: unknown) => { failed.value = String(e) }))
watch(ready, (on) => (on ? desk.start() : desk.stop()), { immediate: true })
watch(() => settings.locale, (l) => { locale.value = l; document.documentElement.lang = l }, { immediate: true })
</script>

<template>
  <div class="app" :class="{ exercise }">
    <ExerciseBanner v-if="exercise" :name="exercise" />
    <template v-if="ready">
      <TopBar v-if="!ui.bare" />
      <UrgentNews />
      <OrderedStrip />
      <Banner />
      <OnAir />
      <NotifyHint />
      <AlertStrip />
      <OutsideStrip />
      <CalledStrip />
      <TaskStrip />
      <DutyStrip />
      <CallStrip :class="{ beside_cards: ['dispatch', 'calls'].includes(view) && !mine.open.length }" />
      <main class="main" tabindex="-1">
        <component :is="page" /><div id="dialogs"></div>
        <AskDialog v-if="question" :key="question.text" :question="question" />
        <OwnWarning />
      </main>
      <PttBar :slim="!spoken.includes(view)" />
    </template>
    <PasswordPage v-else-if="session.phase === 'password'" />
    <LoginPage v-else-if="session.phase === 'login'" />
    <p v-else class="empty">{{ failed || $t('ui.loading') }}</p>
    <Toasts />
  </div>
</template>

<style scoped>
.app { height: 100vh; display: flex; flex-direction: column; }
.app.exercise { border: .3rem solid var(--drill); border-top: 0; }
.main { outline: none; flex: 1; min-height: 0; overflow: hidden; position: relative; }
@media print { .app.exercise { border: 0; } .with-dialog .main > :first-child { display: none !important; } }
</style>
