<script setup lang="ts">
import { computed, onMounted, ref, watch } from 'vue'
import DeskFrame from './frame/DeskFrame.vue'
import { showIn } from './i18n'
import { useMap } from './map/store'
import ExerciseMark from './plans/ExerciseMark.vue'
import { useAttendance } from './security/attendance'
import RestraintPage from './security/RestraintPage.vue'
import LoginPage from './frame/LoginPage.vue'
import PasswordPage from './security/PasswordPage.vue'
import { keepPage } from './ui/drop'
import { useEvent } from './ui/element'
import { explain } from './ui/fault'
import { keepFocus } from './ui/focus'
import { placeOf } from './frame/pagekeys'
import Toasts from './ui/Toasts.vue'
import { isTyping } from './floor/keys'
import { useDesk } from './frame/desk'
import { useSession } from './session/store'
import { dropSecondPresses } from './ui/once'
import { keepStill } from './ui/still'
import { useSettings } from './ui/settings'
import { useTheme } from './ui/theme'
import { useUi } from './ui/ui'
import { useMine } from './warnings/mine'

const session = useSession()
const settings = useSettings()
const ui = useUi()
useTheme()
useAttendance()
useMine() // creating the store makes it listen to the link
const desk = useDesk()
const restrained = computed(() => session.phase === 'ready' && !!session.me?.restraint && !session.has('talk_anywhere'))
const ready = computed(() => session.phase === 'ready' && !restrained.value)
const exercise = computed(() => session.site?.exercise ?? '')
const startupError = ref('')

/** Alt and a digit open the page at that place in the menu. For any other key, placeOf gives undefined. */
function switchPageByKey(e: KeyboardEvent) {
  const tab = document.querySelectorAll<HTMLElement>('nav [data-testid^="nav-"]')[placeOf(e) ?? -1]
  if (tab) { e.preventDefault(); tab.click() }
}
useEvent('keydown', switchPageByKey)
onMounted(() => dropSecondPresses(window))
onMounted(() => keepStill(document.body)) // ignores clicks on buttons that have just appeared or moved
onMounted(() => keepFocus(document.body)) // moves the focus to the surrounding area when its element disappears
onMounted(keepPage) // keeps a dropped file or link from replacing the page
// The question mark opens the list of keyboard shortcuts.
useEvent('keydown', (e) => { if (e.key === '?' && ready.value && !isTyping(e.target)) { e.preventDefault(); ui.keys = true } })
useEvent('keydown', (e) => {
  if (e.code === 'KeyK' && (e.ctrlKey || e.metaKey) && ready.value) { e.preventDefault(); ui.search = !ui.search }
})
onMounted(useMap().atlas.warmUp)
onMounted(() => session.resume().catch((e: unknown) => { startupError.value = explain(e) }))
watch(ready, (on) => (on ? desk.start() : desk.stop()), { immediate: true })
watch(() => settings.locale, (locale) => showIn(locale, 'window.desk'), { immediate: true })
</script>

<template>
  <div class="app" :class="{ exercise }">
    <ExerciseMark v-if="exercise && (!ready || ui.bare)" tab />
    <DeskFrame v-if="ready" />
    <RestraintPage v-else-if="restrained" />
    <PasswordPage v-else-if="session.phase === 'password'" />
    <LoginPage v-else-if="session.phase === 'login'" />
    <p v-else class="empty">{{ startupError || $t('ui.loading') }}</p>
    <Toasts />
  </div>
</template>

<style scoped>
.app { height: 100vh; display: flex; flex-direction: column; }
.app.exercise { border: .3rem solid var(--drill); }
@media print { .app.exercise { border: 0; } }
</style>
