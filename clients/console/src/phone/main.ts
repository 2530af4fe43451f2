import { createPinia } from 'pinia'
import { createApp, watch } from 'vue'
import base from '../style/base.css?inline'
import { useSettings } from '../ui/settings'
import { useTheme } from '../ui/theme'
import { nodes } from '../wire/nodes'
import PocketPage from './PocketPage.vue'
import look from './pocket.css?inline'
import { useSaved } from './saved'
import { words } from './words'

// The styles are bundled into this script, so that no stylesheet blocks the first paint.
document.head.append(Object.assign(document.createElement('style'), { textContent: base + look }))
nodes.cookieless = true
const app = createApp(PocketPage).use(createPinia())
useTheme()
watch(() => useSettings().locale, (l) => { document.documentElement.lang = l; document.title = words.value.name }, { immediate: true })
useSaved().begin()
app.mount('#app')
