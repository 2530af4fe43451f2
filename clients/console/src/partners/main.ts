import { createPinia } from 'pinia'
import { createApp } from 'vue'
import { i18n, showIn } from '../i18n'
import '../style/base.css'
import { useDrafts } from '../ui/drafts'
import { keepPage } from '../ui/drop'
import { storedSettings } from '../ui/settings'
import { dropSecondPresses } from '../ui/once'
import { nodes } from '../wire/nodes'
import PartnerScreen from './PartnerScreen.vue'

const STORAGE_KEY = 'guantong.partner'

/** The link's secret leaves the address, where onlookers could read it, and stays with this tab. */
function takeSecret(): string {
  const given = location.hash.slice(1)
  try {
    if (!given) return sessionStorage.getItem(STORAGE_KEY) ?? ''
    sessionStorage.setItem(STORAGE_KEY, given)
    history.replaceState(null, '', location.pathname)
  } catch { /* without storage the address has to keep it */ }
  return given
}

nodes.token = takeSecret()
addEventListener('hashchange', () => location.reload()) // another link was opened in this tab
document.documentElement.dataset.theme = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'
showIn(storedSettings().locale, 'window.partner')
keepPage()
dropSecondPresses(window)
const pinia = createPinia()
useDrafts(pinia).open(`link ${nodes.token.slice(-4)}`) // enough to tell links apart, but too little to use one
createApp(PartnerScreen).use(pinia).use(i18n).mount('#app')
