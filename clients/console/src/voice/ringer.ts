import { watch } from 'vue'
import { useVoice } from './store'

const EVERY_MS = 3000

/** Rings while the condition holds. */
export function ringWhile(condition: () => boolean): void {
  const voice = useVoice()
  let ringer: ReturnType<typeof setInterval> | undefined
  watch(condition, (on) => {
    clearInterval(ringer)
    if (!on) return
    voice.tones.sound('ring')
    ringer = setInterval(() => voice.tones.sound('ring'), EVERY_MS)
  }, { immediate: true })
}
