import { computed } from 'vue'
import { en, zh } from './help_texts'
import { useSettings } from '../ui/settings'

/** These texts don't go through vue-i18n, because the phone's page doesn't load the console's. */
export const alertWords = computed(() => (useSettings().locale === 'en' ? en : zh))

/** The numbers to telephone when no alert gets through: the duty room's if it is known, then police and fire. */
export function helpNumbers(duty = ''): { number: string; label: string }[] {
  const outside = ['110', '119'].map((number) => ({ number, label: number }))
  return duty ? [{ number: duty, label: alertWords.value.duty_room(duty) }, ...outside] : outside
}
