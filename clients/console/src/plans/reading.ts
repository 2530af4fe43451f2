import { onUnmounted } from 'vue'
import { attempt } from '../ui/fault'

const EVERY_MS = 5000

/** Polls data that has no events, while the component is mounted. Only a failure of the first read is shown. */
export function keepReading(read: () => Promise<void>): void {
  void attempt(read)
  const timer = setInterval(() => void read().catch(() => undefined), EVERY_MS)
  onUnmounted(() => { clearInterval(timer) })
}
