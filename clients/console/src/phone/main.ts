import { createPinia } from 'pinia'
import { createApp, watch } from 'vue'
import base from '../style/base.css?inline'
import { dropSecondPresses } from '../ui/once'
import { useSettings } from '../ui/settings'
import { keepStill } from '../ui/still'
import { useTheme } from '../ui/theme'
import { nodes } from '../wire/nodes'
import across from './across.css?inline'
import line from './calls/line.css?inline'
import chat from './chat/chat.css?inline'
import PocketPage from './PocketPage.vue'
import look from './pocket.css?inline'
import { useSaved } from './saved'
import talk from './talk.css?inline'
import team from './team.css?inline'
import { words } from './words'

// The styles are bundled into this script, so that no stylesheet blocks the first paint.
const textContent = base + look + talk + chat + line + team + across
document.head.append(Object.assign(document.createElement('style'), { textContent }))
nodes.cookieless = true
const app = createApp(PocketPage).use(createPinia())
useTheme()
watch(() => useSettings().locale, (l) => { document.documentElement.lang = l; document.title = words.value.name }, { immediate: true })
useSaved().begin()
dropSecondPresses(window)
keepStill(document.body, '.urgent .confirm') // nobody confirms what has just come up under their finger
app.mount('#app')
