import { ref } from 'vue'

/** Whether the screen is kept on; browsers end that whenever the page is hidden. */
export const awake = ref(false)
let lock: WakeLockSentinel | undefined

export const awakePossible = (): boolean => 'wakeLock' in navigator

/** Keeps the screen on, or lets it go off again. */
export async function keepAwake(on: boolean): Promise<void> {
  awake.value = on
  if (!on) { await lock?.release().catch(() => undefined); lock = undefined; return }
  // A hidden page can't get the lock. The setting then stays on, and is applied when the page is visible
  // again.
  try { lock = await navigator.wakeLock.request('screen') } catch { awake.value = document.visibilityState === 'hidden' }
}
document.addEventListener('visibilitychange', () => { if (awake.value && document.visibilityState === 'visible') void keepAwake(true) })
