<script setup lang="ts">
import { computed, onMounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { pages } from './pages'
import AlertStrip from './alerts/AlertStrip.vue'
import CallStrip from './calls/CallStrip.vue'
import CalledStrip from './conference/CalledStrip.vue'
import DutyStrip from './duty/DutyStrip.vue'
import LostOrders from './groups/LostOrders.vue'
import OrderedStrip from './groups/OrderedStrip.vue'
import UnheardStrip from './groups/UnheardStrip.vue'
import ExerciseBanner from './plans/ExerciseBanner.vue'
import TaskStrip from './plans/TaskStrip.vue'
import LoginPage from './session/LoginPage.vue'
import PasswordPage from './session/PasswordPage.vue'
import OutsideStrip from './messages/OutsideStrip.vue'
import NotifyHint from './desktop/NotifyHint.vue'
import PttBar from './floor/PttBar.vue'
import Banner from './status/Banner.vue'
import TopBar from './status/TopBar.vue'
import UrgentNews from './status/UrgentNews.vue'
import OnAir from './video/OnAir.vue'
import OwnWarning from './warnings/OwnWarning.vue'
import AskDialog from './ui/AskDialog.vue'
import { question } from './ui/ask'
import { keepPage } from './ui/drop'
import { useEvent } from './ui/element'
import { keepFocus } from './ui/focus'
import { currentName } from './ui/menu'
import { placeOf } from './ui/pagekeys'
import Toasts from './ui/Toasts.vue'
import { isTyping } from './floor/keys'
import { useDesk } from './session/desk'
import { useSession } from './session/store'
import { keepStill } from './ui/still'
import { useSettings } from './ui/settings'
import { useTheme } from './ui/theme'
import { useUi } from './ui/ui'
import { useMine } from './warnings/mine'

const session = useSession()
const settings = useSettings()
const ui = useUi()
useTheme()
const ownWarnings = useMine()
const desk = useDesk()
const { locale } = useI18n()
const ready = computed(() => session.phase === 'ready')
const exercise = computed(() => session.site?.exercise ?? '')
const page = computed(() => pages[currentName.value])
const startupError = ref('')

/** Alt and a digit open the page at that place in the menu. For any other key, placeOf gives undefined. */
function switchPageByKey(e: KeyboardEvent) {
  const tab = document.querySelectorAll<HTMLElement>('nav [data-testid^="nav-"]')[placeOf(e) ?? -1]
  if (tab) { e.preventDefault(); tab.click() }
}
useEvent('keydown', switchPageByKey)
onMounted(() => keepStill(document.body)) // ignores clicks on buttons that have just appeared or moved
onMounted(() => keepFocus(document.body)) // moves the focus to the surrounding area when its element disappears
onMounted(keepPage) // keeps a dropped file or link from replacing the page
// The question mark opens the list of keyboard shortcuts.
useEvent('keydown', (e) => { if (e.key === '?' && ready.value && !isTyping(e.target)) { e.preventDefault(); ui.keys = true } })
onMounted(() => session.resume().catch((e: unknown) => { startupError.value = String(e) }))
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
      <LostOrders />
      <UnheardStrip v-if="currentName !== 'dispatch'" />
      <CalledStrip />
      <TaskStrip />
      <DutyStrip />
      <CallStrip :class="{ beside_cards: page.callCards && !ownWarnings.open.length }" />
      <main class="main" tabindex="-1">
        <component :is="page.component" /><div id="dialogs"></div>
        <AskDialog v-if="question" :key="question.text" :question="question" />
        <OwnWarning />
      </main>
      <PttBar :slim="!page.largeTalkKey" />
    </template>
    <PasswordPage v-else-if="session.phase === 'password'" />
    <LoginPage v-else-if="session.phase === 'login'" />
    <p v-else class="empty">{{ startupError || $t('ui.loading') }}</p>
    <Toasts />
  </div>
</template>

<style scoped>
.app { height: 100vh; display: flex; flex-direction: column; }
.app.exercise { border: .3rem solid var(--drill); border-top: 0; }
.main { outline: none; flex: 1; min-height: 0; overflow: hidden; position: relative; }
@media print { .app.exercise { border: 0; } .with-dialog .main > :first-child { display: none !important; } }
</style>
