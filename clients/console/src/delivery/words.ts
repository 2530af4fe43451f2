import { computed } from 'vue'
import { en, zh } from './state_texts'
import { useSettings } from '../ui/settings'

/** These texts don't go through vue-i18n, because the phone's page doesn't load the console's. */
export const deliveryWords = computed(() => (useSettings().locale === 'en' ? en : zh))
