import { createApp } from 'vue'
import { i18n } from '../../i18n'
import '../../style/base.css'
import type { Index } from './folder'
import { scriptLoader } from './folder'
import ViewerPage from './ViewerPage.vue'

// The console's text sends its reader to the administration, which an export lacks.
function adaptMapText(): void {
  i18n.global.mergeLocaleMessage(i18n.global.locale.value, {
    map: { only_overview: i18n.global.t('review.viewer.only_overview') },
  })
}

// Without its data the page keeps the advice that index.html has.
const load = scriptLoader()
if (location.hash === '#en') i18n.global.locale.value = 'en'
adaptMapText()
void load<Index>('data/index').then((index) => createApp(ViewerPage, { index, load }).use(i18n).mount('#app'))
