import { computed } from 'vue'
import { en, zh } from './phone_texts'
import { useSettings } from '../ui/settings'

/** The texts in the language of this phone's user. */
export const words = computed(() => (useSettings().locale === 'en' ? en : zh))
