import { onUnmounted, ref, shallowRef } from 'vue'
import { explain } from '../ui/fault'
import { WireError, send } from '../wire/http'
import type { DisclosedMessage, Preview } from '../wire/types'

const POLL_MS = 1000
const TIMEOUT_MS = 4000

/** Follows a picture while the component lives. A failure removes it, since something may have been withdrawn. */
export function usePicture(path: string) {
  const picture = shallowRef<Preview>()
  const failed = ref('')
  /** Orders stay while the network is gone, since people must still carry them out. */
  const onlyOrders = shallowRef<Preview>()
  let timer: ReturnType<typeof setTimeout> | undefined
  let mounted = true
  let lastText = ''

  async function poll(): Promise<void> {
    try {
      const text = await (await send('GET', path, undefined, {}, TIMEOUT_MS)).text()
      if (text !== lastText) picture.value = JSON.parse(text) as Preview
      lastText = text
      failed.value = ''
    } catch (err) {
      const last = err instanceof WireError && !err.transient ? undefined : picture.value ?? onlyOrders.value
      const isOrder = (m: DisclosedMessage) => m.order || m.flash // a flash message may correct one
      onlyOrders.value = last
        && { ...last, messages: last.messages.filter(isOrder), direct: last.direct?.filter(isOrder) }
      picture.value = undefined
      lastText = ''
      failed.value = explain(err)
    }
    if (mounted) timer = setTimeout(() => void poll(), POLL_MS)
  }
  void poll()
  onUnmounted(() => { mounted = false; clearTimeout(timer) })
  return { picture, failed, onlyOrders }
}
