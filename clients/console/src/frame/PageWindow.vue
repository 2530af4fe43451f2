<script setup lang="ts">
import { onUnmounted, provide, watchEffect } from 'vue'
import SideCard from '../card/SideCard.vue'
import { listenKeys } from '../floor/keys'
import PttBar from '../floor/PttBar.vue'
import { useFloor } from '../floor/store'
import { useMatters } from '../matters'
import type { PageName } from '../pages'
import { pages } from '../pages'
import ExerciseMark from '../plans/ExerciseMark.vue'
import QueueDialog from '../queue/QueueDialog.vue'
import QueueLine from '../queue/QueueLine.vue'
import { useSession } from '../session/store'
import { question } from '../ui/ask'
import AskDialog from '../ui/AskDialog.vue'
import { keepPage } from '../ui/drop'
import { hostWindow, useEvent } from '../ui/element'
import { followCommands } from '../ui/focus'
import { useSettings } from '../ui/settings'
import { dropSecondPresses } from '../ui/once'
import { keepStill } from '../ui/still'
import { useTheme } from '../ui/theme'
import Toasts from '../ui/Toasts.vue'
import { useUi } from '../ui/ui'
import { detached } from '../ui/view'

/** Draws a page into a second window. The talk key works there too. */
const props = defineProps<{ name: PageName }>()
const [settings, theme, session] = [useSettings(), useTheme(), useSession()]
const matters = useMatters()
const { held } = useFloor()
const other = detached.get(props.name)!
provide(hostWindow, other as typeof window)
watchEffect(() => {
  other.document.documentElement.dataset.theme = theme.now
  other.document.documentElement.lang = settings.locale
})
onUnmounted(listenKeys(held, () => settings.pttKey, () => useUi().learning, other))
const stops = [followCommands(other), keepPage(other), keepStill(other.document.body), dropSecondPresses(other)]
for (const stop of stops) onUnmounted(stop)

/** A window that is killed sends no event. */
const lookout = setInterval(() => { if (other.closed) close() }, 500)
function close(): void {
  clearInterval(lookout)
  held.drop() // the key's release there would never be seen
  detached.delete(props.name)
  other.close()
}
useEvent('pagehide', close) // without this page, the window would keep showing an old picture
onUnmounted(close)
</script>

<template>
  <Teleport :to="other.document.body">
    <div class="window" :class="{ exercise: session.site?.exercise }">
      <ExerciseMark tab />
      <QueueLine :matters="matters.rows" />
      <main>
        <component :is="pages[name].component" /><SideCard /><div id="dialogs"></div><QueueDialog />
        <AskDialog v-if="question && other.document.hasFocus()" :key="question.text" :question="question" />
      </main>
      <PttBar slim />
      <Toasts />
    </div>
  </Teleport>
</template>

<style scoped>
.window { height: 100vh; display: flex; flex-direction: column; }
@media screen { .exercise { border: .3rem solid var(--drill); } }
main { position: relative; flex: 1; min-height: 0; overflow: hidden; }
@media print {
  .window, main { display: block; height: auto; overflow: visible; }
  .window > :deep(:not(main)), .with-dialog main > :deep(:not(#dialogs)) { display: none !important; }
}
</style>
